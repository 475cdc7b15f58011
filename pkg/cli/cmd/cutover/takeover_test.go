package cutover_test

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

const cutOverSecond = "cutover second --source-context test --yes --timeout 2s "

// standbyOf returns a standby of east/sales that follows only these databases, or all if none is named.
func standbyOf(name string, databases ...string) *v1alpha1.SQLServerAvailabilityGroup {
	standby := verbtest.Standby()
	standby.Name = name
	standby.UID = types.UID("uid-" + name)
	standby.Spec.RestoreFrom.Databases = databases

	if restore := standby.Status.Restore; len(databases) > 0 {
		restore.TotalDatabases = int32(len(databases))
		restore.Databases = nil

		for _, database := range databases {
			restore.Databases = append(restore.Databases, v1alpha1.RestoredDatabase{Name: database, State: "Restored"})
		}
	}

	return standby
}

// newSplitSites returns a source with the databases crm and orders, whose standby prod/sales follows only orders.
func newSplitSites(stage v1alpha1.ClosureStage) *cutoverSites {
	s := newCutoverSites(stage)
	s.source.Spec.Databases = []v1alpha1.DatabaseSpec{{Name: "crm"}, {Name: "orders"}}
	s.standby = standbyOf("sales", "orders")
	s.standby.UID = "u1"

	return s
}

// startAfterFirstCutover cuts over to the standby sales, and adds further standbys.
func (s *cutoverSites) startAfterFirstCutover(t *testing.T, more ...*v1alpha1.SQLServerAvailabilityGroup) *clitest.API {
	t.Helper()

	s.moreStandbys = more
	a := s.start(t, "")

	runLine(t, a, confirmedCutover).Want(t, exit.OK, "sales is open")

	s.mu.Lock()
	defer s.mu.Unlock()

	s.steps = nil

	return a
}

// amendAnswers sets amendAnswer while the API server runs.
func (s *cutoverSites) amendAnswers(amend func(*v1alpha1.ServerRestoreStatus)) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.amendAnswer = amend
}

func requestOfSecond(a *clitest.API) string {
	return a.Get(verbtest.GroupResource, "prod", "second").GetAnnotations()[v1alpha1.AnnotationRequest]
}

func runLine(t *testing.T, a *clitest.API, line string) verbtest.Outcome {
	t.Helper()
	return verbtest.Run(t, a, strings.Fields(line)...)
}

func closureOfSource(a *clitest.API) *v1alpha1.Closure {
	return v1alpha1.Closed(a.Get(verbtest.GroupResource, "east", "sales").GetAnnotations())
}

func TestCutover_NamesTheDatabasesThatGoDownWithTheSource(t *testing.T) {
	t.Parallel()

	s := newSplitSites("")
	s.source.Spec.Backup.ExcludedDatabases = []string{"scratch"}
	a := s.start(t, "")

	runLine(t, a, cutOverSales+"--dry-run").Want(t, exit.OK, "down crm: not in sales")
	runLine(t, a, confirmedCutover).Want(t, exit.OK, "still down on the closed source: crm.")
}

func TestCutover_ASecondStandbyTakesTheOtherDatabaseOfTheSameClosure(t *testing.T) {
	t.Parallel()

	s := newSplitSites("")
	a := s.startAfterFirstCutover(t, standbyOf("second", "crm"))
	closureID := closureOfSource(a).ID

	got := runLine(t, a, cutOverSecond)
	got.Want(t, exit.OK, "loss none")
	got.Want(t, exit.OK, "second is open")
	s.wantSteps(t, "hold HandedOver open")

	request, err := v1alpha1.ParseRequest(requestOfSecond(a))
	if err != nil || request.AllowDataLoss || request.Cutover.Closure != closureID {
		t.Errorf("the standby was opened by %v, want the closure %s; %v", request, closureID, err)
	}
}

func TestCutover_HandsNoDatabaseToTwoStandbys(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		databases []string
		says      string
	}{
		"that of the first":   {databases: []string{"orders"}, says: "prod/sales has taken over orders"},
		"that of the second":  {databases: []string{"crm"}, says: "prod/second has taken over crm"},
		"in another spelling": {databases: []string{"CRM"}, says: "prod/second has taken over crm"},
		"beside a free one":   {databases: []string{"hr", "orders"}, says: "prod/sales has taken over orders"},
		"all of them":         {says: "prod/sales has taken over orders"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			s := newSplitSites("")
			a := s.startAfterFirstCutover(t, standbyOf("second", "crm"), standbyOf("third", c.databases...))
			runLine(t, a, cutOverSecond).Want(t, exit.OK, "is open")

			runLine(t, a, "cutover third --source-context test --confirm third").Want(t, exit.Conflict, c.says)
			s.wantSteps(t, "hold HandedOver open")
		})
	}
}

func TestCutover_LeavesNothingForASecondStandbyIfTheFirstFollowsAll(t *testing.T) {
	t.Parallel()

	s := newCutoverSites("")
	a := s.startAfterFirstCutover(t, standbyOf("second", "crm"))

	runLine(t, a, cutOverSecond).Want(t, exit.Conflict, "prod/sales has taken over")
	s.wantSteps(t, "")
}

func TestCutover_ASecondStandbyWaitsForTheFirstCutover(t *testing.T) {
	t.Parallel()

	for _, stage := range []v1alpha1.ClosureStage{v1alpha1.ClosureBegun, v1alpha1.ClosureFinal} {
		s := newSplitSites(stage)
		s.moreStandbys = append(s.moreStandbys, standbyOf("second", "crm"))
		a := s.start(t, "")

		runLine(t, a, cutOverSecond).Want(t, exit.Conflict, "finish that cutover first")
		s.wantSteps(t, "")
	}
}

