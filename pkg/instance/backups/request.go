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
	// database is empty for all that get scheduled backups. With scheduled, a named one must be among those.
	database  string
	scheduled bool
	kind      chain.Kind
	copyOnly  bool
	tail      bool
	// isFinal takes a full backup of a user database that has no log chain.
	isFinal bool
	// named is true if the backups get a name.
	named bool
	// forGroup files the backup of a database outside the group with those of the group, in the present term.
	forGroup bool
	progress func(step string, percent int)
	done     chan struct{}

	// firstSurvey is the first survey that began after it. waiting has the databases whose backup has not begun.
	firstSurvey  int
	waiting      []*database
	total, ended int
	// possibleAt is when its next backup was last allowed to begin.
	possibleAt time.Duration
	set        chain.Set
	sets       []chain.Set
	failures   []error
}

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
	r := &request{ctx: ctx, kind: chain.Log, isFinal: true}
	if _, err := s.submitAndWait(r); err != nil {
		return nil, err
	}

	return r.sets, nil
}

// AskTask begins a task of the kind backup, or reports its progress.
func (s *Scheduler) AskTask(t ag.Task) ag.TaskAnswer { return s.tasks.Ask(t) }

// TaskLoop carries out the tasks until ctx ends. They continue if no caller asks about them (B5).
func (s *Scheduler) TaskLoop(ctx context.Context) {
	s.tasks.Serve(ctx, func(_ context.Context, t ag.Task, progress func(string, int)) ag.TaskAnswer {
		asked := *cmp.Or(t.Backup, &ag.BackupTask{})
		r := &request{
			ctx:       ctx,
			database:  asked.Database,
			scheduled: true,
			kind:      chain.Full,
			copyOnly:  true,
			progress:  progress,
		}
		if asked.Named != nil {
			return task.Finished(ag.TaskAnswer{}, s.runNamedTask(ctx, r, *asked.Named))
		}

		if asked.Log {
			r.kind = chain.Log
			r.copyOnly = false
		}

		_, err := s.submitAndWait(r)

		return task.Finished(ag.TaskAnswer{}, err)
	})
}

func (s *Scheduler) submitAndWait(r *request) (chain.Set, error) {
	if p := s.site.Policy(); p == nil || p.Mode != backup.ModeManaged {
		return chain.Set{}, spool.ErrNoStore
	}

	r.done = make(chan struct{})
	s.postToLoop(func() { s.archiver.acceptRequest(r) })

	select {
	case <-r.ctx.Done():
		return chain.Set{}, r.ctx.Err()
	case <-r.done:
	}

	if more := len(r.failures) - 1; more > 0 {
		return r.set, fmt.Errorf("%w; %d more backups failed", r.failures[0], more)
	}

	return r.set, errors.Join(r.failures...)
}

func (a *archiver) acceptRequest(r *request) {
	a.requests = append(a.requests, r)
	r.firstSurvey, r.possibleAt, a.surveyJob.next = a.surveysBegun+1, a.monotonicNow(), 0
	a.retryNow()

	switch {
	case a.ctx.Err() != nil || !a.isManaged():
		a.closeRequest(r, errors.New("spec.backup has just changed; try again in a few seconds"))
	case !a.serverState.serving:
		a.closeRequest(r, errors.New("SQL Server is not running on "+a.Identity.Pod))
	case a.hasConflict():
		a.closeRequest(r, errors.New(a.storeFailure.Message))
	}
}

// closeRequest ends a request. Backups that it has begun continue.
func (a *archiver) closeRequest(r *request, err error) {
	if i := slices.Index(a.requests, r); i >= 0 {
		if err != nil {
			r.failures = append(r.failures, err)
		}

		a.requests = slices.Delete(a.requests, i, i+1)
		close(r.done)
	}
}

func (a *archiver) failRequests(err error) {
	for len(a.requests) > 0 {
		a.closeRequest(a.requests[0], err)
	}
}

// recordRequestResult enters the result of one backup of a request, which can be nil.
func (a *archiver) recordRequestResult(r *request, set chain.Set, err error) {
	if !slices.Contains(a.requests, r) {
		return
	}

	if r.isFinal || r.named {
		r.sets = append(r.sets, set)
	}

	r.set = set
	if err != nil {
		r.failures = append(r.failures, err)
	}

	if r.ended++; r.ended == r.total {
		a.publishReport()
		a.closeRequest(r, nil)
	}
}

// requestTimeout is how long a request waits while no backup may begin.
const requestTimeout = 2 * time.Minute

