//go:build linux

package serverrestore

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A cutover without data loss reads the store every cutoverPollInterval, because the source is closed meanwhile. After
// fastPollDuration, a person is unlikely to be waiting.
const (
	cutoverPollInterval = 500 * time.Millisecond
	fastPollDuration    = 15 * time.Minute
)

// cutover is the request that a standby works on.
type cutover struct {
	// request is nil if there is none. since is when this run first saw it.
	request *backup.Cutover
	since   time.Time
	// round makes the databases look at once when it changes. listedIn is the round in which the sets were last listed.
	round, listedIn string
	waiting         string
}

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

// openIfReady records the opening once nothing is waited for.
func (r *Recoverer) openIfReady() error {
	c := &r.follower.cutover
	if c.request == nil {
		return nil
	}

	rec := r.record.Load()
	if len(r.follower.databasesLeftBehind(rec)) > 0 {
		return nil
	}

	c.waiting = r.follower.whyNotOpen(rec)
	if c.waiting != "" || c.request.Hold {
		return nil
	}

	until := r.follower.dataTime(rec)
	err := r.updateRecord(func(next *record) {
		next.Standby.Opened = true
		next.Plan.Until = until
		if !c.request.AllowDataLoss {
			next.Standby.Closure = c.request.Closure
		}

		for i, d := range next.Plan.Databases {
			if slices.Contains(c.request.Without, d.Name) {
				next.Results[i].Gone = true
				next.Plan.Excluded = append(slices.Clip(next.Plan.Excluded), archive.Database{
					Name:   d.Name,
					Family: d.Family,
				})
				next.Plan.Notes = append(slices.Clip(next.Plan.Notes), "the cutover has given up database "+d.Name)
			}
		}
	})
	if err == nil {
		r.objects = nil
		clear(r.progress)
		r.Log.Info(
			"Standby is opening", "request", c.request.ID, "allowDataLoss", c.request.AllowDataLoss, "until", until,
		)
	}

	return err
}

// recoverStandbyDatabases recovers the databases of a standby after its cutover, which needs no store. Canceling them
// would drop the data.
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

// whyNotOpen says what keeps the databases from being opened, or returns "".
func (f *follower) whyNotOpen(rec *record) string {
	q := f.cutover.request
	if !q.AllowDataLoss {
		if why := f.whySourceNotReady(rec); why != "" {
			return why
		}
	}

	for _, d := range rec.Plan.Databases {
		s := f.standings[d.Name]
		switch {
		case slices.Contains(q.Without, d.Name):
		case !s.Usable:
			return fmt.Sprintf("%s cannot be opened yet: %s",
				d.Name, cmp.Or(d.Failure, s.Problem, "its full backup is not restored"))
		case q.AllowDataLoss && s.Round != f.cutover.round:
			return d.Name + " is taking the newest backups"
		case q.AllowDataLoss:
		case !slices.ContainsFunc(f.closing.Ends, func(e serverset.End) bool { return e.Database == d.Name }):
			return "the source's primary has taken no last backup of " + d.Name +
				"; to give it up, run the cutover again with --without"
		case !slices.ContainsFunc(f.closing.Ends, func(e serverset.End) bool { return e.Within(s.Last) }):
			return d.Name + " does not have its last backup yet" + withPrefix(": ", whyBehind(s))
		}
	}

	return ""
}

// whySourceNotReady returns "" if the newest set names the last backups of the request's closure, and each
// is that of a known database.
func (f *follower) whySourceNotReady(rec *record) string {
	q := f.cutover.request
	switch {
	case f.problem != "":
		return "cannot read the backups: " + f.problem
	case q.Closure == "" || f.closing == nil || f.closing.ID != q.Closure:
		return "the source has not taken its last backups"
	}

	for _, e := range f.closing.Ends {
		if rec.indexOf(e.Database) < 0 && len(rec.From.Databases) == 0 && !slices.Contains(q.Without, e.Database) {
			return "the standby does not have database " + e.Database + " yet"
		}
	}

	return ""
}

func withPrefix(prefix, text string) string {
	if text == "" {
		return ""
	}

	return prefix + text
}
