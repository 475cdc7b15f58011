package reasons

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestEveryEntryIsWholeAndItsCodeUnique(t *testing.T) {
	t.Parallel()
	shape := regexp.MustCompile(`^MSSQL[0-9]{4}$`)
	codes := map[string]string{}

	names := map[string]string{}
	titles := map[string]string{}
	for _, e := range All() {
		if !shape.MatchString(e.Code) {
			t.Errorf("%s is no code", e.Code)
			continue
		}

		if other, ok := codes[e.Code]; ok {
			t.Errorf("%s is %s and %s", e.Code, other, e.Name)
		}

		if other, ok := names[strings.ToLower(e.Name)]; ok {
			t.Errorf("%s has the codes %s and %s", e.Name, other, e.Code)
		}

		codes[e.Code], names[strings.ToLower(e.Name)] = e.Name, e.Code
		title := strings.ToLower(withoutSpaces(e.Title))
		if other, ok := titles[title]; ok {
			t.Errorf("%s %s has the same title as %s: %q", e.Code, e.Name, other, e.Title)
		}

		if title == "" {
			t.Errorf("%s %s has no title", e.Code, e.Name)
		}

		if strings.HasSuffix(title, ".") {
			t.Errorf("the title of %s %s ends with a period: %q", e.Code, e.Name, e.Title)
		}

		if len(e.Title) > 50 {
			t.Errorf("the title of %s %s is longer than 50 bytes: %q", e.Code, e.Name, e.Title)
		}

		titles[title] = e.Code
		if len(e.Do) == 0 || !strings.HasSuffix(e.Summary, ".") {
			t.Errorf("%s %s needs a sentence and what to do", e.Code, e.Name)
		}
	}
}

func TestEveryReasonOfTheCodeHasAnEntry(t *testing.T) {
	t.Parallel()
	constant := regexp.MustCompile(`(?m)^\s*Reason\w+\s*=\s*"(\w+)"`)
	seen := 0

	files, err := filepath.Glob("../../../api/v1alpha1/*.go")
	if err != nil {
		t.Fatal(err)
	}

	for _, file := range append(files, "../../sql/ag/reason.go") {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		for _, m := range constant.FindAllStringSubmatch(string(text), -1) {
			seen++

			isOnlyKeptForGoPrograms := m[1] == "StartedEmpty"
			if Code(m[1]) == "" && !isOnlyKeptForGoPrograms {
				t.Errorf("%s: the reason %s has no entry in pkg/messages/reasons/table_*.go", file, m[1])
			}
		}
	}

	if seen < 30 {
		t.Fatalf("only %d reasons were found", seen)
	}
}

func TestFind_TakesCodesNumbersReasonsAndRules(t *testing.T) {
	t.Parallel()

	for _, what := range []string{
		"MSSQL2001", "mssql2001", "2001", "NoSafeCandidate", "nosafecandidate", " MSSQL2001 ",
	} {
		if e, ok := Find(what); !ok || e.Name != "NoSafeCandidate" {
			t.Errorf("%q: got %v", what, e)
		}
	}

	if e, ok := Find("r12"); !ok || e.Code != "MSSQL9012" {
		t.Errorf("r12: got %v", e)
	}

	if _, ok := Find("nothing"); ok {
		t.Error("an unknown word was found")
	}

	if got := FirstCode("", "NoSuchReason", "LogHeld"); got != "MSSQL3004" {
		t.Errorf("got %q", got)
	}
}

func TestFind_TakesTitles(t *testing.T) {
	t.Parallel()

	for what, want := range map[string]string{
		"Secondaries not detached": "PromiseMissing",
		"secondariesnotdetached":   "PromiseMissing",
		"Log truncation blocked":   "LogHeld",
		"NoLeader":                 "NobodyLeads", // what a better name would be
	} {
		if e, ok := Find(what); !ok || e.Name != want {
			t.Errorf("%q: got %v, want %s", what, e, want)
		}
	}

	// A name wins over a title that reads the same.
	for _, e := range All() {
		if got, _ := Find(e.Name); got.Code != e.Code {
			t.Errorf("%s gives %s, want %s", e.Name, got.Code, e.Code)
		}
	}

	if near := FindSimilar("truncation"); len(near) != 1 || near[0] != "MSSQL3004 LogHeld" {
		t.Errorf("got %v", near)
	}
}

// A cloud deletes the Node with its machine, and a Node that is gone cannot be tainted.
func TestAReasonThatNamesTheTaintSaysWhatToDoWithoutANode(t *testing.T) {
	t.Parallel()

	seen := 0
	for _, e := range All() {
		do := strings.Join(e.Do, "\n")
		if !strings.Contains(do, "kubectl taint node") {
			continue
		}

		seen++

		if !strings.Contains(do, "kubectl annotate pvc data-REPLICA "+v1alpha1.AnnotationLastPod+"-") {
			t.Errorf("%s %s: %s", e.Code, e.Name, do)
		}
	}

	if seen == 0 {
		t.Error("no reason names the taint")
	}
}

func TestEveryProblemThatTheBackupGuideNamesHasAnEntry(t *testing.T) {
	t.Parallel()

	guide, err := os.ReadFile("../../../docs/tasks/back-up.md")
	if err != nil {
		t.Fatal(err)
	}

	_, problems, _ := strings.Cut(string(guide), "## What can go wrong")

	rows := regexp.MustCompile("(?m)^\\| `(\\w+)` \\|").FindAllStringSubmatch(problems, -1)
	if len(rows) == 0 {
		t.Fatal("the guide names no problem")
	}

	for _, row := range rows {
		if Code(row[1]) == "" {
			t.Errorf("%s has no entry", row[1])
		}
	}
}
