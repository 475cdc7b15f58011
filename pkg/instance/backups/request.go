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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

var errPolicyChanged = errors.New("spec.backup has changed the mode, the store or the archive")

// request asks for backups outside the schedule.
type request struct {
	ctx context.Context
	// database is the database to back up. If it is empty, the request covers all that get scheduled backups.
	database string
	// scheduled is true if the named database must be one that gets scheduled backups.
	scheduled bool
	kind      chain.Kind
	copyOnly  bool
	// tail asks for a tail-log backup of a database that does not open.
	tail bool
	// isFinal asks for a full backup of each user database that has no log chain, in place of a log backup.
	isFinal bool
	// named is true if the backups get a name.
	named bool
	// forGroup files the backup of a database outside the group with those of the group, in the current term.
	forGroup bool
	progress func(step string, percent int)
	done     chan struct{}

	// firstSurvey is the number of the first survey that began after the request.
	firstSurvey int
	// waiting has the databases whose backup has not begun.
	waiting []*database
	// total counts the backups of the request, and ended those that are in the store or have failed.
	total, ended int
	// possibleAt is the last time at which the request's next backup was allowed to begin.
	possibleAt time.Duration
	// set is the last backup that has ended. sets has all of them, but only for a final or a named request.
	set      chain.Set
	sets     []chain.Set
	failures []error
}

// kindFor returns the kind of backup that the request takes of a database.
func (r *request) kindFor(db *database) chain.Kind {
	if r.isFinal && !db.HasLogs() {
		return chain.Full
	}

	return r.kind
}

// BackUpLog backs up the transaction log of one database now, and returns when the store has it and all earlier ones.
// With damaged, it saves the tail of the log of a database that does not open.
func (s *Scheduler) BackUpLog(ctx context.Context, database string, damaged bool) (chain.Set, error) {
	return s.submitAndWait(&request{ctx: ctx, database: database, kind: chain.Log, tail: damaged})
}

// BackUp takes a backup of one database now, also of one that the schedule leaves out, and returns when
// the store has it. With forGroup, the database is about to join the group, and the log backups that it
// gets there continue this backup.
func (s *Scheduler) BackUp(ctx context.Context, database string, kind chain.Kind, forGroup bool) (chain.Set, error) {
	return s.submitAndWait(&request{ctx: ctx, database: database, kind: kind, forGroup: forGroup})
}

// BackUpLast returns when the store has all that was committed in the databases that get scheduled backups. It backs up
// their logs, and takes a full backup of those without a log chain.
func (s *Scheduler) BackUpLast(ctx context.Context) ([]chain.Set, error) {
	req := &request{ctx: ctx, kind: chain.Log, isFinal: true}
	if _, err := s.submitAndWait(req); err != nil {
		return nil, err
	}

	return req.sets, nil
}

// AskTask begins a task of the kind backup, or reports its progress.
func (s *Scheduler) AskTask(t ag.Task) ag.TaskAnswer { return s.tasks.StartOrPoll(t) }

// TaskLoop carries out the tasks until ctx ends. They continue if no caller asks about them (B5).
func (s *Scheduler) TaskLoop(ctx context.Context) {
	s.tasks.Serve(ctx, func(_ context.Context, t ag.Task, progress func(string, int)) ag.TaskAnswer {
		asked := *cmp.Or(t.Backup, &ag.BackupTask{})
		req := &request{
			ctx:       ctx,
			database:  asked.Database,
			scheduled: true,
			kind:      chain.Full,
			copyOnly:  true,
			progress:  progress,
		}
		if asked.Named != nil {
			return task.Finished(ag.TaskAnswer{}, s.runNamedTask(ctx, req, *asked.Named))
		}

		if asked.Log {
			req.kind = chain.Log
			req.copyOnly = false
		}

		_, err := s.submitAndWait(req)

		return task.Finished(ag.TaskAnswer{}, err)
	})
}

// submitAndWait hands a request to the loop, and waits until all its backups are in the store or have failed. It
// returns the last of them.
func (s *Scheduler) submitAndWait(req *request) (chain.Set, error) {
	if policy := s.site.Policy(); policy == nil || policy.Mode != backup.ModeManaged {
		return chain.Set{}, spool.ErrNoStore
	}

	req.done = make(chan struct{})
	s.postToLoop(func() { s.archiver.acceptRequest(req) })

	select {
	case <-req.ctx.Done():
		return chain.Set{}, req.ctx.Err()
	case <-req.done:
	}

	if more := len(req.failures) - 1; more > 0 {
		return req.set, fmt.Errorf("%w; %d more backups failed", req.failures[0], more)
	}

	return req.set, errors.Join(req.failures...)
}

