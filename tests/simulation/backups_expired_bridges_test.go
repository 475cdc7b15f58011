//go:build linux

package simulation

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

func TestWindowBeforeForkHole_EndsBeforeTheTimeThatIsKept(t *testing.T) {
	at := func(second int64) time.Time { return time.Unix(second, 0) }
	lsn := func(text string) chain.LSN {
		parsed, err := chain.ParseLSN(text)
		if err != nil {
			t.Fatal(err)
		}

		return parsed
	}

	holeFrom := at(60)
	full := chain.Set{Kind: chain.Full, End: at(10), Finish: at(10), LastFork: "old", LastLSN: lsn("37000000018000001")}
	repeating := chain.Set{
		Kind: chain.Log, End: at(150), FirstFork: "old", LastFork: "new", FirstLSN: lsn("37000000017900001"),
	}
	notRepeating := repeating
	notRepeating.FirstLSN = lsn("37000000024400001")

	for name, c := range map[string]struct {
		crossing chain.Set
		oldest   time.Time
		want     backup.Window
	}{
		"all has expired":    {repeating, at(200), backup.Window{From: at(10), Until: holeFrom}},
		"a part has expired": {repeating, at(30), backup.Window{From: at(10), Until: at(30).Add(-time.Millisecond)}},
		"none has expired":   {repeating, at(10), backup.Window{}},
		"no log is repeated": {notRepeating, at(200), backup.Window{}},
	} {
		got, ok := windowBeforeForkHole(holeFrom, c.oldest, []chain.Set{full, c.crossing})
		if ok == c.want.From.IsZero() || (ok && got != c.want) {
			t.Errorf("%s: got %v, %t, want %v", name, got, ok, c.want)
		}
	}
}
