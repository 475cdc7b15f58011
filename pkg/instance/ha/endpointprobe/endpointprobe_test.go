//go:build linux

package endpointprobe

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestProber_IsIdleUntilAReadingShowsNoPrimary(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := &Prober{Server: &local.Server{}}
		p.View.Read = local.NewWake()
		time.AfterFunc(time.Second, func() { p.View.RecordReading(local.State{Role: ag.RoleSecondary}) })
		time.AfterFunc(time.Minute, func() { p.View.RecordReading(local.State{Role: ag.RoleResolving}) })
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()

		for _, want := range []time.Duration{time.Minute, probeInterval} {
			if began := time.Now(); !p.waitForNextRound(ctx, true) || time.Since(began) != want {
				t.Errorf("a round began after %s, want %s", time.Since(began), want)
			}
		}
	})
}
