//go:build linux

package backups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

var errPolicyChanged = errors.New("spec.backup has changed the mode, the store or the archive")

// request asks for backups outside the schedule.
type request struct {
	ctx context.Context
	// database is the database to back up. If it is empty, the request covers all that get scheduled backups.
	database string
	// onlyScheduledDatabases is true if the named database must be one that gets scheduled backups.
	onlyScheduledDatabases bool
	kind                   chain.Kind
	copyOnly               bool
	// isTailLog asks for a tail-log backup of a database that does not open.
	isTailLog bool
	// isFinal asks for a full backup of each user database that has no log chain, in place of a log backup.
	isFinal bool
	// onlySurveys is true if the request takes no backup, and ends when the report shows a new survey.
	onlySurveys bool
	// awaitsRestorable keeps the request open after its last backup, until all of them can be restored.
	awaitsRestorable bool
	// isNamed is true if the backups get a name.
	isNamed bool
	// asPrimary is true if a request for all databases must include those of the group.
	asPrimary bool
	// forGroup files the backup of a database outside the group with those of the group, in the current term.
	forGroup bool
	progress func(step string, percent int)
	done     chan struct{}

	// minSurveyNumber is the number of the first survey that began after the request.
	minSurveyNumber int
	// undecidedNames has the databases of which it is not known yet whether they get a backup. resolvedAt is when the
	// request began to wait for them.
	undecidedNames []string
	resolvedAt     time.Duration
	// waitingDatabases has the databases whose backup has not begun.
	waitingDatabases []*database
	// backupCount counts the databases of the request, and endedCount those whose backup is in the store, has failed
	// or is left out.
	backupCount, endedCount int
	// lastUnblockedAt is the last time at which the request's next backup was allowed to begin.
	lastUnblockedAt time.Duration
	// lastEndedAt is when the request's latest backup ended.
	lastEndedAt time.Duration
	// lastSet is the last backup that has ended. sets has all of them, if the request needs them.
	lastSet  chain.Set
	sets     []chain.Set
	failures []error
	// coverage has the databases that are in the store or left out, and missingNames all others of a request for all.
	coverage     backup.Coverage
	missingNames []string
}

// kindFor returns the kind of backup that the request takes of a database. The last backups before a deletion or a
// hibernation must save everything, so there a database without a log chain gets a full backup.
func (r *request) kindFor(db *database) chain.Kind {
	mustSaveIt := r.isFinal || (r.awaitsRestorable && db.HasLogs())
	if mustSaveIt && db.LastBackupIsFull() {
		return chain.Full
	}

	return r.kind
}

// BackUpLog backs up the transaction log of one database now, and returns when the store has that backup and all
// earlier ones. If isDamaged is true, it takes a tail-log backup, which works for a database that does not open.
func (s *Scheduler) BackUpLog(ctx context.Context, database string, isDamaged bool) (chain.Set, error) {
	return s.submitAndWait(&request{ctx: ctx, database: database, kind: chain.Log, isTailLog: isDamaged})
}

// BackUp takes a backup of one database now, even if the schedule leaves it out, and returns when the store has it. If
// isJoiningGroup is true, the backup is filed with those of the group, so that the group's later log backups continue
// it.
func (s *Scheduler) BackUp(
	ctx context.Context,
	database string,
	kind chain.Kind,
	isJoiningGroup bool,
) (chain.Set, error) {
	return s.submitAndWait(&request{ctx: ctx, database: database, kind: kind, forGroup: isJoiningGroup})
}

// BackUpLast takes the last backups of a server, and returns them once the store has every commit. It backs up the log
// of each user database that gets scheduled backups. One without a log chain gets a full backup instead.
func (s *Scheduler) BackUpLast(ctx context.Context) ([]chain.Set, error) {
	req := &request{ctx: ctx, kind: chain.Log, isFinal: true, asPrimary: true}
	if _, err := s.submitAndWait(req); err != nil {
		return nil, err
	}

	return req.sets, nil
}