// acceptRequest queues a request, or fails it at once if no backup can be taken. It also starts a survey and retries
// failed uploads, so that the request does not wait for their pauses.
func (a *archiver) acceptRequest(req *request) {
	a.requests = append(a.requests, req)
	req.firstSurvey = a.surveysBegun + 1
	req.possibleAt = a.monotonicNow()
	a.surveyJob.next = 0
	a.retryNow()

	switch {
	case a.ctx.Err() != nil || !a.isManaged():
		a.closeRequest(req, errors.New("spec.backup has just changed; try again in a few seconds"))
	case !a.serverState.serving:
		a.closeRequest(req, errors.New("SQL Server is not running on "+a.Identity.Pod))
	case a.hasConflict():
		a.closeRequest(req, errors.New(a.storeFailure.Message))
	}
}

// closeRequest ends a request that is still open, with an error or nil, and wakes its caller. The backups that the
// request has begun continue.
func (a *archiver) closeRequest(req *request, err error) {
	if i := slices.Index(a.requests, req); i >= 0 {
		if err != nil {
			req.failures = append(req.failures, err)
		}

		a.requests = slices.Delete(a.requests, i, i+1)
		close(req.done)
	}
}

func (a *archiver) failRequests(err error) {
	for len(a.requests) > 0 {
		a.closeRequest(a.requests[0], err)
	}
}

// recordRequestResult records the outcome of one backup of a request, and closes the request after its last backup. It
// does nothing if the request is nil or closed.
func (a *archiver) recordRequestResult(req *request, set chain.Set, err error) {
	if !slices.Contains(a.requests, req) {
		return
	}

	if req.isFinal || req.named {
		req.sets = append(req.sets, set)
	}

	req.set = set
	if err != nil {
		req.failures = append(req.failures, err)
	}

	req.ended++
	if req.ended == req.total {
		a.publishReport() // The caller then finds its backups in the status.
		a.closeRequest(req, nil)
	}
}

// requestTimeout is how long a request waits while no backup may begin.
const requestTimeout = 2 * time.Minute

// closeStalledRequests closes the requests whose caller has left, and those that could not begin a backup for
// requestTimeout.
func (a *archiver) closeStalledRequests() {
	for _, req := range slices.Clone(a.requests) {
		switch {
		case req.ctx.Err() != nil:
			a.closeRequest(req, req.ctx.Err())
		case a.canAdvance(req):
			req.possibleAt = a.monotonicNow()
		case a.monotonicNow()-req.possibleAt > requestTimeout:
			why := cmp.Or(a.serverState.disruption, a.problemsByReason[reasonSurvey].Message,
				"the server is not running, or cannot prove that it is the primary")
			a.closeRequest(req, fmt.Errorf("no backup can begin on %s: %s", a.Identity.Pod, why))
		}
	}
}

// canAdvance reports whether all backups of a request have begun, or the server's state allows the next one to begin.
func (a *archiver) canAdvance(req *request) bool {
	if req.total > 0 && len(req.waiting) == 0 {
		return true
	}

	nextIsGrouped := len(req.waiting) > 0 && req.waiting[0].Grouped

	return a.currentSurvey != 0 && a.scanned && a.mayBegin(req.kind, nextIsGrouped)
}

// beginRequests starts the requested backups for which there is capacity, those of each request in their order.
func (a *archiver) beginRequests() {
	for _, req := range slices.Clone(a.requests) {
		if a.currentSurvey >= req.firstSurvey && req.total == 0 {
			a.resolveDatabases(req)
		}

		for len(req.waiting) > 0 && slices.Contains(a.requests, req) {
			next := req.waiting[0]
			if !a.hasCapacityFor(req.kindFor(next), next.DataBytes) || !a.beginNext(req) {
				break
			}

			req.waiting = req.waiting[1:]
		}
	}
}

// resolveDatabases lists the databases that a request covers in its field waiting. It closes the request
// if there are none.
func (a *archiver) resolveDatabases(req *request) {
	if req.database == "" {
		a.resolveAllDatabases(req)
	} else {
		a.resolveOneDatabase(req)
	}
}