// Plugins up to 0.7.0 do not record which databases a standby has taken.
func TestCutover_AsksTheFirstStandbyWhatAnOlderPluginHasHandedOver(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		change func(first *v1alpha1.SQLServerAvailabilityGroup)
		code   exit.Code
		steps  string
	}{
		"another database": {change: func(*v1alpha1.SQLServerAvailabilityGroup) {}, steps: "hold HandedOver open"},
		"the same database": {
			change: func(first *v1alpha1.SQLServerAvailabilityGroup) { first.Spec.RestoreFrom.Databases[0] = "crm" },
			code:   exit.Conflict,
		},
		"it is gone": {
			change: func(first *v1alpha1.SQLServerAvailabilityGroup) { first.Name = "other" },
			code:   exit.Conflict,
		},
		"it was created again": {
			change: func(first *v1alpha1.SQLServerAvailabilityGroup) { first.UID = "u9" },
			code:   exit.Conflict,
		},
		"its restoreFrom was removed": {
			change: func(first *v1alpha1.SQLServerAvailabilityGroup) { first.Spec.RestoreFrom = nil },
			code:   exit.Conflict,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			s := newSplitSites(v1alpha1.ClosureHandedOver)
			c.change(s.standby)
			s.moreStandbys = append(s.moreStandbys, standbyOf("second", "crm"), standbyOf("third", "orders"))
			a := s.start(t, "")

			runLine(t, a, cutOverSecond).Want(t, c.code)
			runLine(t, a, "cutover third --source-context test --dry-run").Want(t, exit.Conflict)
			s.wantSteps(t, c.steps)
		})
	}
}

func TestCutover_ASecondStandbyStaysClosedIfTheClosureChangesMeanwhile(t *testing.T) {
	t.Parallel()

	for name, edit := range map[string]*strings.Replacer{
		"reopened and closed again":      strings.NewReplacer(`"id":"closure-`, `"id":"later-`),
		"a rival has taken its database": strings.NewReplacer(`["orders"]}]`, `["orders"]},{"databases":["crm"]}]`),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			s := newSplitSites("")
			a := s.startAfterFirstCutover(t, standbyOf("second", "crm"))
			changed := edit.Replace(closureOfSource(a).String())

			// The second standby reports its last backups only once the source has changed.
			s.amendAnswers(func(restore *v1alpha1.ServerRestoreStatus) { restore.Standby.Waiting = "reading" })

			go func() {
				if !a.AwaitAll(time.Minute, func([]clitest.Request) bool { return requestOfSecond(a) != "" }) {
					return
				}

				a.Change(verbtest.GroupResource, "east", "sales", func(u *unstructured.Unstructured) {
					u.SetAnnotations(map[string]string{v1alpha1.AnnotationClosed: changed})
				})

				s.amendAnswers(nil)
				a.Change(verbtest.GroupResource, "prod", "second", func(*unstructured.Unstructured) {})
			}()

			runLine(t, a, cutOverSecond+"--timeout 1m").Want(t, exit.Conflict)

			if request := requestOfSecond(a); request != "" {
				t.Errorf("the standby has the request %s", request)
			}
		})
	}
}

func TestCutover_ASecondStandbyThatGivesUpIsNotToldToReopenTheSource(t *testing.T) {
	t.Parallel()

	s := newSplitSites("")
	a := s.startAfterFirstCutover(t, standbyOf("second", "crm"))

	s.amendAnswers(func(restore *v1alpha1.ServerRestoreStatus) {
		restore.Reason = v1alpha1.ReasonStandbyBehind
		restore.Standby.Waiting = "crm does not have its last backup yet"
	})

	got := runLine(t, a, cutOverSecond+"--timeout 500ms")
	got.Want(t, exit.Timeout, "to continue: kubectl mssql cutover second")
	s.wantSteps(t, "hold withdrawn")

	if strings.Contains(got.String(), "reopen sales") {
		t.Errorf("that would give orders two writers:\n%s", got)
	}
}

func TestCutover_ClosesAReopenedSourceAnewForTheSecondStandby(t *testing.T) {
	t.Parallel()

	s := newSplitSites("")
	a := s.startAfterFirstCutover(t, standbyOf("second", "crm"))
	firstID := closureOfSource(a).ID

	runLine(t, a, reopenSales+" --confirm sales").Want(t, exit.OK)
	runLine(t, a, cutOverSecond+"--confirm second").Want(t, exit.OK, "loss all of orders")
	s.wantSteps(t, "reopened hold Begun Final HandedOver open")

	if closureOfSource(a).ID == firstID {
		t.Error("the last backups of the first closure lack what was written since")
	}
}

func TestReopen_NamesEachStandbyThatHasTakenOver(t *testing.T) {
	t.Parallel()

	a := newSplitSites("").startAfterFirstCutover(t, standbyOf("second", "crm"))
	runLine(t, a, reopenSales+" --yes").Want(t, exit.NotConfirmed, "a standby of its own")
	runLine(t, a, cutOverSecond).Want(t, exit.OK, "is open")

	runLine(t, a, reopenSales+" --yes").
		Want(t, exit.NotConfirmed, "prod/sales has taken over orders, and prod/second has taken over crm")
}
