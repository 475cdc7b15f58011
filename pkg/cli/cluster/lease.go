package cluster

import (
	"context"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// leaderMargin is added to the lock's own duration: another controller takes over within it.
const leaderMargin = 5 * time.Second

// defaultLeaderDuration is for a lock that names no duration.
const defaultLeaderDuration = 15 * time.Second

// ServerClock is that of the API server, from its latest response; ok is false before the first one.
type ServerClock interface {
	ServerTime() (now time.Time, ok bool)
}

// LastWritten is when the API server took the object's newest change in, by its own clock and
// in whole seconds; not ok where that is not recorded.
func LastWritten(fields []metav1.ManagedFieldsEntry) (at time.Time, ok bool) {
	for _, f := range fields {
		if f.Time != nil && f.Time.After(at) {
			at = f.Time.Time
		}
	}
	return at, !at.IsZero()
}

// LeaseAge is for how long the Lease was not written, to a second; not known when either moment
// is not. It is never negative.
func LeaseAge(l *coordinationv1.Lease, clock ServerClock) (age time.Duration, known bool) {
	written, ok := LastWritten(l.ManagedFields)
	if !ok {
		return 0, false
	}
	now, ok := clock.ServerTime()
	if !ok {
		return 0, false
	}
	return max(0, now.Sub(written)), true
}

// LeaderLease is the leader Lease, which the active controller renews every second.
type LeaderLease struct {
	// LeaseAge of the latest renewal; without Known it has no meaning.
	Age   time.Duration
	Known bool
	// Limit after which another controller takes over.
	Limit time.Duration
}

// Silent reports that no controller is active: the Lease has expired.
func (l LeaderLease) Silent() bool { return l.Known && l.Age > l.Limit }

// ReadLeaderLease reads the leader Lease in the operator's namespace. After an error Known is false.
func ReadLeaderLease(ctx context.Context, c client.Reader, namespace string, clock ServerClock) (LeaderLease, error) {
	var l coordinationv1.Lease
	if err := c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: manifests.Name}, &l); err != nil {
		return LeaderLease{}, fmt.Errorf("read the leader Lease of the operator: %w", err)
	}
	out := LeaderLease{Limit: defaultLeaderDuration + leaderMargin}
	if s := l.Spec.LeaseDurationSeconds; s != nil && *s > 0 {
		out.Limit = time.Duration(*s)*time.Second + leaderMargin
	}
	out.Age, out.Known = LeaseAge(&l, clock)
	return out, nil
}
