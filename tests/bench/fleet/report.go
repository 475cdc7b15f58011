//go:build linux

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// slowestYardstick is the yardstick of the slowest machine on which goals in cores and seconds apply.
const slowestYardstick = 250 * time.Millisecond

type verdict string

const (
	passed verdict = "ok"
	failed verdict = "FAILED"
	// notMet is a goal that no release has met. It fails no run.
	notMet verdict = "goal not met"
	// tooSlow is a missed goal in cores or seconds on a machine that is slower than those assume.
	tooSlow verdict = "missed on a slow machine"
)

type check struct {
	Name    string  `json:"name"`
	Result  string  `json:"result"`
	Goal    string  `json:"goal"`
	Verdict verdict `json:"verdict"`
}

// report collects the results, and prints each as it arrives.
type report struct {
	Hardware  string   `json:"hardware"`
	Yardstick float64  `json:"yardstickSeconds"`
	Windows   []window `json:"windows"`
	Checks    []check  `json:"checks"`
	Notes     []string `json:"notes"`

	progress io.Writer
}

const (
	windowHead = "| Groups | State | Seconds | Cores | % of a core per group | Peak MiB | Passes | Glances | SQL " +
		"batches | Handshakes | API calls | Logins | Writes | Machine, cores |\n" +
		"| --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |\n"
	checkHead = "| Check | Result | Goal | Verdict |\n| --- | --- | --- | --- |\n"
)

func (w window) row() string {
	return fmt.Sprintf(
		"| %d | %s | %.0f | %.3f | %.3f | %.0f | %.2f | %.1f | %.1f | %.2f | %.1f | %.0f | %.0f | %.2f |\n",
		w.Groups, w.Name, w.Seconds,
		w.Controller, 100*w.perGroup(), w.PeakMiB, w.Passes, w.Glances, w.Batches, w.Handshakes, w.Calls.sum(),
		w.Logins, w.Writes.sum(), w.Machine,
	)
}

func (c check) row() string {
	return fmt.Sprintf("| %s | %s | %s | %s |\n", c.Name, strings.ReplaceAll(c.Result, "\n", "; "), c.Goal, c.Verdict)
}

func (r *report) add(w window) {
	r.Windows = append(r.Windows, w)
	fmt.Fprintf(r.progress, "%s%s%s; writes: %v; wakes: %v\n", windowHead, w.row(), w.load, w.Writes, w.Wakes)
}

func (r *report) record(c check) {
	r.Checks = append(r.Checks, c)
	fmt.Fprint(r.progress, c.row())
}

func (r *report) note(format string, args ...any) {
	r.Notes = append(r.Notes, fmt.Sprintf(format, args...))
	fmt.Fprintln(r.progress, r.Notes[len(r.Notes)-1])
}

// fail records err, if there is one.
func (r *report) fail(name string, err error) {
	if err != nil {
		r.record(check{Name: name, Result: err.Error(), Verdict: failed})
	}
}

// atMost checks a ratio, a count or a size.
func (r *report) atMost(name string, got, most float64, unit string) {
	r.record(compare(name, got, most, unit))
}

// goal notes a figure whose bound no release has met.
func (r *report) goal(name string, got, most float64, unit string) {
	c := compare(name, got, most, unit)
	if c.Verdict == failed {
		c.Verdict = notMet
	}

	r.record(c)
}

// absolute checks cores or seconds.
func (r *report) absolute(name string, got, most float64, unit string) {
	c := compare(name, got, most, unit)
	if c.Verdict == failed && r.Yardstick > slowestYardstick.Seconds() {
		c.Verdict = tooSlow
	}

	r.record(c)
}

func compare(name string, got, most float64, unit string) check {
	c := check{
		Name:    name,
		Result:  fmt.Sprintf("%.4g%s", got, unit),
		Goal:    fmt.Sprintf("at most %.3g%s", most, unit),
		Verdict: failed,
	}
	if got <= most {
		c.Verdict = passed
	}

	return c
}

func (r *report) failed() bool {
	return slices.ContainsFunc(r.Checks, func(c check) bool { return c.Verdict == failed })
}

func (r *report) markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s. 1,000 P-256 verifications take %.3f s.\n\n", r.Hardware, r.Yardstick)
	b.WriteString("Figures are the controller's. Passes, glances, batches, handshakes and API calls are per group " +
		"and minute; logins and writes are totals.\n\n" + windowHead)

	for _, w := range r.Windows {
		b.WriteString(w.row())
	}

	b.WriteString("\n" + checkHead)

	for _, c := range r.Checks {
		b.WriteString(c.row())
	}

	for _, n := range r.Notes {
		b.WriteString("\n" + n + "\n")
	}

	return b.String()
}

func (r *report) save(dir string) error {
	text, err := json.MarshalIndent(r, "", "  ")

	return errors.Join(err,
		os.WriteFile(filepath.Join(dir, "report.json"), text, 0o600),
		os.WriteFile(filepath.Join(dir, "report.md"), []byte(r.markdown()), 0o600))
}
