// Package long tells tests how much time they have. There are three levels: `make test`, `make test-slow`, and
// `make test-long`. Each level runs all that the levels below it run.
package long

import (
	"os"
	"testing"
)

// Run reports whether this is a long run.
func Run() bool { return os.Getenv("KUBECTL_MSSQL_LONG") == "1" }

// Slow reports whether this run includes the slow tests.
func Slow() bool { return os.Getenv("KUBECTL_MSSQL_LEVEL") == "slow" || Run() }

// Only skips the test unless this is a long run.
func Only(t testing.TB, why string) {
	t.Helper()

	if !Run() {
		t.Skipf("%s: make test-long runs it, or KUBECTL_MSSQL_LONG=1", why)
	}
}

// OnlySlow skips the test in `make test`. The name of the top-level test must begin with TestSlow_, by which
// `make test-slow` selects it.
func OnlySlow(t testing.TB, why string) {
	t.Helper()

	if !Slow() {
		t.Skipf("%s: make test-slow runs it, or KUBECTL_MSSQL_LEVEL=slow", why)
	}
}

// Pick gives the second value in a long run, and the first otherwise.
func Pick[T any](usual, long T) T {
	if Run() {
		return long
	}

	return usual
}