// closeStalledRequests ends the requests whose caller has left, and those that cannot continue.
func (a *archiver) closeStalledRequests() {
	for _, r := range slices.Clone(a.requests) {
		underway := r.total > 0 && len(r.waiting) == 0
		switch {
		case r.ctx.Err() != nil:
			a.closeRequest(r, r.ctx.Err())
		case underway, a.currentSurvey != 0 &&
			a.scanned &&
			a.mayBegin(r.kind, len(r.waiting) > 0 && r.waiting[0].Grouped):
			r.possibleAt = a.monotonicNow()
		case a.monotonicNow()-r.possibleAt > requestTimeout:
			why := cmp.Or(a.serverState.disruption, a.problemsByReason[reasonSurvey].Message,
				"the server is not running, or cannot prove that it is the primary")
			a.closeRequest(r, fmt.Errorf("no backup can begin on %s: %s", a.Identity.Pod, why))
		}
	}
}

// beginRequests starts the requested backups for which there is room.
func (a *archiver) beginRequests() {
	for _, r := range slices.Clone(a.requests) {
		switch {
		case a.currentSurvey < r.firstSurvey:
		case r.total == 0:
			a.resolveDatabases(r)
		}

		for len(r.waiting) > 0 &&
			slices.Contains(a.requests, r) &&
			a.hasCapacityFor(r.kindFor(r.waiting[0]), r.waiting[0].DataBytes) &&
			a.beginNext(r) {
			r.waiting = r.waiting[1:]
		}
	}
}

// resolveDatabases finds the databases of a request.
func (a *archiver) resolveDatabases(r *request) {
	// Without this, a primary that has just lost its role would report that it has backed up all of its
	// databases: none.
	if role := a.serverState.role; a.Config.Group != "" &&
		r.database == "" &&
		role != ag.RolePrimary &&
		role != ag.RoleSecondary &&
		role != ag.RoleNone {
		a.closeRequest(r, errors.New(a.Identity.Pod+" has no role in the group at the moment"))
		return
	}

	// The name would stand for a backup without the group's databases.
	if r.named && a.Config.Group != "" && r.database == "" && !a.surveyedScope.primary {
		a.closeRequest(r, errors.New(a.Identity.Pod+" is not the primary"))
		return
	}

	var skipped string
	for _, db := range a.databases {
		switch {
		case r.database == "":
			usable := db.State != rules.StateOffline &&
				(r.kindFor(db) != chain.Log || db.HasLogs()) &&
				!(r.isFinal && db.System)
			if (db.skipReason == "" || db.skipReason == skippedAsNew) && usable {
				r.waiting = append(r.waiting, db)
			}
		case !a.containsName([]string{r.database}, db.Name):
		case r.scheduled && db.skipReason != "" && db.skipReason != skippedAsNew:
			skipped = ": " + db.skipReason
		default:
			r.waiting = append(r.waiting, db)
		}
	}

	r.total = len(r.waiting)
	if r.total == 0 && r.database == "" {
		a.closeRequest(r, nil)
	} else if r.total == 0 {
		err := fmt.Errorf("%s does not back up a database named %s%s", a.Identity.Pod, r.database, skipped)
		// a former primary misses the group's databases
		if r.named && (skipped != "" || a.Config.Group == "" || a.surveyedScope.primary) {
			err = wrongRequest(err)
		}

		a.closeRequest(r, err)
	}
}

// beginNext starts or refuses the next backup of a request. It returns false if that has to wait.
func (a *archiver) beginNext(r *request) bool {
	db, s := r.waiting[0], a.currentSituation()

	c := rules.Choice{Database: &db.Database, Kind: chain.Log}
	kind := r.kindFor(db)
	if kind == chain.Full {
		c = db.FullBackup(s, rules.Requested)
		c.CopyOnly = c.CopyOnly || r.copyOnly
	}

	var why string
	switch held := a.awaitsEncryptionProblem(s); {
	case held.Reason != "":
		why = held.Message + "; " + held.Remedy
	case a.byName[db.Name] != db:
		why = "it was dropped or renamed, or the primary has changed"
	case db.State != "" && !r.tail:
		why = "it is " + db.State
	case kind == chain.Log && !db.HasLogs():
		why = "it has no log chain, as in SIMPLE recovery"
	case kind == chain.Log && !r.tail && db.LogsPaused(s):
		why = "other software takes its log backups"
	case r.forGroup && (!a.serverState.hasAuthority || a.term.Epoch != a.serverState.primaryTerm.Epoch):
		return false
	case !a.tryBeginJob(c, r):
		return false
	case r.progress != nil:
		r.progress("backing up "+db.Name, 100*r.ended/r.total)
	}

	if why != "" {
		a.recordRequestResult(r, chain.Set{},
			fmt.Errorf("cannot take a %s backup of %s: %s", kindLabel(kind), db.Name, why))
	}

	return true
}
