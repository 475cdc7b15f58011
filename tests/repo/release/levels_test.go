package release

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/printed"
)

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()

	for name, content := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}

		if err := os.WriteFile(path, []byte(content), 0o700); err != nil {
			t.Fatal(err)
		}
	}
}

// smallProject is a Git repository with tests/scripts/all.sh and three suites, of which the second fails until
// bin/mended exists.
type smallProject struct {
	t   *testing.T
	dir string
}

func newSmallProject(t *testing.T) smallProject {
	t.Helper()

	p := smallProject{t: t, dir: t.TempDir()}
	writeFiles(t, p.dir, map[string]string{
		".gitignore":               "/bin/\n",
		"tests/scripts/all.sh":     printed.Read(t, "tests/scripts/all.sh"),
		"tests/scripts/suites.txt": "[release]\nthird PART=(a|b) SEEDS=@SEEDS@\n[all]\n# A comment.\nfirst\n\nsecond\nthird SEEDS=@SEEDS@\n",
		"Makefile":                 "first third:\n\techo $@ >>bin/ran\nsecond:\n\techo $@ >>bin/ran; test -e bin/mended\n",
	})
	p.mustRun("git init -q")
	p.commit()

	return p
}

func (p smallProject) run(line string) (string, error) {
	return shell(p.t, `cd "$PROJECT"; `+line, "PROJECT="+p.dir, "ONLY=", "SEEDS=1..2", "GIT_CONFIG_GLOBAL="+os.DevNull)
}

func (p smallProject) mustRun(line string) string {
	p.t.Helper()

	out, err := p.run(line)
	if err != nil {
		p.t.Fatalf("%s: %v\n%s", line, err, out)
	}

	return out
}

func (p smallProject) commit() {
	p.t.Helper()
	p.mustRun("git add -A; git -c user.name=test -c user.email=test@example.com commit -qm change")
}

// runOfAll is what one run of tests/scripts/all.sh did.
type runOfAll struct {
	Passed bool
	Ran    []string
	// Table has the first result, the last result and the suite of each row.
	Table []string
}

func (p smallProject) wantRun(want runOfAll) {
	p.t.Helper()

	out, err := p.run("mkdir -p bin; : >bin/ran; tests/scripts/all.sh")
	got := runOfAll{Passed: err == nil, Ran: strings.Fields(p.mustRun("cat bin/ran"))}

	for _, row := range regexp.MustCompile(`(?m)^(\S+) +(\S+) +\d+:\d\d +(.*)$`).FindAllStringSubmatch(out, -1) {
		got.Table = append(got.Table, strings.Join(row[1:], " "))
	}

	if diff := cmp.Diff(want, got); diff != "" {
		p.t.Fatalf("(-want +got)\n%s\n%s", diff, out)
	}
}

func TestAll_GoesOnAfterAFailureAndResumesOnTheSameCommit(t *testing.T) {
	t.Parallel()
	p := newSmallProject(t)

	p.wantRun(runOfAll{
		Ran:   []string{"first", "second", "third"},
		Table: []string{"ok ok first", "FAILED FAILED second", "ok ok third SEEDS=1..2"},
	})

	p.mustRun("touch bin/mended")
	p.wantRun(runOfAll{
		Passed: true,
		Ran:    []string{"second"},
		Table:  []string{"ok ok first", "FAILED ok second", "ok ok third SEEDS=1..2"},
	})
}

func TestAll_UsesNoResultOfOtherCode(t *testing.T) {
	t.Parallel()
	p := newSmallProject(t)
	p.mustRun("mkdir bin; touch bin/mended")

	everything := runOfAll{
		Passed: true,
		Ran:    []string{"first", "second", "third"},
		Table:  []string{"ok ok first", "ok ok second", "ok ok third SEEDS=1..2"},
	}
	p.wantRun(everything)

	for _, change := range []string{"echo one >changed", "echo two >changed"} {
		p.mustRun(change)
		p.wantRun(everything)
	}

	p.commit()
	p.wantRun(everything)
}

func TestAll_HasEverySuiteAndEveryClassOfSchedules(t *testing.T) {
	t.Parallel()

	want := []string{"test-long LONG_SUITES=", "safety-rules"}
	for _, target := range regexp.MustCompile(
		`(?m)^(e2e-[\w-]+):`,
	).FindAllStringSubmatch(printed.Read(t, "Makefile"), -1) {
		want = append(want, target[1])
	}

	classes := regexp.MustCompile(
		`\bclass[A-Z]\w* += "(\w+)"`,
	).FindAllStringSubmatch(printed.Read(t, "tests/simulation/class.go"), -1)
	if len(classes) == 0 {
		t.Fatal("found no class in tests/simulation/class.go")
	}

	for _, class := range classes {
		want = append(want, "simulate CLASS="+class[1]+" SEEDS=@SEEDS@")
	}

	release, all, _ := strings.Cut(printed.Read(t, "tests/scripts/suites.txt"), "[all]")
	onlyInAll := []string{"test-long LONG_SUITES=", "safety-rules", "e2e-demo"}

	for _, suite := range want {
		if !strings.Contains(all, "\n"+suite+"\n") {
			t.Errorf("tests/scripts/suites.txt lacks the line %q under [all]", suite)
		}

		if !slices.Contains(onlyInAll, suite) && !strings.Contains(release, "\n"+suite) {
			t.Errorf("tests/scripts/suites.txt has no part of %q under [release]", suite)
		}
	}
}

