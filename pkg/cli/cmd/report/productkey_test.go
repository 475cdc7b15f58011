package report

import "testing"

// The error log of SQL Server does not pass through the instance manager's filter.
func TestRedactor_RemovesAProductKeyThatItDoesNotKnow(t *testing.T) {
	t.Parallel()

	if got := string(new(Redactor).RedactText(
		[]byte("rejected AAAAA-22222-BBBBB-33333-CCCCC."),
	)); got != "rejected [redacted]." {
		t.Errorf("got %q", got)
	}
}
