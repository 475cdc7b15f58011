package archive_test

import (
	"errors"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

func logOfEpoch(epoch int64, id, name string, last uint32) chain.Set {
	log := set(id, name, name, 2, 10, last)
	log.Epoch = epoch

	return log
}

// demo-1 was the primary in epoch 2, and has backed up two logs to block 20. The resource was then created twice, and
// its new primary begins at block 30.
func TestConfirmClaim(t *testing.T) {
	t.Parallel()

	epochOf := func(recreated, leaseEpoch int64) int64 {
		return backup.Policy{Recreated: recreated}.ArchiveEpoch(leaseEpoch)
	}

	for name, c := range map[string]struct {
		terms           []chain.Term
		stored, spooled []chain.Set
		isConfirmed     bool
	}{
		"it is the last term":        {isConfirmed: true},
		"a backup ends at the start": {stored: []chain.Set{logOfEpoch(2, "l3", "b", 30)}, isConfirmed: true},
		"an earlier term had more":   {stored: []chain.Set{logOfEpoch(1, "l3", "b", 40)}, isConfirmed: true},
		"a successor has uploaded first": {
			terms:       []chain.Term{{Epoch: epochOf(2, 5), Since: hour(6), Replica: "demo-0"}},
			isConfirmed: true,
		},
		"one database lacks stored log":   {stored: []chain.Set{logOfEpoch(2, "l3", "b", 40)}},
		"one database lacks spooled log":  {spooled: []chain.Set{logOfEpoch(2, "l3", "b", 40)}},
		"a later term":                    {terms: []chain.Term{{Epoch: 3, Since: hour(1), Replica: "demo-1"}}},
		"a later term without a document": {stored: []chain.Set{logOfEpoch(3, "l3", "b", 20)}},
		"two primaries in the epoch":      {terms: []chain.Term{{Epoch: 2, Since: hour(1), Replica: "demo-0"}}},
		"a later resource repeats the epoch": {
			terms: []chain.Term{{Epoch: epochOf(1, 2), Since: hour(3), Replica: "demo-1"}},
		},
	} {
		f := empty(t)
		for _, term := range append(c.terms, chain.Term{Epoch: 2, Since: hour(1), Replica: "demo-1"}) {
			check(f.PutTerm(t.Context(), term))
		}

		for _, log := range append(c.stored, logOfEpoch(2, "l1", "a", 20), logOfEpoch(2, "l2", "b", 20)) {
			f.put(log)
		}

		epoch, err := f.ConfirmClaim(t.Context(), claimingTerm(epochOf(2, 4)), c.spooled)
		expect(t, name, epoch == 2, c.isConfirmed)
		expect(t, name, errors.Is(err, archive.ErrUnconfirmed), !c.isConfirmed)
	}
}

func TestConfirmClaim_TellsAFailingStoreFromAnEmptyArchive(t *testing.T) {
	t.Parallel()

	f := empty(t)
	_, err := f.ConfirmClaim(t.Context(), claimingTerm(4), nil)
	expect(t, "an empty archive refuses", errors.Is(err, archive.ErrUnconfirmed), true)

	f.store.SetFaults(storetest.Faults{Down: true})
	_, err = f.ConfirmClaim(t.Context(), claimingTerm(4), nil)
	expect(t, "a failing store gives no answer", err != nil && !errors.Is(err, archive.ErrUnconfirmed), true)
}

func claimingTerm(epoch int64) chain.Term {
	return chain.Term{
		Epoch: epoch,
		Since: hour(5),
		Claim: &chain.Claim{LeaseEpoch: 2, Replica: "demo-1", At: hour(1)},
		Databases: []chain.TermDatabase{
			{Database: "a", Family: "a", StartLSN: chain.NewLSN(1, 30, 1)},
			{Database: "b", Family: "b", StartLSN: chain.NewLSN(1, 30, 1)},
		},
	}
}
