// Package long tells tests how much time they have. There are three levels: `make test`, CI, and the long run of
// `make test-all`. Each level runs all that the levels below it run.
package long

import (
	"os"
	"testing"
)

// Run reports whether this is a long run.
func Run() bool { return os.Getenv("KUBECTL_MSSQL_LONG") == "1" }

// CI reports whether this run has at least the time that CI has.
func CI() bool { return os.Getenv("KUBECTL_MSSQL_LEVEL") == "ci" || Run() }

// Only skips the test unless this is a long run.
func Only(t testing.TB, why string) {
	t.Helper()

	if !Run() {
		t.Skipf("%s: make test-long runs it, or KUBECTL_MSSQL_LONG=1", why)
	}
}

// OnlyCI skips the test in `make test`. The name of the top-level test must begin with TestCI_, by which CI selects it.
func OnlyCI(t testing.TB, why string) {
	t.Helper()

	if !CI() {
		t.Skipf("%s: .ci/run runs it, or KUBECTL_MSSQL_LEVEL=ci", why)
	}
}

// Pick gives the second value in a long run, and the first otherwise.
func Pick[T any](usual, long T) T {
	if Run() {
		return long
	}

	return usual
}
