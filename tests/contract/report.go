//go:build !windows

package contract

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/cmd/generate/toc"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/readings"
)

// Result is what came of all claims on one server; one file of tests/contract/results each.
type Result struct {
	Subject
	// Image of the server, empty for processes.
	Image   string            `json:"image,omitempty"`
	Answers map[string]Answer `json:"answers"`

	mu sync.Mutex
}

// Note keeps the answer to one claim.
func (r *Result) Note(id string, a Answer) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.Answers == nil {
		r.Answers = map[string]Answer{}
	}

	r.Answers[id] = a
}

// file is where a result is kept: a newer run on the same version takes its place.
func (r *Result) file() string {
	if r.Simulated {
		return "simulator-" + r.year() + ".json"
	}

	return "sqlserver-" + r.Version + ".json"
}

// Save keeps the result beside those of other servers.
func (r *Result) Save(dir string) error {
	r.mu.Lock()
	defer r.mu.Unlock()

	return writeJSON(filepath.Join(dir, r.file()), r)
}

func writeJSON(name string, v any) error {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}

	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}

	return os.WriteFile(name, append(text, '\n'), 0o644)
}

// Results reads what is kept, Microsoft's servers first.
func Results(dir string) ([]*Result, error) {
	names, err := filepath.Glob(filepath.Join(dir, "*.json"))
	if err != nil {
		return nil, err
	}

	var all []*Result
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}

		r := &Result{}
		if err := json.Unmarshal(text, r); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}

		all = append(all, r)
	}

	slices.SortStableFunc(all, func(a, b *Result) int {
		if a.Simulated != b.Simulated {
			return map[bool]int{true: 1, false: -1}[a.Simulated]
		}

		return a.Major() - b.Major()
	})

	return all, nil
}

const preface = `# What is known about SQL Server

Claims that this project relies on, and questions that have no public answer. Behind each stands a test that speaks to a
server as its clients do; ` + "`make contract`" + ` runs them and writes this page.

%s

If you have Microsoft's image, find out what differs, on any machine with Docker or Podman and 8 GB of memory:

` + "```sh" + `
make contract SQLSERVER_IMAGE=mcr.microsoft.com/mssql/server:2025-latest ACCEPT_EULA=Y   # one claim after the other, the most important first
make smoke SQLSERVER_IMAGE=mcr.microsoft.com/mssql/server:2025-latest ACCEPT_EULA=Y      # the whole product, on kind
` + "```" + `

[How claims are written](contract.md) · [Facts that the code relies on, with their sources](sqlserver-facts.md)
`

// Document is docs/contributing/sqlserver-claims.md.
func Document(topics []Topic, results []*Result) string {
	var b strings.Builder

	var real, simulated []string
	for _, r := range results {
		if r.Simulated {
			simulated = append(simulated, r.Name())
		} else {
			real = append(real, r.Name())
		}
	}

	seen := "**No claim has been tried on Microsoft's server yet.** All were seen on the project's own " +
		names(simulated) +
		", which proves that the tests work, and nothing about SQL Server."
	if len(real) > 0 {
		seen = "Tried on SQL Server " + names(real) +
			". What was only seen on the simulator proves nothing about SQL Server."
	}

	fmt.Fprintf(&b, preface, seen)

	for _, t := range topics {
		fmt.Fprintf(&b, "\n## %s\n\n| Claim or question | Result | Seen | On |\n| --- | --- | --- | --- |\n", t.Name)

		for _, c := range t.Claims {
			for i, row := range rows(c.ID, results) {
				says := cell(c.Says)
				if i > 0 {
					says = ""
				}

				fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", says, cell(row.head), cell(row.Seen), cell(names(row.on)))
			}
		}
	}

	return toc.Add(b.String())
}

// row is an answer and the servers that gave it.
type row struct {
	Answer
	head string
	on   []string
}

const notTried = "not tried"

// rows puts servers together that gave the same answer.
func rows(id string, results []*Result) []row {
	var all []row
	for _, r := range results {
		a, ok := r.Answers[id]
		if !ok {
			continue
		}

		if i := slices.IndexFunc(all, func(x row) bool { return x.Answer == a }); i >= 0 {
			all[i].on = append(all[i].on, r.Name())
			continue
		}

		head := "**" + string(a.Verdict) + "**"
		switch a.Verdict {
		case Holds:
			head = string(a.Verdict)
		case Reading:
			head = a.Reading
		case Differs, Undecided, NotHere:
		}

		all = append(all, row{Answer: a, head: head, on: []string{r.Name()}})
	}

	if len(all) == 0 {
		return []row{{head: notTried}}
	}

	return all
}

// names lists servers; the simulated ones are the last.
func names(on []string) string {
	return strings.ReplaceAll(strings.Join(on, ", "), ", simulator ", ", ")
}

func cell(text string) string {
	return strings.ReplaceAll(strings.Join(strings.Fields(text), " "), "|", "\\|")
}

// ErrSimulated is why no readings come from a simulated server: they would turn guesses into facts.
var ErrSimulated = errors.New("the server is simulated: only Microsoft's can say how SQL Server behaves")

// ReadingsOf collects what a real server has answered to questions.
func ReadingsOf(topics []Topic, r *Result) (*readings.File, error) {
	if r.Simulated {
		return nil, ErrSimulated
	}

	out := &readings.File{
		Version:  r.year(),
		Build:    r.Version,
		Edition:  r.Edition,
		Image:    r.Image,
		Readings: map[string]string{},
		From:     map[string][]string{},
	}
	for _, t := range topics {
		for _, c := range t.Claims {
			a := r.Answers[c.ID]
			for _, choice := range c.Readings {
				name, value, ok := strings.Cut(choice.Setting, "=")
				if !ok || a.Verdict != Reading || a.Reading != choice.Reading {
					continue
				}

				if old, known := out.Readings[name]; known && old != value {
					out.Disputed = append(out.Disputed, name)
				}

				out.Readings[name] = value
				out.From[name] = append(out.From[name], c.ID)
			}
		}
	}

	slices.Sort(out.Disputed)

	out.Disputed = slices.Compact(out.Disputed)
	for _, name := range out.Disputed {
		delete(out.Readings, name)
	}

	return out, nil
}

// Where answers are kept, from the top of the tree.
const (
	resultsDir  = "tests/contract/results"
	readingsDir = "tests/mssqlsim/readings"
	factsPage   = "docs/contributing/sqlserver-claims.md"
)

// Publish keeps a result and makes the page of it. What a real server has answered becomes the
// simulator's default.
func Publish(root string, topics []Topic, r *Result) error {
	results := filepath.Join(root, resultsDir)
	if err := r.Save(results); err != nil {
		return err
	}

	all, err := Results(results)
	if err != nil {
		return err
	}

	if err := os.WriteFile(filepath.Join(root, factsPage), []byte(Document(topics, all)), 0o644); err != nil {
		return err
	}

	seen, err := ReadingsOf(topics, r)
	if errors.Is(err, ErrSimulated) {
		return nil
	}

	if err != nil {
		return err
	}

	return writeJSON(filepath.Join(root, readingsDir, readings.Name(seen.Version)), seen)
}
