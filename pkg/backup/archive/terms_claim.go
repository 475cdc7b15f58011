package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// ErrUnconfirmed means that the archive does not show what a new primary claims about the origin of its log.
var ErrUnconfirmed = errors.New("the archive does not confirm the previous term")

// claimClockTolerance is by how much the clocks of two replicas may differ in the check of a claim.
const claimClockTolerance = time.Minute

// ConfirmClaim returns the epoch of the term that term.Claim names, if a restore may continue that term's backups with
// the new term's. The error wraps [ErrUnconfirmed] if it may not. spooled are backups that wait for their upload.
//
// A claim comes from a volume, and so says nothing about what happened after a snapshot of that volume. The claimed
// term must therefore be the archive's last one before the new term, and must have backed up no log that the new
// primary lacked.
func (a *Archive) ConfirmClaim(ctx context.Context, term chain.Term, spooled []chain.Set) (int64, error) {
	previous, err := a.newReader().findClaimedTerm(ctx, term)
	if err != nil {
		return 0, err
	}

	// One database that lacks log shows an old volume, and so speaks against all of them.
	err = forEachInParallel(ctx, term.Databases, func(ctx context.Context, _ int, start chain.TermDatabase) error {
		return a.newReader().checkHasBackedUpLog(ctx, start, previous, term.Epoch, spooled)
	})
	if err != nil {
		return 0, err
	}

	return previous.epoch, nil
}

// findClaimedTerm returns the archive's last term before a new one, if all its documents match the new term's claim.
func (r *reader) findClaimedTerm(ctx context.Context, term chain.Term) (termName, error) {
	names, err := r.listTermNames(ctx)
	if err != nil {
		return termName{}, err
	}

	names = slices.DeleteFunc(slices.Clone(names), func(name termName) bool { return name.epoch >= term.Epoch })
	if len(names) == 0 {
		return termName{}, fmt.Errorf("%w: it has no earlier term", ErrUnconfirmed)
	}

	lastEpoch := names[len(names)-1].epoch
	documents := slices.DeleteFunc(names, func(name termName) bool { return name.epoch != lastEpoch })

	for _, name := range documents {
		stored, err := r.readTerm(ctx, name)
		if err != nil {
			return termName{}, err
		}

		claim := term.Claim
		isNamed := backup.LeaseEpoch(stored.Epoch) == claim.LeaseEpoch && stored.Replica == claim.Replica
		// A group that was created again on older volumes repeats the epochs of the Lease, which only the times reveal.
		beganLater := stored.Since.After(claim.At.Add(claimClockTolerance))

		if !isNamed || beganLater {
			return termName{}, fmt.Errorf("%w: its last term is %s, and the log is from epoch %d of %s",
				ErrUnconfirmed, name.key, claim.LeaseEpoch, claim.Replica)
		}
	}

	return documents[0], nil
}

// checkHasBackedUpLog checks that a database began a new term with all the log that was backed up since the previous
// term began. A database without a start passes, because no restore leads into its new term.
func (r *reader) checkHasBackedUpLog(
	ctx context.Context,
	start chain.TermDatabase,
	previous termName,
	newEpoch int64,
	spooled []chain.Set,
) error {
	if start.StartLSN.IsZero() {
		return nil
	}

	database := Database{Name: start.Database, Family: start.Family}
	lacksLog := fmt.Errorf("%w: a backup of %s has log that this primary lacks", ErrUnconfirmed, start.Database)

	isLacked := func(epoch int64, lastLSN chain.LSN) bool {
		isOfTermBetween := previous.epoch < epoch && epoch < newEpoch
		return isOfTermBetween || (epoch == previous.epoch && start.StartLSN.Block().Less(lastLSN.Block()))
	}

	for _, set := range spooled {
		if set.Kind == chain.Log && DatabaseOf(set).Folder() == database.Folder() && isLacked(set.Epoch, set.LastLSN) {
			return lacksLog
		}
	}

	for set, err := range r.listSets(ctx, database.Folder(), chain.Log, listingStartAt(previous.since)) {
		if err != nil {
			return err
		}

		if isLacked(set.epoch, set.lastLSN) {
			return lacksLog
		}
	}

	return nil
}
