//go:build linux

package serverrestore

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A cutover without data loss reads the store every cutoverPollInterval, because the source is closed meanwhile. After
// fastPollDuration, a user is unlikely to be waiting.
const (
	cutoverPollInterval = 500 * time.Millisecond
	fastPollDuration    = 15 * time.Minute
)

// cutover is the request that a standby works on.
type cutover struct {
	// request is nil if there is none. since is when this run first saw it.
	request *backup.Cutover
	since   time.Time
	// round makes the databases poll at once when it changes. listedIn is the round in which the sets were last listed.
	round, listedIn string
	waiting         string
}

// update takes the newest cutover request, or nil. For a cutover without data loss, it changes round at each
// cutoverPollInterval, which makes the standby poll the store that often.
func (c *cutover) update(request *backup.Cutover, now time.Time) {
	if request == nil {
		*c = cutover{}
		return
	}

	if c.request == nil || c.request.ID != request.ID {
		c.since = now
		c.waiting = "reading the backups"
	}

	c.request = request
	c.round = request.ID
	if age := now.Sub(c.since); !request.AllowDataLoss && age < fastPollDuration {
		c.round = fmt.Sprint(request.ID, "-", int64(age/cutoverPollInterval))
	}
}

// openIfReady records that the standby is opened, if a cutover is requested and nothing keeps it waiting. The databases
// are recovered in later steps.
func (r *Recoverer) openIfReady() error {
	cutover := &r.follower.cutover
	if cutover.request == nil {
		return nil
	}

	rec := r.record.Load()
	if len(r.follower.databasesLeftBehind(rec)) > 0 {
		return nil
	}

	cutover.waiting = r.follower.whyNotOpen(rec)
	if cutover.waiting != "" || cutover.request.Hold {
		return nil
	}

	until := r.follower.dataTime(rec)
	err := r.updateRecord(func(next *record) {
		next.Standby.Opened = true
		next.Plan.Until = until
		if !cutover.request.AllowDataLoss {
			next.Standby.Closure = cutover.request.Closure
		}

		for i, db := range next.Plan.Databases {
			if slices.Contains(cutover.request.Without, db.Name) {
				next.Results[i].Gone = true
				next.Plan.Excluded = append(slices.Clip(next.Plan.Excluded), archive.Database{
					Name:   db.Name,
					Family: db.Family,
				})
				next.Plan.Notes = append(slices.Clip(next.Plan.Notes), "the cutover has given up database "+db.Name)
			}
		}
	})
	if err == nil {
		r.objects = nil
		clear(r.progress)
		r.Log.Info(
			"Standby is opening", "request", cutover.request.ID, "allowDataLoss", cutover.request.AllowDataLoss,
			"until", until,
		)
	}

	return err
}

// recoverStandbyDatabases recovers the databases of a standby after its cutover, which needs no store. Canceling their
// restores would drop the data. For a server that is no standby, it is done at once.
func (r *Recoverer) recoverStandbyDatabases() (done bool, err error) {
	if !r.record.Load().From.Follow {
		return true, nil
	}

	if done, err = r.dropGoneDatabases(); err != nil || !done {
		return false, err
	}

	running, err := r.driveRestores(ag.RecoverTask{})

	return running == 0, err
}

// whyNotOpen returns what keeps the cutover from opening the databases, or "".
func (f *follower) whyNotOpen(rec *record) string {
	request := f.cutover.request
	if !request.AllowDataLoss {
		if why := f.whySourceNotReady(rec); why != "" {
			return why
		}
	}

	for _, db := range rec.Plan.Databases {
		if slices.Contains(request.Without, db.Name) {
			continue
		}

		if why := f.whyDatabaseNotReady(db); why != "" {
			return why
		}
	}

	return ""
}

// whyDatabaseNotReady returns what keeps the cutover from opening one database, or "".
func (f *follower) whyDatabaseNotReady(db serverplan.Database) string {
	standing := f.standings[db.Name]
	if !standing.Usable {
		return fmt.Sprintf("%s cannot be opened yet: %s",
			db.Name, cmp.Or(db.Failure, standing.Problem, "its full backup is not restored"))
	}

	// With data loss, one poll after the request is enough.
	if f.cutover.request.AllowDataLoss {
		if standing.Round != f.cutover.round {
			return db.Name + " is taking the newest backups"
		}

		return ""
	}

	lastBackups := f.closing.Ends
	if !slices.ContainsFunc(lastBackups, func(end serverset.End) bool { return end.Database == db.Name }) {
		return "the source's primary has taken no last backup of " + db.Name +
			"; to give it up, run the cutover again with --without"
	}

	if !slices.ContainsFunc(lastBackups, func(end serverset.End) bool { return end.IsReachedBy(standing.Last) }) {
		return db.Name + " does not have its last backup yet" + withPrefix(": ", whyBehind(standing))
	}

	return ""
}

// whySourceNotReady returns what a cutover without data loss still needs from the source, or "". The newest server set
// must name the last backups of the request's closure, and the standby must know each of their databases.
func (f *follower) whySourceNotReady(rec *record) string {
	request := f.cutover.request
	switch {
	case f.problem != "":
		return "cannot read the backups: " + f.problem
	case request.Closure == "" || f.closing == nil || f.closing.ID != request.Closure:
		return "the source has not taken its last backups"
	}

	for _, end := range f.closing.Ends {
		if rec.indexOf(end.Database) < 0 &&
			len(rec.From.Databases) == 0 &&
			!slices.Contains(request.Without, end.Database) {
			return "the standby does not have database " + end.Database + " yet"
		}
	}

	return ""
}

// withPrefix returns prefix and text, or "" if text is empty.
func withPrefix(prefix, text string) string {
	if text == "" {
		return ""
	}

	return prefix + text
}
