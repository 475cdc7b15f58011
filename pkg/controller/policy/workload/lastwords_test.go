package workload

import "testing"

// The error log goes to the standard output and the complaint to the standard error, so their order is not defined.
func TestCause_IsTheNumberedErrorInEitherOrder(t *testing.T) {
	t.Parallel()

	const (
		numbered  = "Error: 823, Severity: 24. Input/output error during a read of master.mdf"
		logLine   = "2027-01-04 13:44:52.33 Server      " + numbered + "\n"
		complaint = "sqlservr: ends with code 1\n"
	)

	for _, logTail := range []string{logLine + complaint, complaint + logLine} {
		lines, _ := readLastWords(logTail)
		if got := causeIn(lines); got != numbered {
			t.Errorf("%q: got %q", logTail, got)
		}
	}
}
