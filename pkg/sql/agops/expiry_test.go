package agops

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A statement expires by the clock of its server, counted from the reading on which it was decided:
// a laptop that slept in between sends nothing.
func TestAStatementExpiresWithItsReading(t *testing.T) {
	t.Parallel()

	read := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	const q = 2 * time.Second
	for name, c := range map[string]struct {
		at, server time.Time
		left       time.Duration // what it has at most from now; 0: it is not sent
	}{
		"at once": {at: read, server: read.Add(time.Second), left: q},
		"the last seconds": {
			at:     read,
			server: read.Add(decisionLifetime + time.Second),
			left:   time.Second,
		},
		"an hour later":                 {at: read, server: read.Add(time.Hour), left: 0},
		"at the very end":               {at: read, server: read.Add(decisionLifetime + q), left: 0},
		"the reading did not say when":  {at: time.Time{}, server: read.Add(time.Hour), left: q},
		"the server's clock went back":  {at: read, server: read.Add(-time.Hour), left: q},
		"it is not sent after its time": {at: read, server: read.Add(decisionLifetime + q + time.Nanosecond), left: 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pass := Pass{Snapshot: ag.Snapshot{Replicas: []ag.Replica{{Name: "ag1-0", Local: ag.Local{At: c.at}}}}}
			pass.Policy.Timing.StatementTimeout = q

			until, err := statementExpiry(pass, "ag1-0", c.server, q)
			if (err != nil) != (c.left == 0) || (err == nil && until.Sub(c.server) != c.left) {
				t.Errorf("%s from now, %v; want %s", until.Sub(c.server), err, c.left)
			}
		})
	}
}