// StartOrPollTask starts the backup that the operator asks for in a task. If that task is already known, it reports its
// progress or its result.
func (s *Scheduler) StartOrPollTask(backupTask ag.Task) ag.TaskAnswer {
	return s.tasks.StartOrPoll(backupTask)
}

// TaskLoop takes the backups that the operator has requested as tasks, until ctx ends. A task gets a copy-only full
// backup, unless it asks for a log backup or a named one. It continues even if the operator stops asking about it (B5).
func (s *Scheduler) TaskLoop(ctx context.Context) {
	s.tasks.Serve(ctx, func(_ context.Context, t ag.Task, progress func(string, int)) ag.TaskAnswer {
		asked := *cmp.Or(t.Backup, &ag.BackupTask{})
		req := &request{
			ctx:                    ctx,
			database:               asked.Database,
			onlyScheduledDatabases: true,
			kind:                   chain.Full,
			copyOnly:               true,
			awaitsRestorable:       asked.AwaitRestorable,
			asPrimary:              asked.AsPrimary || asked.Named != nil,
			progress:               progress,
		}
		if asked.Named != nil {
			coverage, err := s.runNamedTask(ctx, req, *asked.Named)
			return task.Finished(ag.TaskAnswer{Coverage: coverage}, err)
		}

		if asked.Log {
			req.kind = chain.Log
			req.copyOnly = false
		}

		_, err := s.submitAndWait(req)

		if ctx.Err() != nil { // The request may still be open, and then belongs to the loop.
			return task.Finished(ag.TaskAnswer{}, ctx.Err())
		}

		return task.Finished(ag.TaskAnswer{Coverage: &req.coverage}, err)
	})
}

// submitAndWait hands a request for backups to the loop, and waits until each of them is in the store or has failed. It
// returns the backup that ended last.
func (s *Scheduler) submitAndWait(req *request) (chain.Set, error) {
	if policy := s.site.Policy(); policy == nil || policy.Mode != backup.ModeManaged {
		return chain.Set{}, spool.ErrNoStore
	}

	req.done = make(chan struct{})
	s.postToLoop(func() { s.archiver.requests.acceptRequest(req) })

	select {
	case <-req.ctx.Done():
		return chain.Set{}, req.ctx.Err()
	case <-req.done:
	}

	return req.lastSet, req.failure()
}

// failure returns the error of a closed request, or nil. For a request for all databases, it names those that got no
// backup, and has the first cause.
func (r *request) failure() error {
	switch {
	case len(r.failures) == 0:
		return nil
	case len(r.missingNames) == 0:
		return r.failures[0]
	}

	// A task's answer would have only the text of a wrapped error of SQL Server, so the cause is not wrapped.
	return &ag.Error{
		Kind: mssql.AsError(r.failures[0]).Kind,
		Message: fmt.Sprintf("no backup of %s: %v",
			humanize.Some(r.missingNames, backup.MaxDatabaseNames), r.failures[0]),
	}
}

// accountFor notes that a database is not missing, because the store has its backup or it is left out on purpose.
func (r *request) accountFor(name string) {
	r.missingNames = slices.DeleteFunc(r.missingNames, func(other string) bool { return other == name })
}

// requestList holds the requests whose callers are still waiting, the oldest first.
type requestList struct {
	all []*request
}

// closeRequest ends a request that is still open, with an error or nil, and wakes its caller. The backups that the
// request has begun continue.
func (l *requestList) closeRequest(req *request, err error) {
	if i := slices.Index(l.all, req); i >= 0 {
		if err != nil {
			req.failures = append(req.failures, err)
		}

		l.all = slices.Delete(l.all, i, i+1)
		close(req.done)
	}
}

// failAll ends all open requests for backups with an error.
func (l *requestList) failAll(err error) {
	for len(l.all) > 0 {
		l.closeRequest(l.all[0], err)
	}
}

func (r *request) haveAllBackupsEnded() bool {
	return r.backupCount > 0 && r.endedCount == r.backupCount
}