func TestAll_RunsOneSectionWithItsNumberOfSeeds(t *testing.T) {
	t.Parallel()
	p := newSmallProject(t)
	writeFiles(t, p.dir, map[string]string{"Makefile": "first second third:\n\techo $@ '$(PART)' $(SEEDS) >>bin/ran\n"})

	ran := p.mustRun("SEEDS= tests/scripts/all.sh release 100 >/dev/null; cat bin/ran")
	if !regexp.MustCompile(`^third \(a\|b\) \d+001\.\.\d+100\n$`).MatchString(ran) {
		t.Errorf("ran %q, want only the part of the third suite, with 100 seeds", ran)
	}
}

func TestAll_FailsAPartThatMatchesNoTest(t *testing.T) {
	t.Parallel()
	p := newSmallProject(t)
	writeFiles(t, p.dir, map[string]string{"Makefile": "third:\n\techo 'ok  e2e 1s [no tests to run]'\n"})

	if out, err := p.run("tests/scripts/all.sh release"); err == nil || !strings.Contains(out, "FAILED") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestLink_ReusesATestProgramOnlyWhileItsCodeIsTheSame(t *testing.T) {
	t.Parallel()

	if testing.Short() {
		t.Skip("links programs")
	}

	module := t.TempDir()
	kept := t.TempDir()

	// testWith runs a test that prints a word, and returns the one program that is kept afterwards.
	testWith := func(word string) os.FileInfo {
		t.Helper()

		writeFiles(t, module, map[string]string{
			"go.mod": "module example\n",
			"word_test.go": fmt.Sprintf(
				"package example\nimport \"testing\"\nfunc TestWord(t *testing.T) { t.Log(%q) }\n", word,
			),
		})

		const line = `go test -C "$MODULE" -trimpath -vet=off -count=1 -v -toolexec "'$PWD/tests/scripts/link.sh' '$KEPT'" .`

		out, err := shell(t, line, "MODULE="+module, "KEPT="+kept)
		if err != nil || !strings.Contains(out, word) {
			t.Fatalf("the test did not print %q: %v\n%s", word, err, out)
		}

		programs, _ := filepath.Glob(filepath.Join(kept, "example.test", "*"))
		if len(programs) != 1 {
			t.Fatalf("kept %q, want one program", programs)
		}

		info, err := os.Stat(programs[0])
		if err != nil {
			t.Fatal(err)
		}

		return info
	}

	if first, second := testWith("unchanged"), testWith("unchanged"); !first.ModTime().Equal(second.ModTime()) {
		t.Error("the same code was linked again")
	}

	testWith("different")
}

func TestAll_RefusesBadVariablesAndKeepsItsResults(t *testing.T) {
	t.Parallel()
	p := newSmallProject(t)
	p.mustRun("mkdir bin; touch bin/mended changed; tests/scripts/all.sh")

	for variable, values := range map[string][]string{"ONLY": {"nosuch"}, "SEEDS": {"1/2", "1 .. 5"}} {
		for _, value := range values {
			out, err := p.run(fmt.Sprintf("%s='%s' tests/scripts/all.sh", variable, value))
			if err == nil || !strings.Contains(out, variable+"="+value) {
				t.Errorf("%s=%s: %v\n%s", variable, value, err, out)
			}
		}
	}

	p.mustRun("test -s bin/test-all/uncommitted/first")
}

func TestAll_GivesNoSuiteAVariableThatNarrowsIt(t *testing.T) {
	t.Parallel()
	p := newSmallProject(t)
	writeFiles(t, p.dir, map[string]string{"Makefile": "first second third:\n\ttest -z '$(PART)$(CLUSTER)$(RULES)'\n"})

	p.mustRun("PART=one CLUSTER=kind RULES=R9 tests/scripts/all.sh")
}

func TestAll_KeepsTheReportsOfAFailedSuite(t *testing.T) {
	t.Parallel()
	p := newSmallProject(t)
	writeFiles(t, p.dir, map[string]string{
		"tests/scripts/suites.txt": "[all]\ne2e-first\ne2e-second\n",
		"Makefile": "e2e-first e2e-second:\n" +
			"\trm -rf bin/e2e-reports; mkdir bin/e2e-reports; echo $@ >bin/e2e-reports/report; false\n",
	})

	kept := p.mustRun("tests/scripts/all.sh >/dev/null || cat bin/test-all/*/e2e-first.1.reports/report")
	if kept != "e2e-first\n" {
		t.Errorf("the report of the first suite is %q", kept)
	}
}
