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

// Result has the answers of one server version to all claims. It is stored as a file in tests/contract/results.
type Result struct {
	Subject
	// Image is the server's image. It is empty for the simulator's processes.
	Image   string            `json:"image,omitempty"`
	Answers map[string]Answer `json:"answers"`

	mu sync.Mutex
}

// Record keeps the answer to one claim.
func (r *Result) Record(id string, a Answer) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.Answers == nil {
		r.Answers = map[string]Answer{}
	}

	r.Answers[id] = a
}

// fileName depends only on the server's version, so that a newer run replaces an older one.
func (r *Result) fileName() string {
	if r.Simulated {
		return "simulator-" + r.releaseYear() + ".json"
	}

	return "sqlserver-" + r.Version + ".json"
}

// Save keeps the result beside those of other servers.
func (r *Result) Save(dir string) error {
	r.mu.Lock()
	defer r.mu.Unlock()

	return writeJSON(filepath.Join(dir, r.fileName()), r)
}

func writeJSON(name string, v any) error {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}

	return writeFile(name, append(text, '\n'))
}

func writeFile(name string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}

	return os.WriteFile(name, content, 0o644)
}

// LoadResults reads the stored results. Those of real servers come first, and each kind is sorted by version.
func LoadResults(dir string) ([]*Result, error) {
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

%s

These are claims that this project relies on, and questions that have no public answer. Behind each stands a test that
speaks to a server as its clients do.
`

// Document returns the page with the answers of all servers to all claims.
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
		joinServerNames(simulated) +
		", which proves that the tests work, and nothing about SQL Server."
	if len(real) > 0 {
		seen = "Tried on SQL Server " + joinServerNames(real) +
			". What was only seen on the simulator proves nothing about SQL Server."
	}

	fmt.Fprintf(&b, preface, seen)

	for _, t := range topics {
		fmt.Fprintf(&b, "\n## %s\n\n| Claim or question | Result | Seen | On |\n| --- | --- | --- | --- |\n", t.Name)

		for _, c := range t.Claims {
			for i, row := range groupByAnswer(c.ID, results) {
				says := "`" + c.ID + "`: " + escapeCell(c.Says)
				if i > 0 {
					says = ""
				}

				fmt.Fprintf(&b, "| %s | %s | %s | %s |\n",
					says, escapeCell(row.resultText), escapeCell(row.Seen), escapeCell(joinServerNames(row.servers)))
			}
		}
	}

	return toc.Add(b.String())
}

// answerRow is an answer and the servers that gave it.
type answerRow struct {
	Answer
	resultText string
	servers    []string
}

const notTried = "not tried"

// groupByAnswer returns the table rows of one claim: one for each different answer.
func groupByAnswer(id string, results []*Result) []answerRow {
	var rows []answerRow
	for _, r := range results {
		answer, ok := r.Answers[id]
		if !ok {
			continue
		}

		if i := slices.IndexFunc(rows, func(x answerRow) bool { return x.Answer == answer }); i >= 0 {
			rows[i].servers = append(rows[i].servers, r.Name())
			continue
		}

		resultText := "**" + string(answer.Verdict) + "**"
		switch answer.Verdict {
		case Holds:
			resultText = string(answer.Verdict)
		case Reading:
			resultText = answer.Reading
		case Differs, Undecided, NotHere:
		}

		rows = append(rows, answerRow{Answer: answer, resultText: resultText, servers: []string{r.Name()}})
	}

	if len(rows) == 0 {
		return []answerRow{{resultText: notTried}}
	}

	return rows
}

// joinServerNames joins names with commas, and omits the word "simulator" from all but the first name.
func joinServerNames(servers []string) string {
	return strings.ReplaceAll(strings.Join(servers, ", "), ", simulator ", ", ")
}

// escapeCell makes a text fit into a cell of a Markdown table.
func escapeCell(text string) string {
	return strings.ReplaceAll(strings.Join(strings.Fields(text), " "), "|", "\\|")
}

// ErrSimulated means that readings were requested from a simulated server, which would turn guesses into facts.
var ErrSimulated = errors.New("the server is simulated: only Microsoft's can say how SQL Server behaves")

// ReadingsOf translates the answers of a real server into settings of the simulator. A setting on which two claims
// disagree is left out, and listed as disputed.
func ReadingsOf(topics []Topic, r *Result) (*readings.File, error) {
	if r.Simulated {
		return nil, ErrSimulated
	}

	out := &readings.File{
		Version:  r.releaseYear(),
		Build:    r.Version,
		Edition:  r.Edition,
		Image:    r.Image,
		Readings: map[string]string{},
		From:     map[string][]string{},
	}
	for _, topic := range topics {
		for _, c := range topic.Claims {
			answer := r.Answers[c.ID]
			for _, choice := range c.Readings {
				name, value, ok := strings.Cut(choice.Setting, "=")
				if !ok || answer.Verdict != Reading || answer.Reading != choice.Reading {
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

// These paths are relative to the root of the repository.
const (
	resultsDir  = "tests/contract/results"
	readingsDir = "tests/mssqlsim/readings"
	claimsPage  = "bin/contract/claims.md"
)

// Publish saves a result and rewrites the page of claims. The answers of a real server also become the simulator's
// defaults.
func Publish(root string, topics []Topic, r *Result) error {
	results := filepath.Join(root, resultsDir)
	if err := r.Save(results); err != nil {
		return err
	}

	all, err := LoadResults(results)
	if err != nil {
		return err
	}

	if err := writeFile(filepath.Join(root, claimsPage), []byte(Document(topics, all))); err != nil {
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
