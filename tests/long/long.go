// Package long tells tests whether they run under `make test-long`, which has the time for what is slow and seldom fails.
package long

import (
	"os"
	"testing"
)

// Run reports whether this is a long run.
func Run() bool { return os.Getenv("KUBECTL_MSSQL_LONG") == "1" }

// Only skips the test unless this is a long run.
func Only(t testing.TB, why string) {
	t.Helper()
	if !Run() {
		t.Skipf("%s: make test-long runs it, or KUBECTL_MSSQL_LONG=1", why)
	}
}

// Pick gives the second value in a long run, and the first otherwise.
func Pick[T any](usual, long T) T {
	if Run() {
		return long
	}
	return usual
}
