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
	// last takes a full backup of a user database that has no log chain.
	last bool
	// named is true if the backups get a name.
	named bool
	// forGroup files the backup of a database outside the group with those of the group, in the present term.
	forGroup bool
	progress func(step string, percent int)
	done     chan struct{}

	// from is the first survey that began after it. waiting has the databases whose backup has not begun.
	from         int
	waiting      []*database
	total, ended int
	// possibleAt is when its next backup was last allowed to begin.
	possibleAt time.Duration
	set        chain.Set
	sets       []chain.Set
	failures   []error
}

func (r *request) kindFor(db *database) chain.Kind {
	if r.last && !db.HasLogs() {
		return chain.Full
	}

	return r.kind
}

// BackUpLog backs up the transaction log of one database now, and returns when the store has it and all earlier ones.
// With damaged, it saves the tail of the log of a database that does not open.
func (k *Scheduler) BackUpLog(ctx context.Context, database string, damaged bool) (chain.Set, error) {
	return k.ask(&request{ctx: ctx, database: database, kind: chain.Log, tail: damaged})
}

// BackUp takes a backup of one database now, also of one that the schedule leaves out, and returns when
// the store has it. With forGroup, the database is about to join the group, and the log backups that it
// gets there continue this backup.
func (k *Scheduler) BackUp(ctx context.Context, database string, kind chain.Kind, forGroup bool) (chain.Set, error) {
	return k.ask(&request{ctx: ctx, database: database, kind: kind, forGroup: forGroup})
}

// BackUpLast returns when the store has all that was committed in the databases that get scheduled backups. It backs up
// their logs, and takes a full backup of those without a log chain.
func (k *Scheduler) BackUpLast(ctx context.Context) ([]chain.Set, error) {
	r := &request{ctx: ctx, kind: chain.Log, last: true}
	if _, err := k.ask(r); err != nil {
		return nil, err
	}

	return r.sets, nil
}

// AskTask begins a task of the kind backup, or reports its progress.
func (k *Scheduler) AskTask(t ag.Task) ag.TaskAnswer { return k.tasks.Ask(t) }

// TaskLoop carries out the tasks until ctx ends. They continue if no caller asks about them (B5).
func (k *Scheduler) TaskLoop(ctx context.Context) {
	k.tasks.Serve(ctx, func(_ context.Context, t ag.Task, progress func(string, int)) ag.TaskAnswer {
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
			return task.Finished(ag.TaskAnswer{}, k.askNamed(ctx, r, *asked.Named))
		}

		if asked.Log {
			r.kind = chain.Log
			r.copyOnly = false
		}

		_, err := k.ask(r)

		return task.Finished(ag.TaskAnswer{}, err)
	})
}

