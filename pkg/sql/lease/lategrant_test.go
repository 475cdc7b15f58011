package lease

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// promotedAgainAt is long after the authority of holder has ended.
const promotedAgainAt = 100 * time.Second

// formerHolder is a run that has read that another one holds the Lease in epoch 4.
func formerHolder() State {
	record := lease3()
	record.Holder = other()
	record.Epoch = 4

	state, _ := holder().ApplyRecord(record, 12*time.Second)

	return state
}

func sealedFor(epoch int64, state State) State {
	state, _ = state.TakeSeal(Seal{AGUID: uid, Epoch: epoch, Version: "v10"}, promotedAgainAt-time.Second)

	return state
}

func TestAnUnreadGrantIsAwaitedUntilTheWriteLeaseOfThePromotionEnds(t *testing.T) {
	const remaining = 14 * time.Second

	leaseEnds := promotedAgainAt + remaining
	offlineAt := leaseEnds - timing().StatementTimeout

	state := sealedFor(5, formerHolder()).RecordPromotionBeforeGrant(ag.RoleSecondary, remaining, promotedAgainAt)
	// What the server reports later adds no time.
	state = state.RecordRemainingWriteLease(time.Hour, promotedAgainAt+time.Second)

	if verdict := state.ShouldTakeOffline(primary(), offlineAt-1); verdict.OK {
		t.Errorf("taken offline early: %s", verdict.Why)
	}

	if verdict := state.ShouldKill(KillInput{Now: leaseEnds - 1, Server: primary()}); verdict.OK {
		t.Errorf("killed early: %s", verdict.Why)
	}

	if state.MayRenewWriteLease(primary(), promotedAgainAt).OK {
		t.Error("the write lease may be renewed without a proof")
	}

	if !state.ShouldTakeOffline(primary(), offlineAt).OK {
		t.Error("not taken offline before the write lease ends")
	}

	if !state.ShouldKill(KillInput{Now: leaseEnds, Server: primary()}).OK {
		t.Error("not killed when the write lease ends")
	}
}

func TestNoOtherPrimaryWithoutAuthorityGainsTime(t *testing.T) {
	const valid = 14 * time.Second

	sealed := sealedFor(5, formerHolder())
	jumped := sealed
	jumped.JumpUnchecked = true

	for name, c := range map[string]struct {
		state      State
		roleBefore ag.Role
		remaining  time.Duration
	}{
		"it has kept its role":        {state: sealed, roleBefore: ag.RolePrimary, remaining: valid},
		"its earlier role is unknown": {state: sealed, roleBefore: ag.RoleUnknown, remaining: valid},
		"its write lease has expired": {state: sealed, roleBefore: ag.RoleSecondary},
		"its write lease is too long": {state: sealed, roleBefore: ag.RoleSecondary, remaining: time.Hour},
		"the clock has jumped":        {state: jumped, roleBefore: ag.RoleSecondary, remaining: valid},
		"no grant is announced":       {state: formerHolder(), roleBefore: ag.RoleSecondary, remaining: valid},
		"the grant was for another": {
			state:      sealedFor(4, formerHolder()),
			roleBefore: ag.RoleSecondary,
			remaining:  valid,
		},
		"it is being replaced": {state: sealedFor(4, holder()), roleBefore: ag.RoleResolving, remaining: valid},
	} {
		state := c.state.RecordPromotionBeforeGrant(c.roleBefore, c.remaining, promotedAgainAt)
		if !state.ShouldTakeOffline(primary(), promotedAgainAt).OK {
			t.Errorf("%s: it stays PRIMARY", name)
		}
	}
}
