package reasons

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// canBeRootCause includes symptoms and consequences, which stand alone while their cause is not known.
func canBeRootCause(row Entry) bool {
	isOfServer := slices.Contains([]Area{AreaEnvironment, AreaFailover, AreaReplica}, row.Area())
	hasMeaning := !reflect.ValueOf(row.Meaning).IsZero()

	return (isOfServer || hasMeaning) && row.Standing != NoFinding
}

func TestRows_EachRootCauseHasAnImpactAndAStepThatEndsIt(t *testing.T) {
	t.Parallel()

	const maxSteps = 3

	for _, row := range slices.DeleteFunc(All(), func(row Entry) bool { return !canBeRootCause(row) }) {
		t.Run(row.Name, func(t *testing.T) {
			t.Parallel()

			if (row.Impact == NoImpact) != (row.Standing == Warning) {
				t.Error("a problem needs an impact, and a warning has none")
			}

			if row.EndedBy == "" {
				t.Error("the row does not say who ends it")
			}

			endsIt := func(step advice.Step) bool { return !step.OnlyLooks }
			for _, kind := range []reporter{ofServer, ofDatabase, ofLogin} {
				steps := row.StepsAt(Places{ObjectKind: string(kind)})
				if !slices.ContainsFunc(steps, endsIt) || len(steps) > maxSteps {
					t.Errorf("it needs a step that ends it, and at most %d steps", maxSteps)
				}
			}
		})
	}
}

func TestRows_EachStepHasACommandOrSaysWhyNot(t *testing.T) {
	t.Parallel()

	for _, row := range All() {
		for _, step := range row.Steps {
			command := step.At(Places{}).Command

			if (command == "") == (step.WhyNoCommand == "") {
				t.Errorf("%s: %q needs either a command or the reason why it has none", row.Name, step.Action)
			}

			if !unicode.IsUpper([]rune(step.Action)[0]) || strings.HasSuffix(step.Action, ".") {
				t.Errorf("%s: %q must begin in upper case, and have no period", row.Name, step.Action)
			}

			if strings.Contains(step.Action, "kubectl ") || strings.HasPrefix(command, "kubectl mssql explain") {
				t.Errorf("%s: %q has a command in its text, or only leads to a runbook", row.Name, step.Action)
			}
		}
	}
}

func TestRows_ExplainOnlyReasonsThatExist(t *testing.T) {
	t.Parallel()

	for _, row := range All() {
		for _, explained := range row.Explains {
			if Of(explained).Name == "" {
				t.Errorf("%s explains %s, which has no row", row.Name, explained)
			}
		}
	}
}

func TestStep_FillsItsPlacesOrPrintsPlaceholders(t *testing.T) {
	t.Parallel()

	step := do("Set it online", plugin("sql", atServer, "-Q", "ALTER DATABASE "+atIdentifier+" SET ONLINE"))

	for want, places := range map[string]Places{
		`kubectl mssql sql NAME -Q 'ALTER DATABASE [DATABASE] SET ONLINE'`: {},
		`kubectl mssql sql shop -Q 'ALTER DATABASE [it'\''s]]] SET ONLINE' -n sales`: {
			Namespace: "sales", Server: "shop", Database: "it's]",
		},
	} {
		if got := step.At(places).Command; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestRows_CorrectTheResourceThatIsWrong(t *testing.T) {
	t.Parallel()

	ofServer := Places{Kind: "sqlag", Server: "shop"}
	ofLogin := Places{Kind: "sqlag", Server: "shop", ObjectKind: "sqlserverlogin", Object: "web"}

	for _, reason := range []string{"InvalidSpec", "InvalidAnnotation"} {
		for want, places := range map[string]Places{"sqlag shop": ofServer, "sqlserverlogin web": ofLogin} {
			if got := Of(reason).StepsAt(places)[0].Command; got != "kubectl edit "+want {
				t.Errorf("%s of %s has the command %s", reason, want, got)
			}
		}
	}
}

func TestRows_GiveUpADroppedDatabaseOrLoginWhereItIsDeclared(t *testing.T) {
	t.Parallel()

	for want, places := range map[string]Places{
		"kubectl edit sqlag shop":             {},
		"kubectl delete sqlserverdatabase hr": {ObjectKind: "sqlserverdatabase", Object: "hr"},
		"kubectl delete sqlserverlogin web":   {ObjectKind: "sqlserverlogin", Object: "web"},
	} {
		places.Kind, places.Server = "sqlag", "shop"

		if steps := Of("Dropped").StepsAt(places); len(steps) != 2 || steps[1].Command != want {
			t.Errorf("got %+v, want a way back and %s", steps, want)
		}
	}
}

func TestRunbook_PrintsAStepWithoutCommandAsASentence(t *testing.T) {
	t.Parallel()

	row := Entry{Steps: []Step{byHand("Wait", endsByItself)}}.withStepsInRunbook()
	if want := "Wait."; row.Do[0] != want {
		t.Errorf("got %q, want %q", row.Do[0], want)
	}
}

func TestRows_OfferAnInstanceNoVerbForGroups(t *testing.T) {
	t.Parallel()

	for _, row := range All() {
		for _, step := range row.StepsAt(Places{Kind: "sqlserverinstance"}) {
			for _, verb := range []string{"failover", "scale"} {
				if strings.HasPrefix(step.Command, "kubectl mssql "+verb+" ") {
					t.Errorf("%s offers %s", row.Name, step.Command)
				}
			}
		}
	}
}
