package e2e

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/cluster"
)

// promotionFaults are promotions that outlast the deadline of their operation.
func promotionFaults() []faultCase {
	return []faultCase{
		{
			name:     "a promotion takes 110 s",
			topology: three,
			apart:    true,
			fault: func(t *testing.T, s *scene) func(*v1alpha1.SQLServerAvailabilityGroup) bool {
				first, began := s.beginSlowPromotion(t, 110*time.Second)
				s.waitAuthority(t, "end of the operation", 2*time.Minute, func(a ag.Authority) bool {
					return a.Operation == nil
				})

				if a, took := s.authority(t), time.Since(began); a.Epoch != first.Epoch ||
					a.LastPrimary != first.Holder.Replica ||
					took < 100*time.Second {
					t.Fatalf("%s is primary in epoch %d after %s, want %s in epoch %d after 110 s",
						a.LastPrimary, a.Epoch, took, first.Holder.Replica, first.Epoch)
				}

				return s.moved
			},
		},
		{
			name:     "a promotion hangs for good",
			topology: three,
			apart:    true,
			fault: func(t *testing.T, s *scene) func(*v1alpha1.SQLServerAvailabilityGroup) bool {
				first, began := s.beginSlowPromotion(t, 24*time.Hour)
				s.waitAuthority(t, "next grant", 6*time.Minute, func(a ag.Authority) bool {
					return a.Epoch > first.Epoch
				})

				if took := time.Since(began); took < 290*time.Second {
					t.Errorf("it was given up after %s, want five minutes", took)
				}

				return func(*v1alpha1.SQLServerAvailabilityGroup) bool { return s.authority(t).Operation == nil }
			},
		},
	}
}

// beginSlowPromotion returns the record of a promotion that takes so long, and its start. Later ones are fast. The
// primary's node is off until then, because a restarted server has lost the fault and could win the election.
func (s *scene) beginSlowPromotion(t *testing.T, delay time.Duration) (ag.Authority, time.Time) {
	t.Helper()
	slow := func(d time.Duration) {
		for _, replica := range s.secondaries {
			s.e.query(t, s.group, "master",
				fmt.Sprintf("EXEC mssqlsim.fault @kind = N'slowpromotion', @delay = N'%s'", d), "--replica", replica)
		}
	}
	slow(delay)
	s.breakNode(t, s.node[s.primary], cluster.Faults.Kill, cluster.Faults.Start)
	s.waitAuthority(t, "promotion", 2*time.Minute, func(a ag.Authority) bool {
		return a.Operation != nil && a.Operation.Phase == ag.PhasePromoting
	})
	first := s.authority(t)
	began := time.Now()
	s.e.waitGroup(t, s.group, "waiting for the promotion",
		time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return g.Status.Memory != nil &&
				slices.ContainsFunc(g.Status.Memory.Blocks, func(b v1alpha1.BlockStatus) bool {
					return b.Reason == ag.ReasonPromotionPending
				})
		})
	slow(0)
	s.mend(t, s.node[s.primary])

	return first, began
}
