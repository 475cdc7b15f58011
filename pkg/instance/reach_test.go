//go:build linux

package instance

import (
	"context"
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/ha/endpointprobe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestReach_TheStatusNamesANewPrimaryThatThisPodCannotReach(t *testing.T) {
	t.Parallel()
	var cut atomic.Bool
	var tries atomic.Int32
	withPreparedManager(t, func(b *managerFixture) {
		b.sql.role = ag.RoleResolving
		b.api.change(func(a *ag.Authority) { a.Holder = ag.Run{Replica: "ag1-1", PodUID: "pod-1", Nonce: "nonce-1"} })
		b.connect = func(ctx context.Context, address string) error {
			tries.Add(1)

			primary := "ag1-1.ag1." + b.m.Config.Namespace + ".svc:5022"
			other := "ag1-2.ag1." + b.m.Config.Namespace + ".svc:5022"
			if address != primary && address != other {
				t.Errorf("tried %s, want %s or %s", address, primary, other)
			}

			if cut.Load() && address == primary {
				<-ctx.Done()
			}

			return ctx.Err()
		}
	}, func(t *testing.T, b *managerFixture) {
		ctx, cancel := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() { b.m.prober.Loop(ctx) })
		defer wg.Wait()
		defer cancel()

		for _, step := range []struct {
			name   string
			change func()
			want   string
			tried  bool
		}{
			{name: "offline", change: func() { cut.Store(true) }, want: "ag1-1", tried: true},
			{
				name:   "after a failover",
				change: func() { b.api.change(func(a *ag.Authority) { a.StaleReplicas = []string{"ag1-2"} }) },
				want:   "ag1-1",
				tried:  true,
			},
			{name: "the network is back", change: func() { cut.Store(false) }, want: "", tried: true},
			{name: "cut again", change: func() { cut.Store(true) }, want: "ag1-1", tried: true},
			{
				name:   "it follows",
				change: func() { b.sql.with(func(s *fixtureServer) { s.role = ag.RoleSecondary }) },
				want:   "",
				tried:  false,
			},
		} {
			step.change()
			b.run(5 * time.Second)
			tries.Store(0)
			b.run(5 * time.Second)

			if got := b.m.buildStatus().CutOffFrom; got != step.want || tries.Load() > 0 != step.tried {
				t.Errorf("%s: cut off from %q after %d attempts, want %q, tried %t",
					step.name, got, tries.Load(), step.want, step.tried)
			}

			if got := b.m.buildStatus().ReachablePeers; slices.Equal(got, []string{"ag1-2"}) != step.tried {
				t.Errorf("%s: reaches %v", step.name, got)
			}
		}
	})
}

func TestReach_SendsNothingAndCloses(t *testing.T) {
	t.Parallel()

	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	defer func() { _ = l.Close() }()

	if err := endpointprobe.ConnectTCP(t.Context(), l.Addr().String()); err != nil {
		t.Fatal(err)
	}

	c, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}

	defer func() { _ = c.Close() }()

	_ = c.SetDeadline(time.Now().Add(time.Minute))
	if got, err := io.ReadAll(c); err != nil || len(got) > 0 {
		t.Errorf("the endpoint read %q, %v", got, err)
	}

	if endpointprobe.ConnectTCP(t.Context(), "127.0.0.1:0") == nil {
		t.Error("a port without a listener was reached")
	}
}
