//go:build linux

package imports

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/filekind"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

// unavailableOrigin fails until a time, and then has an empty file.
type unavailableOrigin struct {
	origin
	until time.Time
}

func (o unavailableOrigin) openFile(context.Context, foreign.File, string) (spooledFile, error) {
	if time.Now().Before(o.until) {
		return spooledFile{}, &store.Error{Reason: store.ReasonUnavailable, Message: "503"}
	}

	return spooledFile{kind: filekind.Empty}, nil
}

func TestLibrary_ReportsALongOutageWhileItReadsHeaders(t *testing.T) {
	t.Parallel()

	for outage, wantsStall := range map[time.Duration]bool{10 * time.Second: false, 2 * time.Minute: true} {
		synctest.Test(t, func(t *testing.T) {
			var last *backup.Stall
			var hasStalled bool

			l := library{
				disk:         spool.OnVolume(t.TempDir()),
				folder:       "headers",
				showActivity: func(string) {},
				now:          time.Now,
			}
			l.showStall = func(stall *backup.Stall) {
				last = stall
				hasStalled = hasStalled || stall != nil
			}

			source := unavailableOrigin{until: time.Now().Add(outage)}
			if err := l.readFileWithRetries(t.Context(), nil, source, &foreign.File{}, false); err != nil {
				t.Fatal(err)
			}

			if hasStalled != wantsStall {
				t.Errorf("an outage of %s was a stall: %t", outage, hasStalled)
			}

			if last != nil {
				t.Errorf("the stall outlasts an outage of %s", outage)
			}
		})
	}
}
