package controller

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// lockWrites passes the writes of the leader Lease through a function, which can delay or fail them.
type lockWrites struct {
	http.RoundTripper
	before func(context.Context) error
}

func (l lockWrites) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method != http.MethodGet &&
		strings.Contains(r.URL.Path, "/leases") &&
		strings.HasSuffix(r.UserAgent(), "leader-election") {
		if err := l.before(r.Context()); err != nil {
			return nil, err
		}
	}

	return l.RoundTripper.RoundTrip(r)
}

func (a apiServer) startLeader(t *testing.T, ns string, engine *fakeEngine, before func(context.Context) error) {
	t.Helper()
	cfg := rest.CopyConfig(a.cfg)
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper { return lockWrites{RoundTripper: next, before: before} })
	startController(t, cfg, Options{
		Namespaces:      []string{ns},
		LeaderElect:     true,
		LeaderNamespace: a.namespace(t),
	}, engine)
}

func TestLeader_IsElectedThroughASlowAPIServer(t *testing.T) {
	t.Parallel()
	long.Only(t, "the leader election goes by the real clock")
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.startLeader(t, ns, &fakeEngine{}, func(ctx context.Context) error {
		select {
		case <-ctx.Done():
		case <-time.After(3 * time.Second):
		}

		return ctx.Err()
	})
	a.createGroup(t, ns, "shop", goodPassword)
	a.runAll(t, ns, a.node(t, "boot-1", true))
}

func TestLeader_WithoutRenewalsOnlyTheEngineGoesOn(t *testing.T) {
	t.Parallel()
	long.Only(t, "the leader election goes by the real clock")
	a := needAPIServer(t)
	ns := a.namespace(t)
	engine := &fakeEngine{}
	var failingSince atomic.Pointer[time.Time]
	var expired atomic.Bool
	a.startLeader(t, ns, engine, func(context.Context) error {
		since := failingSince.Load()
		if since == nil {
			return nil
		}

		expired.Store(time.Since(*since) > 7*time.Second)

		return errors.New("etcdserver: request timed out")
	})
	a.createGroup(t, ns, "shop", goodPassword)
	a.runAll(t, ns, a.node(t, "boot-1", true))
	now := time.Now()
	failingSince.Store(&now)
	eventually(t, "attempts to renew an expired Lease", func(context.Context) (bool, string) {
		return expired.Load(), "none"
	})

	for _, text := range []string{
		"kind: SQLServerAvailabilityGroup\nmetadata: {name: other}\nspec: {acceptEula: \"Y\", replicas: [{}]}",
		"kind: SQLServerInstance\nmetadata: {name: one}\nspec: {acceptEula: \"Y\"}",
	} {
		if err := a.cli.Create(t.Context(), object(t, text, ns)); err != nil {
			t.Fatal(err)
		}
	}

	from := engine.count(ns, "shop")
	eventually(t, "more steps", func(context.Context) (bool, string) {
		return engine.count(ns, "shop") >= from+20, "too few"
	})

	if n := len(a.pods(t, ns)); n != 3 {
		t.Errorf("%d pods: some were created without the leader Lease", n)
	}

	failingSince.Store(nil)
	eventually(t, "the pods of the new servers", func(context.Context) (bool, string) {
		n := len(a.pods(t, ns))
		return n == 5, fmt.Sprintf("%d pods", n)
	})
}
