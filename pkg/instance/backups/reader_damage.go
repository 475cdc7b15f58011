//go:build linux

package backups

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
)

// noteRetryPause follows a review of the damage notes that has failed, or could not write a note.
const noteRetryPause = time.Minute

// damageReview is the state of the recurring review of the archive's damage notes.
type damageReview struct {
	job backgroundJob
	// isRequested is true if the next review must not wait for its time.
	isRequested bool
	// foundAsSecondary is true until the damage that this server has found as a secondary is reported. That is only a
	// suspicion, also if the server has become the primary since.
	foundAsSecondary bool
	// isUnfinished is true if the last review has failed, or the primary has yet to check a suspected backup.
	isUnfinished bool
	// problems are the noted objects that the last review has found unusable.
	problems []*archive.Problem
	// hasNewsForKeeper is true if problems has changed since the kept backups were last checked.
	hasNewsForKeeper bool
}

// requestReviewOfFinding has the note of a new finding written soon.
func (r *archiveReader) requestReviewOfFinding() {
	review := &r.damageReview
	review.isRequested = true
	review.foundAsSecondary = review.foundAsSecondary || !r.ownsArchive()
}

// reviewDamageIfDue writes the notes of the damage that this server has found, checks the backups that secondaries
// suspect, and deletes obsolete notes. A secondary reviews at rest only while it knows of damage.
func (r *archiveReader) reviewDamageIfDue() {
	review := &r.damageReview

	isRecurring := r.ownsArchive() || len(review.problems) > 0 || review.isUnfinished
	isDue := review.isRequested || (isRecurring && r.isDue(&review.job))
	if review.job.isRunning || !isDue {
		return
	}

	hasSuspicions := review.foundAsSecondary
	arch, isOwner := r.store.archive, r.ownsArchive() && !hasSuspicions

	review.isRequested = false
	review.foundAsSecondary = false

	// A review can download a backup of any size.
	r.startBackgroundJob(&review.job, repairInterval, noTimeout, func(ctx context.Context) func() {
		result, err := arch.ReviewDamage(ctx, &r.findings, isOwner)
		r.LogOnce("backups: notes about damage", errors.Join(err, result.WriteErr))

		return func() {
			if err != nil || result.WriteErr != nil {
				review.job.dueAt = r.monotonicNow() + noteRetryPause
			}

			switch {
			case hasSuspicions && err != nil:
				review.foundAsSecondary = true
			case hasSuspicions && r.ownsArchive():
				review.isRequested = true // As the primary, it checks them itself.
			}

			review.isUnfinished = err != nil || result.AwaitsOwner
			if err == nil {
				r.recordNotedDamage(result.Problems)
			}
		}
	})
}

// recordNotedDamage has the backups of each database read again in which damage has appeared or ended.
func (r *archiveReader) recordNotedDamage(problems []*archive.Problem) {
	review := &r.damageReview

	for _, ended := range problemsNotIn(review.problems, problems) {
		r.forgetLostObject(ended.Key)
		r.recheckDatabaseOf(ended.Key)
		review.hasNewsForKeeper = true
	}

	for _, found := range problemsNotIn(problems, review.problems) {
		r.recordLostObject(found)
		r.recheckDatabaseOf(found.Key)
		review.hasNewsForKeeper = true
	}

	review.problems = problems
}

// problemsNotIn returns the problems whose objects have none among others.
func problemsNotIn(problems, others []*archive.Problem) []*archive.Problem {
	return slices.DeleteFunc(slices.Clone(problems), func(problem *archive.Problem) bool {
		return slices.ContainsFunc(others, func(other *archive.Problem) bool { return other.Key == problem.Key })
	})
}
