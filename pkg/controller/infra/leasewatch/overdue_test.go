package leasewatch

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// liveLease answers every read with the result of a function.
type liveLease struct {
	client.Reader
	get func() (*coordinationv1.Lease, error)
}

func (l liveLease) Get(_ context.Context, _ client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	lease, err := l.get()
	if err == nil {
		*into.(*coordinationv1.Lease) = *lease
	}

	return err
}

func TestWakeOverdue_WakesOnlyWhenAReadShowsMoreThanRenewals(t *testing.T) {
	t.Parallel()

	const overdue = 3 * time.Second
	for name, c := range map[string]struct {
		resting bool
		get     func(t *testing.T, watched time.Time) (*coordinationv1.Lease, error)
		reads   int
		wakes   []time.Duration
	}{
		"the holder has stopped": {
			resting: true,
			get: func(t *testing.T, watched time.Time) (*coordinationv1.Lease, error) {
				return groupLease(t, "shop", "u", watched), nil
			},
			reads: 1,
			wakes: []time.Duration{overdue},
		},
		"only the watch has stopped": {
			resting: true,
			get: func(t *testing.T, _ time.Time) (*coordinationv1.Lease, error) {
				return groupLease(t, "shop", "u", time.Now()), nil
			},
			reads: 3,
			wakes: nil,
		},
		"the watch has missed another record": {
			resting: true,
			get: func(t *testing.T, _ time.Time) (*coordinationv1.Lease, error) {
				return groupLease(t, "shop", "other", time.Now()), nil
			},
			reads: 1,
			wakes: []time.Duration{overdue},
		},
		"the watch has missed a deletion": {
			resting: true,
			get: func(*testing.T, time.Time) (*coordinationv1.Lease, error) {
				return nil, apierrors.NewNotFound(coordinationv1.Resource("leases"), "shop-primary")
			},
			reads: 1,
			wakes: []time.Duration{overdue},
		},
		"the API server is down": {
			resting: true,
			get:     func(*testing.T, time.Time) (*coordinationv1.Lease, error) { return nil, errors.New("down") },
			reads:   4,
			wakes:   nil,
		},
		"the group gets passes": {resting: false, get: nil, reads: 0, wakes: nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				var wakes []time.Duration
				began := time.Now()
				reads := 0
				w := New(nil, &fakeWitness{}, clock.RealClock{}, nil, Alarm{
					GroupsWithoutPasses: func() map[ag.Key]time.Duration {
						if !c.resting || len(wakes) > 0 {
							return nil
						}

						return map[ag.Key]time.Duration{{Namespace: "ns", Name: "shop"}: overdue}
					},
					Live: liveLease{get: func() (*coordinationv1.Lease, error) {
						reads++
						return c.get(t, began)
					}},
					Wake: func(_ ag.Key, since time.Duration) {
						wakes = append(wakes, time.Since(began))
						if since != time.Since(began) {
							t.Errorf("after %s, the Lease is said to be unchanged for %s", time.Since(began), since)
						}
					},
				})
				w.recordLease(groupLease(t, "shop", "u", began))
				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
				defer cancel()
				w.wakeOverdue(ctx)

				if reads != c.reads || !slices.Equal(wakes, c.wakes) {
					t.Errorf("%d reads and wakes after %v, want %d and %v", reads, wakes, c.reads, c.wakes)
				}
			})
		})
	}
}
