package arch

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// TestSecurity_EachCannotNamesATestThatExists reads docs/concepts/security.md and docs/internals/security.md. Each line
// with the word "cannot" ends in a comment with its tests: <!-- DIRECTORY TestName, DIRECTORY TestName -->.
func TestSecurity_EachCannotNamesATestThatExists(t *testing.T) {
	t.Parallel()

	if promises := checkPromises(t, "docs/concepts/security.md") +
		checkPromises(t, "docs/internals/security.md"); promises < 10 {
		t.Errorf("only %d promises were found", promises)
	}
}

// checkPromises returns how many promises the page has.
func checkPromises(t *testing.T, name string) int {
	t.Helper()

	page, err := os.ReadFile("../../../" + name)
	if err != nil {
		t.Fatal(err)
	}

	cannot := regexp.MustCompile(`(?i)\b(cannot|can't|can not|never)\b`)

	comment := regexp.MustCompile(`<!-- (.+) -->$`)
	promises := 0
	for i, line := range strings.Split(string(page), "\n") {
		words, tests := len(cannot.FindAllString(line, -1)), comment.FindStringSubmatch(line)
		switch {
		case words == 0 && tests == nil:
		case words != 1 || tests == nil:
			t.Errorf("%s:%d needs one promise, and its tests in a comment at the end: %s", name, i+1, line)
		default:
			promises++

			for _, test := range strings.Split(tests[1], ", ") {
				if missing := missingTest(t, test); missing != "" {
					t.Errorf("%s:%d: %s", name, i+1, missing)
				}
			}
		}
	}

	return promises
}
