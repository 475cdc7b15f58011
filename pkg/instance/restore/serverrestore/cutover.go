//go:build linux

package serverrestore

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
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
	// round makes the databases poll at once when it changes. lastListedRound is the round in which the
	// sets were last listed.
	round, lastListedRound string
	waitReason             string
}

// update stores the newest cutover request, or clears the state for nil. It also sets round, a label whose every change
// makes the standby poll the store at once.
func (c *cutover) update(request *backup.Cutover, now time.Time) {
	if request == nil {
		*c = cutover{}
		return
	}

	if c.request == nil || c.request.ID != request.ID {
		c.since = now
		c.waitReason = "reading the backups"
	}

	c.request = request
	c.round = request.ID
	// Without data loss, the source is closed meanwhile. So change the label at each cutoverPollInterval, for
	// fastPollDuration.
	if age := now.Sub(c.since); !request.AllowDataLoss && age < fastPollDuration {
		c.round = fmt.Sprint(request.ID, "-", int64(age/cutoverPollInterval))
	}
}

// hasRound reports whether the label is that of a round of the current request.
func (c *cutover) hasRound(label string) bool {
	return label == c.request.ID || strings.HasPrefix(label, c.request.ID+"-")
}

// openIfReady commits a standby to its cutover, if one is requested and nothing is missing. It only saves that decision
// in the record. Later steps recover the databases.
func (r *Recoverer) openIfReady() error {
	cutover := &r.follower.cutover
	if cutover.request == nil {
		return nil
	}

	rec := r.record.Load()
	// The user must first agree to lose the databases that the standby does not have.
	if len(r.follower.databasesLeftBehind(rec)) > 0 {
		return nil
	}

	cutover.waitReason = r.follower.whyNotOpen(rec)
	// With Hold, the request only asks whether the standby is ready.
	if cutover.waitReason != "" || cutover.request.Hold {
		return nil
	}

	until := r.follower.dataTime(rec)

	lacks := r.listLacks(rec)
	err := r.updateRecord(func(next *record) {
		next.Standby.Opened = true

		next.Plan.Lacks = lacks
		next.Plan.Until = until
		if !cutover.request.AllowDataLoss {
			next.Standby.Closure = cutover.request.Closure
		}

		// The databases that the request leaves out (Without) are marked to be dropped.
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
		clear(r.lastAnswers)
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

// whyDatabaseNotReady returns why a cutover cannot open one database of the standby yet, or "". Unless data loss is
// allowed, the database must contain the last backup that the source took after it closed.
func (f *follower) whyDatabaseNotReady(db serverplan.Database) string {
	status := f.statuses[db.Name]
	if !status.Usable {
		return fmt.Sprintf("%s cannot be opened yet: %s",
			db.Name, cmp.Or(db.Failure, status.Problem, "its full backup is not restored"))
	}

	// With data loss, it is enough that one poll for backups has ended since the request. Round labels that poll.
	if f.cutover.request.AllowDataLoss {
		if status.Round != f.cutover.round {
			return db.Name + " is taking the newest backups"
		}

		return ""
	}

	if !slices.ContainsFunc(f.lastBackups.Ends, func(end serverset.End) bool { return end.IsReachedBy(status.Last) }) {
		return db.Name + " does not have its last backup yet" + withPrefix(": ", whyBehind(status))
	}

	return ""
}

// whySourceNotReady returns what a cutover without data loss still needs from the source server, or "". The source must
// have closed to clients for this request (its Closure), and published its last backups. The standby must also know
// each database in those backups.
func (f *follower) whySourceNotReady(rec *record) string {
	request := f.cutover.request
	switch {
	case f.readFailure != "":
		return "cannot read the backups: " + f.readFailure
	case !f.hasSeenLastBackups():
		return "the source has not taken its last backups"
	}

	for _, end := range f.lastBackups.Ends {
		// A missing database does not count if the standby follows only a list of databases, or if the request leaves
		// it out.
		if rec.indexOf(end.Database) < 0 &&
			len(rec.From.Databases) == 0 &&
			!slices.Contains(request.Without, end.Database) {
			return "the standby does not have database " + end.Database + " yet"
		}
	}

	return ""
}

// hasSeenLastBackups reports whether the source has published its last backups for the requested cutover.
func (f *follower) hasSeenLastBackups() bool {
	closure := f.cutover.request.Closure

	return closure != "" && f.lastBackups != nil && f.lastBackups.ID == closure
}

// acceptsRequest reports whether the standby names the cutover request in its report. Every plugin closes the source
// once it sees the ID of a held request there, so the standby must first have read the store for that request.
func (f *follower) acceptsRequest(rec *record) bool {
	request := f.cutover.request
	if request == nil {
		return false
	}

	if !request.Hold {
		return true
	}

	lacksGoodPoll := func(db serverplan.Database) bool {
		status := f.statuses[db.Name]
		isPolled := status.Usable && !slices.Contains(request.Without, db.Name)

		return isPolled && (status.Problem != "" || !f.cutover.hasRound(status.Round))
	}

	return f.readFailure == "" && !slices.ContainsFunc(rec.Plan.Databases, lacksGoodPoll)
}

// withPrefix returns prefix and text, or "" if text is empty.
func withPrefix(prefix, text string) string {
	if text == "" {
		return ""
	}

	return prefix + text
}
