package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	support "github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/report"
)

type outcome string

const (
	passed outcome = "passed"
	failed outcome = "FAILED"
	notRun outcome = "not run"
	// skipped is a step that this machine cannot run. It does not fail the test.
	skipped outcome = "skipped"
)

type result struct {
	step
	outcome outcome
	why     string
	took    time.Duration
}

// report is the one file that a smoke test leaves.
type report struct {
	file, title string
	results     []result
	entries     []entry
	redact      support.Redactor
	// refused has the statements that a server was refusing at the end of any step, by name.
	refused map[string]v1alpha1.RefusedStatement
}

type entry struct {
	name    string
	content []byte
}

// add takes a text, without its secrets, in place of an earlier one of that name.
func (r *report) add(name string, text []byte) {
	r.entries = slices.DeleteFunc(r.entries, func(e entry) bool { return e.name == name })
	r.entries = append(r.entries, entry{name: name, content: r.redact.RedactText(text)})
}

func (r *report) count(o outcome) (n int) {
	for _, res := range r.results {
		if res.outcome == o {
			n++
		}
	}

	return n
}

func (r *report) table() string {
	const row = "| %-12s | %-50s | %-7s | %6s |\n"
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\n\n"+row+row, r.title, "Step", "Checks", "Result", "Time", "---", "---", "---", "---")

	for _, res := range r.results {
		fmt.Fprintf(&b, row, res.name, res.title, res.outcome, res.took.Round(time.Second))
	}

	fmt.Fprintf(&b, "\nSteps: %d passed, %d failed, %d not run, %d skipped.\n",
		r.count(passed), r.count(failed), r.count(notRun), r.count(skipped))

	return b.String() + r.listRefusedStatements()
}

func (r *report) summary() []byte {
	text := []byte(r.table())
	for _, res := range r.results {
		if res.outcome != passed {
			text = fmt.Appendf(
				text, "\n## %s (%s)\n\n```\n%s\n```\n", res.name, res.outcome, r.redact.RedactText([]byte(res.why)),
			)
		}
	}

	return text
}

// write replaces the file in one step.
func (r *report) write() (err error) {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)

	w := tar.NewWriter(z)
	for _, e := range append([]entry{{name: "report.md", content: r.summary()}}, r.entries...) {
		header := w.WriteHeader(&tar.Header{
			Name:    "smoke-report/" + e.name,
			Mode:    0o644,
			Size:    int64(len(e.content)),
			ModTime: time.Now().Truncate(time.Second),
		})
		_, body := w.Write(e.content)
		err = errors.Join(err, header, body)
	}

	if err = errors.Join(err, w.Close(), z.Close(), os.MkdirAll(filepath.Dir(r.file), 0o755)); err == nil {
		err = os.WriteFile(r.file+".new", packed.Bytes(), 0o644)
	}

	if err != nil {
		return fmt.Errorf("write the report: %w", err)
	}

	return os.Rename(r.file+".new", r.file)
}
