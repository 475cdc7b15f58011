package agops

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A primary whose write lease has lapsed refuses every change of the group, whatever the change is.
func TestRecord_ALapsedWriteLeaseUsesUpNoAttempt(t *testing.T) {
	t.Parallel()

	step := SetupStep{kind: stepChangeMode, replica: "g-1"}
	start := time.Unix(0, 0)
	for number, again := range map[int32]bool{msgLeaseExpired: true, ag.MsgNotPrimary: false} {
		m := ag.Memory{Initialized: true}
		for range maxAttempts {
			m.Setup = countAttempt(m.Setup, step, start)
			m = (&Setup{}).Record(m, step, SetupResult{}, &ag.Error{Kind: ag.ErrMsg, Number: number}, start)
		}

		if may, block := mayTry(m.Setup, step, start.Add(time.Minute), true); may != again {
			t.Errorf("Msg %d: tried again a minute later: %t (%s)", number, may, block.Message)
		}
	}
}