func (k *Scheduler) ask(r *request) (chain.Set, error) {
	if p := k.site.Policy(); p == nil || p.Mode != backup.ModeManaged {
		return chain.Set{}, spool.ErrNoStore
	}

	r.done = make(chan struct{})
	k.post(func() { k.archiver.accept(r) })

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

func (d *archiver) accept(r *request) {
	d.requests = append(d.requests, r)
	r.from, r.possibleAt, d.survey.next = d.surveys+1, d.mono(), 0
	d.retryNow()

	switch {
	case d.ctx.Err() != nil || !d.managed():
		d.close(r, errors.New("spec.backup has just changed; try again in a few seconds"))
	case !d.standing.serving:
		d.close(r, errors.New("SQL Server is not running on "+d.Identity.Pod))
	case d.conflicted():
		d.close(r, errors.New(d.storeFailure.Message))
	}
}

// close ends a request. Backups that it has begun continue.
func (d *archiver) close(r *request, err error) {
	if i := slices.Index(d.requests, r); i >= 0 {
		if err != nil {
			r.failures = append(r.failures, err)
		}

		d.requests = slices.Delete(d.requests, i, i+1)
		close(r.done)
	}
}

func (d *archiver) failRequests(err error) {
	for len(d.requests) > 0 {
		d.close(d.requests[0], err)
	}
}

// answer enters the result of one backup of a request, which can be nil.
func (d *archiver) answer(r *request, set chain.Set, err error) {
	if !slices.Contains(d.requests, r) {
		return
	}

	if r.last || r.named {
		r.sets = append(r.sets, set)
	}

	r.set = set
	if err != nil {
		r.failures = append(r.failures, err)
	}

	if r.ended++; r.ended == r.total {
		d.publish()
		d.close(r, nil)
	}
}

// requestTimeout is how long a request waits while no backup may begin.
const requestTimeout = 2 * time.Minute

// watchRequests ends the requests whose caller has left, and those that cannot continue.
func (d *archiver) watchRequests() {
	for _, r := range slices.Clone(d.requests) {
		underway := r.total > 0 && len(r.waiting) == 0
		switch {
		case r.ctx.Err() != nil:
			d.close(r, r.ctx.Err())
		case underway, d.seen != 0 && d.scanned && d.mayBegin(r.kind, len(r.waiting) > 0 && r.waiting[0].Grouped):
			r.possibleAt = d.mono()
		case d.mono()-r.possibleAt > requestTimeout:
			why := cmp.Or(d.standing.trouble, d.troubles[reasonSurvey].Message,
				"the server is not running, or cannot prove that it is the primary")
			d.close(r, fmt.Errorf("no backup can begin on %s: %s", d.Identity.Pod, why))
		}
	}
}

// beginRequests starts the requested backups for which there is room.
func (d *archiver) beginRequests() {
	for _, r := range slices.Clone(d.requests) {
		switch {
		case d.seen < r.from:
		case r.total == 0:
			d.resolve(r)
		}

		for len(r.waiting) > 0 &&
			slices.Contains(d.requests, r) &&
			d.hasRoom(r.kindFor(r.waiting[0]), r.waiting[0].DataBytes) &&
			d.beginNext(r) {
			r.waiting = r.waiting[1:]
		}
	}
}

// resolve finds the databases of a request.
func (d *archiver) resolve(r *request) {
	// Without this, a primary that has just lost its role would report that it has backed up all of its
	// databases: none.
	if role := d.standing.role; d.Config.Group != "" &&
		r.database == "" &&
		role != ag.RolePrimary &&
		role != ag.RoleSecondary &&
		role != ag.RoleNone {
		d.close(r, errors.New(d.Identity.Pod+" has no role in the group at the moment"))
		return
	}

	// The name would stand for a backup without the group's databases.
	if r.named && d.Config.Group != "" && r.database == "" && !d.seenAs.primary {
		d.close(r, errors.New(d.Identity.Pod+" is not the primary"))
		return
	}

	var skipped string
	for _, db := range d.databases {
		switch {
		case r.database == "":
			usable := db.State != rules.StateOffline &&
				(r.kindFor(db) != chain.Log || db.HasLogs()) &&
				!(r.last && db.System)
			if (db.skipped == "" || db.skipped == skippedAsNew) && usable {
				r.waiting = append(r.waiting, db)
			}
		case !d.names([]string{r.database}, db.Name):
		case r.scheduled && db.skipped != "" && db.skipped != skippedAsNew:
			skipped = ": " + db.skipped
		default:
			r.waiting = append(r.waiting, db)
		}
	}

	r.total = len(r.waiting)
	if r.total == 0 && r.database == "" {
		d.close(r, nil)
	} else if r.total == 0 {
		err := fmt.Errorf("%s does not back up a database named %s%s", d.Identity.Pod, r.database, skipped)
		// a former primary misses the group's databases
		if r.named && (skipped != "" || d.Config.Group == "" || d.seenAs.primary) {
			err = wrongRequest(err)
		}

		d.close(r, err)
	}
}

// beginNext starts or refuses the next backup of a request. It returns false if that has to wait.
func (d *archiver) beginNext(r *request) bool {
	db, s := r.waiting[0], d.situation()

	c := rules.Choice{Database: &db.Database, Kind: chain.Log}
	kind := r.kindFor(db)
	if kind == chain.Full {
		c = db.FullBackup(s, rules.Requested)
		c.CopyOnly = c.CopyOnly || r.copyOnly
	}

	var why string
	switch held := d.heldProblem(s); {
	case held.Reason != "":
		why = held.Message + "; " + held.Remedy
	case d.byName[db.Name] != db:
		why = "it was dropped or renamed, or the primary has changed"
	case db.State != "" && !r.tail:
		why = "it is " + db.State
	case kind == chain.Log && !db.HasLogs():
		why = "it has no log chain, as in SIMPLE recovery"
	case kind == chain.Log && !r.tail && db.LogsPaused(s):
		why = "other software takes its log backups"
	case r.forGroup && (!d.standing.authority || d.term.Epoch != d.standing.office.Epoch):
		return false
	case !d.begin(c, r):
		return false
	case r.progress != nil:
		r.progress("backing up "+db.Name, 100*r.ended/r.total)
	}

	if why != "" {
		d.answer(r, chain.Set{}, fmt.Errorf("cannot take a %s backup of %s: %s", kindLabel(kind), db.Name, why))
	}

	return true
}
