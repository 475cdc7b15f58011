//go:build linux

package backups

import (
	"context"
	"reflect"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

const (
	// The loop checks the server's state every busyTick while a backup runs, so that it can cancel the backup for a
	// failover (B4). Otherwise it does so every idleTick.
	busyTick = 200 * time.Millisecond
	idleTick = 2 * time.Second
	// shortPause separates two runs of work that would otherwise repeat at once.
	shortPause = time.Second
	// policyInterval is the pause between two readings of the policy and the credentials.
	policyInterval = 5 * time.Second
)

// Deps holds what a Scheduler needs from the rest of the instance manager.
type Deps struct {
	LeaseState func() lease.State
	// BusyDatabases returns the databases on which tasks are working. Such a database gets no scheduled backup until
	// it is in the group.
	BusyDatabases func() []string
	// Keys returns the server's keys, or nil.
	Keys func() *ag.Keys
	// SaveCertificate returns nil once the archive has the certificate with a thumbprint.
	SaveCertificate func(ctx context.Context, own spool.OwnStore, thumbprint string) error
	// NewestServerSet returns the key of the last copy of the logins and jobs in an archive, or "". It can be nil.
	NewestServerSet func(archiveID string) string
	Hooks           []Hook
	Encryption      Encryption
	Seeding         Seeding
}

// Encryption is the part that encrypts databases. It and the Scheduler need each other: a database needs a new full
// backup after its encryption, and the encryption is not complete without that backup.
type Encryption interface {
	// Encrypted reports whether a database is encrypted as the spec asks.
	Encrypted(database string) bool
}

// Seeding is the part that restores databases from the store on the secondaries. It and the Scheduler need each other:
// seeding asks for log backups, and scheduled backups must not disturb it.
type Seeding interface {
	// Copying reports whether the secondaries are restoring a database that joins.
	Copying(database string) bool
	// IsJoining reports whether a restored copy is about to join.
	IsJoining(database string) bool
}

// Scheduler takes and keeps the backups for which one instance manager is responsible.
type Scheduler struct {
	*environment

	tasks *task.Queue

	// Only the loop uses the remaining fields.
	policy           backup.Policy
	nextPolicyReadAt time.Duration
	archiver         *archiver
}

// NewScheduler returns a scheduler whose loops the caller starts.
func NewScheduler(server *local.Server, site *spool.Site, deps Deps) *Scheduler {
	s := &Scheduler{
		environment: &environment{
			Server:         server,
			site:           site,
			deps:           deps,
			failureCounter: newFailureCounter(),
			wake:           local.NewWake(),
		},
		tasks: task.NewQueue(),
	}
	s.findings.OnFinding = func() {
		s.postToLoop(func() { s.archiver.reader.requestReviewOfFinding() })
	}

	return s
}

// Loop runs the scheduler until ctx ends. It does one step after another, and sleeps in between until the next step is
// due or another goroutine wakes it.
func (s *Scheduler) Loop(ctx context.Context) {
	defer s.replaceSurveySession(nil) // This closes the session that is kept open.
	defer s.workers.Wait()
	timer := time.NewTimer(shortPause)
	defer timer.Stop()

	for ctx.Err() == nil {
		timer.Reset(s.UntilNextRound(s.runStep(ctx)))

		select {
		case <-ctx.Done():
		case <-timer.C:
		case <-s.wake:
		}
	}
}

// runStep runs one iteration of the scheduler's loop: it refreshes the policy and the server's state, calls the
// functions that other goroutines have posted, and starts the work that is due. It returns the pause before the next
// iteration.
func (s *Scheduler) runStep(ctx context.Context) time.Duration {
	s.followPolicy(ctx)
	s.updateServerState()
	s.mu.Lock()
	posted := s.posted
	s.posted = nil
	s.mu.Unlock()

	for _, f := range posted {
		f()
	}

	return s.archiver.startDueWork()
}

// followPolicy reads the backup policy at intervals, and replaces the archiver when the mode, the store or the archive
// has changed. The workers of the old archiver finish first, so that two archivers never use the spool at
// the same time.
func (s *Scheduler) followPolicy(ctx context.Context) {
	mustApply := s.monotonicNow() >= s.nextPolicyReadAt || s.archiver == nil
	if mustApply {
		s.nextPolicyReadAt = s.monotonicNow() + policyInterval
		s.policy = backup.Policy{Mode: backup.ModeExternal}

		if policy := s.site.Policy(); policy != nil {
			s.policy = *policy
		}
	}

	if s.archiver != nil && !hasSameDestination(s.archiver.policy, s.policy) {
		s.archiver.shutDown(s.policy.Mode)
	}

	// An archiver that was shut down is replaced once its last worker has ended.
	if s.archiver == nil || (s.archiver.ctx.Err() != nil && s.archiver.pendingWorkers == 0) {
		s.archiver = newArchiver(ctx, s.environment, s.policy)
		mustApply = true
	}

	if mustApply && s.archiver.ctx.Err() == nil {
		s.archiver.applyPolicy(s.policy)
	}
}

// hasSameDestination reports whether two policies have the same mode, archive and store.
func hasSameDestination(a, b backup.Policy) bool {
	return a.Mode == b.Mode && a.Archive == b.Archive && reflect.DeepEqual(a.Store, b.Store)
}

// statementTimeout limits each statement besides BACKUP and RESTORE.
const statementTimeout = 2 * time.Minute

// queryRows runs a batch within the statement timeout, and returns the rows of its first result set.
func queryRows(ctx context.Context, conn mssql.Conn, batch string) ([]mssql.Row, error) {
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	return mssql.Rows(conn.Query(ctx, batch))
}
