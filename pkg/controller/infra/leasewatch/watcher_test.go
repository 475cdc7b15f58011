package leasewatch

import (
	"context"
	"sync"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

type fakeWitness struct {
	mu        sync.Mutex
	sighted   []string
	looked    []ag.Key
	forgotten []string
}

func (f *fakeWitness) NoteLeaseEvent(a ag.Authority) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sighted = append(f.sighted, a.AGUID+" "+a.RenewalStamp)
}

func (f *fakeWitness) ReadRecord(_ context.Context, key ag.Key) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.looked = append(f.looked, key)

	return nil
}

func (f *fakeWitness) Forget(uid string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.forgotten = append(f.forgotten, uid)
}

func (f *fakeWitness) looks() int {
	f.mu.Lock()
	defer f.mu.Unlock()

	return len(f.looked)
}

func groupLease(t *testing.T, group, uid string, renewed time.Time) *coordinationv1.Lease {
	t.Helper()

	l := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{
		Namespace: "ns",
		Name:      v1alpha1.LeaseName(group),
		Labels:    map[string]string{v1alpha1.LabelInstance: group},
	}}
	a := ag.Authority{AGUID: uid, Epoch: 1, Holder: ag.Run{Replica: group + "-0", PodUID: "p", Nonce: "n"}}
	if err := kubestore.Encode(l, a, 15*time.Second); err != nil {
		t.Fatal(err)
	}

	if err := kubestore.Renew(l, a.Holder, renewed); err != nil {
		t.Fatal(err)
	}

	return l
}

func TestOnlyLeasesThatAreNotRenewedAreReadByAControllerThatWaits(t *testing.T) {
	t.Parallel()
	clk := clocktesting.NewFakeClock(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC))
	f := &fakeWitness{}
	elected := make(chan struct{})
	w := New(nil, f, clk, elected, Alarm{})
	w.recordLease(groupLease(t, "quiet", "u1", clk.Now()))
	w.recordLease(groupLease(t, "busy", "u2", clk.Now()))
	foreign := groupLease(t, "other", "u3", clk.Now())
	foreign.Name = "other-leader"
	w.recordLease(foreign)

	if len(f.sighted) != 2 {
		t.Fatalf("sighted %q, want the renewals of two groups", f.sighted)
	}

	done := make(chan struct{})
	go func() {
		defer close(done)
		w.readUntilElected(t.Context())
	}()

	waitFor := func(what string, ok func() bool) {
		t.Helper()
		deadline := time.After(time.Minute)
		tick := time.NewTicker(time.Millisecond)
		defer tick.Stop()

		for !ok() {
			select {
			case <-deadline:
				t.Fatalf("%s: not within a minute", what)
			case <-tick.C:
			}
		}
	}
	for range 4 {
		waitFor("a waiting ticker", clk.HasWaiters)
		w.recordLease(groupLease(t, "busy", "u2", clk.Now()))
		clk.Step(readInterval)
	}

	waitFor("three readings", func() bool { return f.looks() >= 3 })

	for _, k := range f.looked {
		if k.Name != "quiet" {
			t.Errorf("%s was read, whose Lease is renewed", k.Name)
		}
	}

	close(elected)
	<-done
	w.forgetLease(groupLease(t, "quiet", "u1", clk.Now()))

	if len(f.forgotten) != 1 || f.forgotten[0] != "u1" || len(w.unrenewedGroups()) > 1 {
		t.Errorf("after its Lease has gone: forgotten %q, silent %v", f.forgotten, w.unrenewedGroups())
	}
}
