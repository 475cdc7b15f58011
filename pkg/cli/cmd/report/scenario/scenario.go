// Package scenario turns a decision that a report has captured into a regression test of the failover rules, and reads
// such a test back. The file has the format of the scenarios of pkg/sql/decide: the command "input" holds the snapshot,
// record, policy and memory as JSON, and the expected output is the decision.
package scenario

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/decide"
)

// divider separates input from output, as in every scenario file. The JSON has no blank lines, so nothing needs to be
// escaped.
const divider = "----\n"

// Captured holds all inputs of one decision.
type Captured struct {
	// Title describes what happened; each line becomes a comment.
	Title string
	Input decide.Input
}

// document is the stored form of the input. Its keys stay stable when the code changes, and it leaves out
// what only tests set.
type document struct {
	Now       time.Time    `json:"now"`
	Clock     ag.Clock     `json:"clock"`
	Observer  string       `json:"observer"`
	Authority ag.Authority `json:"authority"`
	Snapshot  ag.Snapshot  `json:"snapshot"`
	Policy    ag.Policy    `json:"policy"`
	Memory    ag.Memory    `json:"memory"`
	Watch     ag.Watch     `json:"watch"`
	Request   *ag.Request  `json:"request,omitempty"`
}

func toDocument(in decide.Input) document {
	return document{
		Now:       in.Now,
		Clock:     in.Clock,
		Observer:  in.Observer,
		Authority: in.Authority,
		Snapshot:  in.Snapshot,
		Policy:    in.Policy,
		Memory:    in.Memory,
		Watch:     in.Watch,
		Request:   in.Request,
	}
}

func (d document) input() decide.Input {
	return decide.Input{
		Now:       d.Now,
		Clock:     d.Clock,
		Observer:  d.Observer,
		Authority: d.Authority,
		Snapshot:  d.Snapshot,
		Policy:    d.Policy,
		Memory:    d.Memory,
		Watch:     d.Watch,
		Request:   d.Request,
	}
}

// Format writes the file: the input, and the current decision for it.
func Format(c Captured) ([]byte, error) {
	var b bytes.Buffer
	for line := range strings.SplitSeq(strings.TrimSpace(c.Title), "\n") {
		fmt.Fprintf(&b, "# %s\n", strings.TrimSpace(line))
	}

	text, err := json.MarshalIndent(toDocument(c.Input), "", " ")
	if err != nil {
		return nil, fmt.Errorf("write the scenario: %w", err)
	}

	b.WriteString("input\n")
	b.Write(text)
	b.WriteString("\n" + divider)
	b.WriteString(Decided(c.Input))

	return b.Bytes(), nil
}

// Decided is the expected output: the decision, and whether each replica would be
// promoted. It ends with a line that is not blank.
func Decided(in decide.Input) string {
	d := decide.Decide(in)
	var b strings.Builder
	for line := range strings.SplitSeq(decide.Explain(d)+decide.ExplainReadiness(d), "\n") {
		switch { // what a server said may hold blank lines and dividers, which end an output
		case strings.TrimSpace(line) == "":
			continue
		case strings.HasPrefix(line, "----"):
			line = " " + line
		}

		b.WriteString(line + "\n")
	}

	if b.Len() == 0 {
		return "nothing\n"
	}

	return b.String()
}

// ParseInput parses the JSON of the command "input". An unknown field is an error, so that a scenario cannot pass
// because part of it was ignored.
func ParseInput(text string) (decide.Input, error) {
	var doc document
	d := json.NewDecoder(strings.NewReader(text))
	d.DisallowUnknownFields()

	if err := d.Decode(&doc); err != nil {
		return decide.Input{}, fmt.Errorf("read the captured input: %w", err)
	}

	if _, err := d.Token(); err != io.EOF {
		return decide.Input{}, fmt.Errorf("read the captured input: something stands behind it")
	}

	return doc.input(), nil
}

// Parse reads a whole file back.
func Parse(text []byte) (Captured, error) {
	var c Captured
	rest := string(text)
	for strings.HasPrefix(rest, "#") {
		line, after, _ := strings.Cut(rest, "\n")
		c.Title += strings.TrimSpace(strings.TrimPrefix(line, "#")) + "\n"
		rest = after
	}

	c.Title = strings.TrimSpace(c.Title)
	body, ok := strings.CutPrefix(rest, "input\n")
	if !ok {
		return c, fmt.Errorf("read the scenario: it does not begin with the command input")
	}

	input, _, ok := strings.Cut(body, "\n"+divider)
	if !ok {
		return c, fmt.Errorf("read the scenario: there is no line of four dashes")
	}

	var err error
	c.Input, err = ParseInput(input)

	return c, err
}
