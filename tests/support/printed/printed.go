// Package printed runs commands as the documentation, the samples and the hints print them: in a shell, with the real
// programs, against a real API server on loopback.
package printed

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// Root is the top of the checkout.
func Root(t testing.TB) string {
	t.Helper()

	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}

	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}

	t.Fatal("the test does not run inside the checkout")

	return ""
}

// Read is the text of a file, by its path from the top of the checkout.
func Read(t testing.TB, file string) string {
	t.Helper()

	text, err := os.ReadFile(filepath.Join(Root(t), file))
	if err != nil {
		t.Fatal(err)
	}

	return string(text)
}

// Commands are those of a text whose beginning matches a regular expression: whole lines, and code within a sentence.
// A backslash at the end of a line continues it, and a comment there stays.
func Commands(text, begin string) []string {
	var out []string
	for _, m := range regexp.MustCompile(
		"(?m)^ *((?:"+begin+").*)$|`((?:"+begin+")[^`\n]*)`",
	).FindAllStringSubmatch(strings.ReplaceAll(text, "\\\n", ""), -1) {
		out = append(out, m[1]+m[2])
	}

	return out
}

// Command is the one command of a file whose beginning matches a regular expression.
func Command(t testing.TB, file, begin string) string {
	t.Helper()

	found := Commands(Read(t, file), begin)
	if len(found) != 1 {
		t.Fatalf("expected 1 command in %s that begins with %s, got %q", file, begin, found)
	}

	return found[0]
}

// Shell is a user's terminal. Of the test's environment it has only PATH: no kubeconfig, proxy or credentials.
type Shell struct {
	// Dir is the working directory and the home directory.
	Dir string
	// Path are directories that are searched before the test's PATH.
	Path []string
	Env  []string
}

// NewShell opens one in an empty directory. Its kubectl is the one beside the API server of the tests, if there is one.
func NewShell(t testing.TB, kubeconfig string) *Shell {
	t.Helper()

	s := &Shell{Dir: t.TempDir(), Env: []string{"KUBECONFIG=" + kubeconfig}}
	if assets := os.Getenv("KUBEBUILDER_ASSETS"); assets != "" {
		s.Path = []string{assets}
	}

	return s
}

// Link makes a file or a directory appear in the working directory.
func (s *Shell) Link(t testing.TB, target, name string) {
	t.Helper()

	if err := os.Symlink(target, filepath.Join(s.Dir, name)); err != nil {
		t.Fatal(err)
	}
}

// Try runs a command line, and returns all that it prints.
func (s *Shell) Try(t testing.TB, line string) (string, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	c := exec.CommandContext(ctx, "bash", "-o", "pipefail", "-c", line)
	path := append(append([]string{}, s.Path...), os.Getenv("PATH"))
	c.Dir = s.Dir
	c.WaitDelay = 5 * time.Second
	c.Env = append([]string{"HOME=" + s.Dir, "PATH=" + strings.Join(path, string(os.PathListSeparator))}, s.Env...)
	begin := time.Now()
	out, err := c.CombinedOutput()
	t.Logf("%s (%s)", line, time.Since(begin).Round(10*time.Millisecond))

	return string(out), err
}

// Run is Try for a command line that must succeed.
func (s *Shell) Run(t testing.TB, line string) string {
	t.Helper()

	out, err := s.Try(t, line)
	if err != nil {
		t.Fatalf("%s: %v\n%s", line, err, out)
	}

	return out
}

// YAML are the fenced blocks of YAML in a file that begin with a text.
func YAML(t testing.TB, file, begin string) []string {
	t.Helper()

	var out []string
	for _, m := range regexp.MustCompile(
		"(?ms)^```yaml\n("+regexp.QuoteMeta(begin)+".*?)^```$",
	).FindAllStringSubmatch(Read(t, file), -1) {
		out = append(out, m[1])
	}

	if len(out) == 0 {
		t.Fatalf("%s has no block of YAML that begins with %q", file, begin)
	}

	return out
}

// Section are the commands in the first shell block below a heading of a file.
func Section(t testing.TB, file, heading string) []string {
	t.Helper()

	m := regexp.MustCompile("(?ms)^#+ " + regexp.QuoteMeta(heading) +
		"\n.*?^```sh\n(.*?)\n```$").FindStringSubmatch(Read(t, file))
	if m == nil {
		t.Fatalf("%s has no commands below the heading %q", file, heading)
	}

	return strings.Split(strings.ReplaceAll(m[1], "\\\n", ""), "\n")
}