// resolveAllDatabases is resolveDatabases for a request that names no database.
func (a *archiver) resolveAllDatabases(req *request) {
	isReplica := a.Config.Group != ""

	// Without this check, a primary that has just lost its role would find no databases and report success.
	role := a.serverState.role
	hasSettledRole := role == ag.RolePrimary || role == ag.RoleSecondary || role == ag.RoleNone
	if isReplica && !hasSettledRole {
		a.closeRequest(req, errors.New(a.Identity.Pod+" has no role in the group at the moment"))
		return
	}

	// On a secondary, the name would stand for a backup without the group's databases.
	if req.named && isReplica && !a.surveyedScope.primary {
		a.closeRequest(req, errors.New(a.Identity.Pod+" is not the primary"))
		return
	}

	for _, db := range a.databases {
		isPossible := db.State != rules.StateOffline && (req.kindFor(db) != chain.Log || db.HasLogs())
		isLeftOut := req.isFinal && db.System

		if db.isScheduledOrNew() && isPossible && !isLeftOut {
			req.waiting = append(req.waiting, db)
		}
	}

	req.total = len(req.waiting)
	if req.total == 0 {
		a.closeRequest(req, nil)
	}
}

// resolveOneDatabase is resolveDatabases for a request that names its database.
func (a *archiver) resolveOneDatabase(req *request) {
	var whySkipped string

	for _, db := range a.databases {
		if !a.containsName([]string{req.database}, db.Name) {
			continue
		}

		if req.scheduled && !db.isScheduledOrNew() {
			whySkipped = ": " + db.skipReason
			continue
		}

		req.waiting = append(req.waiting, db)
	}

	req.total = len(req.waiting)
	if req.total > 0 {
		return
	}

	err := fmt.Errorf("%s does not back up a database named %s%s", a.Identity.Pod, req.database, whySkipped)

	// A former primary does not see the group's databases, so the new primary may still find this one.
	seesAllDatabases := a.Config.Group == "" || a.surveyedScope.primary
	if req.named && (whySkipped != "" || seesAllDatabases) {
		err = wrongRequest(err)
	}

	a.closeRequest(req, err)
}

// isScheduledOrNew reports whether the database gets scheduled backups, or is skipped only because it is new.
func (db *database) isScheduledOrNew() bool {
	return db.skipReason == "" || db.skipReason == skippedAsNew
}

// beginNext starts the next backup of a request, or records why it is impossible. It returns false if the backup has to
// wait.
func (a *archiver) beginNext(req *request) bool {
	db := req.waiting[0]
	situation := a.currentSituation()
	kind := req.kindFor(db)

	choice := rules.Choice{Database: &db.Database, Kind: chain.Log}
	if kind == chain.Full {
		choice = db.FullBackup(situation, rules.Requested)
		choice.CopyOnly = choice.CopyOnly || req.copyOnly
	}

	if why := a.whyImpossible(req, db, situation); why != "" {
		err := fmt.Errorf("cannot take a %s backup of %s: %s", kindLabel(kind), db.Name, why)
		a.recordRequestResult(req, chain.Set{}, err)

		return true
	}

	// A backup that is filed with the group's backups needs the primary's current term.
	if req.forGroup && (!a.serverState.hasAuthority || !a.hasCurrentTerm()) {
		return false
	}

	if !a.tryBeginJob(choice, req) {
		return false
	}

	if req.progress != nil {
		req.progress("backing up "+db.Name, 100*req.ended/req.total)
	}

	return true
}

// whyImpossible returns the reason why the requested backup of a database cannot be taken, or "".
func (a *archiver) whyImpossible(req *request, db *database, situation rules.Situation) string {
	if problem := a.awaitsEncryptionProblem(situation); problem.Reason != "" {
		return problem.Message + "; " + problem.Remedy
	}

	isLog := req.kindFor(db) == chain.Log

	switch {
	case a.byName[db.Name] != db:
		return "it was dropped or renamed, or the primary has changed"
	case db.State != "" && !req.tail:
		return "it is " + db.State
	case isLog && !db.HasLogs():
		return "it has no log chain, as in SIMPLE recovery"
	case isLog && !req.tail && db.LogsPaused(situation):
		return "other software takes its log backups"
	}

	return ""
}
