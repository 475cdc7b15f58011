//go:build linux

package instance

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// textOf returns the text of all files that match a pattern.
func textOf(t *testing.T, pattern string) (text string) {
	t.Helper()

	files, err := filepath.Glob(pattern)
	if len(files) == 0 {
		t.Fatalf("no file matches %s: %v", pattern, err)
	}

	for _, file := range files {
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		text += string(b)
	}

	return text
}

// A row uses the document of its kind without a check, so a task without it must not get there.
func TestTask_EachKindHasARowAndIsValidated(t *testing.T) {
	t.Parallel()
	needsNoDocument := map[ag.TaskKind]bool{ag.TaskObjects: true, ag.TaskBackup: true}

	validation := textOf(t, "../managerapi/types.go")
	declared := regexp.MustCompile(`(\w+) +TaskKind = "(.+)"`).FindAllStringSubmatch(textOf(t, "../sql/ag/*.go"), -1)
	if len(declared) != len(taskKinds) {
		t.Errorf("package ag declares %d kinds, and the table has %d", len(declared), len(taskKinds))
	}

	for _, d := range declared {
		name := d[1]
		kind := ag.TaskKind(d[2])
		if row := taskKinds[kind]; (row.answer == nil) == (row.runQueued == nil) {
			t.Errorf("ag.%s needs a row with either ask or queued", name)
		}

		if !needsNoDocument[kind] && !regexp.MustCompile(`\bag\.`+name+`\b`).MatchString(validation) {
			t.Errorf("taskRequest.Validate of package managerapi does not check the document of ag.%s", name)
		}
	}
}
