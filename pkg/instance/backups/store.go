//go:build linux

package backups

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// storeConnection opens the archive, and tracks whether the store works and what the credentials allow.
type storeConnection struct {
	*loopState

	outbox       *outbox
	openRequests *requestList
	terms        *termTracker

	// own is the server's own store, with its credentials and policy.
	own     spool.OwnStore
	archive *archive.Archive
	// archiveIsOpen is true while no request has failed since the archive was opened.
	archiveIsOpen bool
	failure       rules.Failure
	openJob       backgroundJob

	// foundOtherWriter is true if another cluster writes to the archive. That was found in the epoch conflictEpoch.
	foundOtherWriter bool
	conflictEpoch    int64

	// rightsJob checks what the credentials are allowed to do in the store.
	rightsJob backgroundJob
	// access is the result of the last check, and checkedGeneration identifies the credentials that it used.
	access            backup.Access
	checkedGeneration int
}

// refreshCredentials connects to the store with the current credentials. When they have changed, the archive is opened
// again and all that has failed is retried at once (B9).
func (s *storeConnection) refreshCredentials() {
	ownStore, err := s.site.StoreFor(&s.policy)
	switch {
	case err != nil:
		s.recordOutage("store", err)
	case s.own.Store == nil || ownStore.CredentialsGeneration != s.own.CredentialsGeneration:
		s.archiveIsOpen = false
		s.clearRetryPauses()
	}

	s.own = ownStore
}

// clearRetryPauses lets the store and all failed uploads be tried again at once, without the pause that follows a
// failure.
func (s *storeConnection) clearRetryPauses() {
	s.failure.Retry = time.Time{}
	for _, e := range s.outbox.backups {
		e.failure.Retry = time.Time{}
	}
}

// recordOutage records that the store as a whole fails, and fails all open requests for backups. The archive must
// then be opened again. metricLabel says what has failed: "store", or a kind of backup.
func (s *storeConnection) recordOutage(metricLabel string, err error) {
	s.archiveIsOpen = false
	s.needsReplan = true
	if !s.hasConflict() {
		s.recordFailure(&s.failure, metricLabel, err)
	}

	s.openRequests.failAll(withRemedy(err))
}

// recordFailure records an error of the store in failure, which delays the next attempt, and logs it. It counts
// the error in the metrics, unless it arrives during the pause after an earlier one.
func (s *storeConnection) recordFailure(failure *rules.Failure, metricLabel string, err error) {
	reason := string(store.ReasonOf(err))
	if !failure.IsBackingOff(s.now()) {
		s.failureCounter.WithLabelValues(metricLabel, reason).Inc()
	}

	failure.Record(s.now(), reason, err.Error(), store.RemedyOf(err))
	s.LogOnce("backups: store", err)
}

// withRemedy appends to an error of the store the advice on how to fix it, if there is any.
func withRemedy(err error) error {
	if remedy := store.RemedyOf(err); remedy != "" {
		return fmt.Errorf("%w; %s", err, remedy)
	}

	return err
}

// clearFailure records that the store works again. A conflict with another writer stays recorded.
func (s *storeConnection) clearFailure() {
	if !s.hasConflict() {
		s.failure = rules.Failure{}
		s.LogOnce("backups: store", nil)
	}
}

// isReady reports whether maintenance of the archive may run: the store works, and the documents of all terms of
// this server have been uploaded.
func (s *storeConnection) isReady() bool {
	storeWorks := s.archiveIsOpen && !s.failure.Failing()
	hasAllTerms := len(s.outbox.pendingTerms) == 0 && (s.Config.Group == "" || s.terms.hasCurrentTerm())

	return storeWorks && hasAllTerms
}

// openArchive opens the archive in a worker, and creates it if it does not exist. The result is ignored if the
// credentials have changed in the meantime.
func (s *storeConnection) openArchive() {
	if !s.isDue(&s.openJob) {
		return
	}

	ownStore := s.own
	info := archive.Info{
		ID:        s.policy.Archive,
		Kind:      s.Config.Kind,
		Namespace: s.Config.Namespace,
		Name:      s.Config.Name,
		UID:       s.Config.UID,
		Created:   s.now(),
		Release:   version.Get().Version,
	}
	s.startBackgroundJob(&s.openJob, 0, storeTimeout, func(ctx context.Context) func() {
		arch, err := s.createOrReopen(ctx, s.findings.Watch(ownStore.Store), info)
		if err == nil {
			// This lists no terms, since none has such an epoch, but proves that the credentials may list.
			_, err = arch.Terms(ctx, math.MaxInt64)
		}

		return func() {
			switch {
			case ownStore.CredentialsGeneration != s.own.CredentialsGeneration:
			// The credentials have changed, so the archive is opened again.
			case err != nil:
				s.recordOutage("store", err)
			default:
				s.archive = arch
				s.archiveIsOpen = true
				s.timeline.setArchive(arch)
			}
		}
	})
}

// archiveInfoFile is this server's copy of archive.json. The choice among archives depends on the time of creation in
// that object, so a lost one must be written again as it was.
const archiveInfoFile = spool.TermFolder + "/archive.json"

// createOrReopen opens the archive for writing, and keeps a copy of its archive.json on the volume.
func (e *environment) createOrReopen(
	ctx context.Context,
	objectStore store.Store,
	info archive.Info,
) (*archive.Archive, error) {
	var original archive.Info

	text, _ := e.site.Disk.Read(archiveInfoFile) // Without a copy, the archive says what it can.
	if json.Unmarshal(text, &original) == nil && original.ID == info.ID {
		return archive.Reopen(ctx, objectStore, original)
	}

	arch, err := archive.Create(ctx, objectStore, info)
	if err == nil && !arch.Info().Created.IsZero() {
		e.LogOnce("backups: copy of archive.json", saveJSON(e.site.Disk, archiveInfoFile, arch.Info()))
	}

	return arch, err
}

// hasConflict reports whether another cluster was found to write to this server's archive.
func (s *storeConnection) hasConflict() bool { return s.foundOtherWriter }

// recordConflict stops all use of the store and fails the open requests, because another cluster writes to the archive.
func (s *storeConnection) recordConflict(epoch int64, evidence otherWriterError) {
	message := fmt.Sprintf("archive %s has backups of another history than this server's: %s",
		s.policy.Archive, evidence)
	s.foundOtherWriter = true
	s.conflictEpoch = epoch
	s.conflict = conflict{at: s.now(), message: message}
	s.failure.Record(s.now(), reasonConflict, message, "wait for the operator to start a new archive")
	s.Log.Warn("Another server writes to the archive", "archive", s.policy.Archive, "evidence", string(evidence))
	s.openRequests.failAll(errors.New(message))
}

// clearConflictOfEndedTerm forgets that another cluster writes to the archive, once this server is no longer the
// primary of the epoch in which it found that. The server can then upload the backups that are left in its spool.
func (s *storeConnection) clearConflictOfEndedTerm() {
	if s.foundOtherWriter && s.conflictEpoch != s.serverState.primaryTerm.Epoch {
		s.foundOtherWriter = false
		s.failure = rules.Failure{}
		s.conflict = conflict{}
		s.needsReplan = true
	}
}

// needsNewArchive reports whether the operator must start a new archive, because another server writes to the current
// one.
func (s *storeConnection) needsNewArchive() bool {
	if !s.hasConflict() {
		return false
	}

	// Without a Lease, the other writer can be a second primary of this group. The operator gets time to demote one.
	mayHaveTwoPrimaries := !s.HasLease() && s.Config.Group != ""

	return !mayHaveTwoPrimaries || s.now().Sub(s.conflict.at) >= startupDelay
}
