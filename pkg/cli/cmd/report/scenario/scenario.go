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

// toDocument converts the input of the failover rules to the form that a scenario file stores.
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

// input converts the stored form back to the input of the failover rules.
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

// Format returns a scenario file, which is a regression test of the failover rules. It has the title as a comment, the
// captured input as JSON, and the decision of the current rules as the expected output.
func Format(captured Captured) ([]byte, error) {
	var b bytes.Buffer
	for line := range strings.SplitSeq(strings.TrimSpace(captured.Title), "\n") {
		fmt.Fprintf(&b, "# %s\n", strings.TrimSpace(line))
	}

	text, err := json.MarshalIndent(toDocument(captured.Input), "", " ")
	if err != nil {
		return nil, fmt.Errorf("write the scenario: %w", err)
	}

	b.WriteString("input\n")
	b.Write(text)
	b.WriteString("\n" + divider)
	b.WriteString(ExpectedOutput(captured.Input))

	return b.Bytes(), nil
}

// ExpectedOutput runs the failover rules on the input, and returns the text that a scenario file expects: the decision,
// and whether each replica could be promoted.
func ExpectedOutput(in decide.Input) string {
	decision := decide.Decide(in)
	var b strings.Builder
	for line := range strings.SplitSeq(decide.Explain(decision)+decide.ExplainReadiness(decision), "\n") {
		// A server's message may contain a blank line or a divider, which would end the output in a scenario file.
		switch {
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
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.DisallowUnknownFields()

	if err := decoder.Decode(&doc); err != nil {
		return decide.Input{}, fmt.Errorf("read the captured input: %w", err)
	}

	if _, err := decoder.Token(); err != io.EOF {
		return decide.Input{}, fmt.Errorf("read the captured input: something stands behind it")
	}

	return doc.input(), nil
}

// Parse reads the title and the input from a scenario file that Format has written. It ignores the expected output.
func Parse(text []byte) (Captured, error) {
	var captured Captured
	rest := string(text)
	for strings.HasPrefix(rest, "#") {
		line, after, _ := strings.Cut(rest, "\n")
		captured.Title += strings.TrimSpace(strings.TrimPrefix(line, "#")) + "\n"
		rest = after
	}

	captured.Title = strings.TrimSpace(captured.Title)
	body, ok := strings.CutPrefix(rest, "input\n")
	if !ok {
		return captured, fmt.Errorf("read the scenario: it does not begin with the command input")
	}

	input, _, ok := strings.Cut(body, "\n"+divider)
	if !ok {
		return captured, fmt.Errorf("read the scenario: there is no line of four dashes")
	}

	var err error
	captured.Input, err = ParseInput(input)

	return captured, err
}
