package foreign

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// Database is the backups of one database in a [Catalog].
type Database struct {
	// Name is the one that it was chosen by. The sets of its plans all have that name.
	Name    string
	catalog *Catalog
	// backups are in order, the newest last.
	backups []*Backup
	// ownHistory is its history, and others are those that the name fits too. selected is true if the user has
	// chosen among them.
	ownHistory     history
	otherHistories []history
	selectedByUser bool
}

// SourceName returns the name that the database had on its server at its newest backup.
func (d *Database) SourceName() string {
	if len(d.ownHistory) == 0 {
		return d.Name
	}

	return d.ownHistory.newestBackup().Database
}

// chainSet returns a backup for package chain, which knows a database by its name.
func (d *Database) chainSet(b *Backup) chain.Set {
	s := b.Set
	s.Database = d.Name

	return s
}

// orderBackups gives the backups times that rise with their LSNs. The source's clock has whole seconds, and goes
// back in autumn.
func (d *Database) orderBackups() {
	isLog := func(b *Backup) int { return strings.Count(string(b.Kind), string(chain.Log)) }
	slices.SortStableFunc(d.backups, func(a, b *Backup) int {
		return cmp.Or(
			a.LastLSN.Compare(b.LastLSN),
			cmp.Compare(isLog(a), isLog(b)),
			a.Finish.Compare(b.Finish),
			a.FirstLSN.Compare(b.FirstLSN),
		)
	})

	reached := map[string]time.Time{}
	for _, b := range d.backups {
		for _, fork := range []string{b.FirstFork, b.LastFork} {
			if !b.Finish.After(reached[fork]) {
				b.Finish = reached[fork].Add(time.Millisecond)
			}
		}

		b.End = b.Finish
		reached[b.LastFork] = b.Finish
	}

	slices.SortStableFunc(d.backups, func(a, b *Backup) int { return a.Finish.Compare(b.Finish) })
}

// Archive returns the sets that can be restored. A log that crosses a recovery fork shows where that
// began, as a term would.
func (d *Database) Archive() (a chain.Archive) {
	forks := chain.Term{Forced: true}
	for _, b := range d.backups {
		if b.Flaw == "" {
			a.Sets = append(a.Sets, d.chainSet(b))
		}

		if b.Kind == chain.Log && b.FirstFork != b.LastFork {
			forks.Databases = append(forks.Databases, chain.TermDatabase{
				Fork:         b.LastFork,
				ParentFork:   b.FirstFork,
				ForkPointLSN: b.ForkPointLSN,
			})
		}
	}

	a.Terms = []chain.Term{forks}

	return a
}

// Backup returns the one with an ID, or nil.
func (d *Database) Backup(id string) *Backup {
	if i := slices.IndexFunc(d.backups, func(b *Backup) bool { return b.ID == id }); i >= 0 {
		return d.backups[i]
	}

	return nil
}

// Locate gives a position the times that its set has among these backups, which change as files come and go.
func (d *Database) Locate(at chain.Position) chain.Position {
	if b := d.Backup(at.Last.ID); b != nil {
		at.Last = b.Set
	}

	at.Last.Database = d.Name

	return at
}

// LeftOut names the files that give nothing, each with its reason. Backups that are only older than those
// needed are not named.
func (d *Database) LeftOut() []string {
	var others []string
	for _, h := range d.otherHistories {
		others = append(others, h.String()+" is another history")
	}

	return slices.Concat(others, d.catalog.leftOut, d.flawsAbove(chain.LSN{}))
}

// flawsAbove returns those of the backups that end above an LSN.
func (d *Database) flawsAbove(above chain.LSN) (all []string) {
	for _, b := range d.backups {
		if b.Flaw != "" && above.Less(b.LastLSN) && !slices.Contains(all, b.Flaw) {
			all = append(all, b.Flaw)
		}
	}

	return all
}

// Plan returns the steps to the newest backup that can be restored, or why there are none.
func (d *Database) Plan() (chain.Restore, []backup.Obstacle) {
	r, err := chain.Plan(d.Archive(), d.Name, time.Time{}, nil)
	if err == nil {
		r.Notes = nil // they have the times of an archive
		return r, nil
	}

	var all []backup.Obstacle
	for _, b := range d.backups {
		if b.Kind == chain.Full && len(all) < maxNamed {
			all = append(all, b.flawObstacle("copy all files of that backup again, or take a new full backup")...)
		}
	}

	if len(all) == 0 {
		all = newObstacle(backup.ObstacleTime, "add the full backup that the others continue",
			"the files have no full backup of %s", d.Name)
	}

	return r, append(all, d.unreadableFilesSince(time.Time{})...)
}

// Incomplete is [Database.Gap] for an import that no cutover ends. Every backup that cannot be read counts, because the
// time of a file in a store is that of its upload.
func (d *Database) Incomplete(last chain.Set) []backup.Obstacle {
	all := d.Gap(last)

	return append(all, slices.DeleteFunc(d.unreadableFilesSince(time.Time{}), func(o backup.Obstacle) bool {
		return slices.Contains(all, o)
	})...)
}

// Gap says why the files have, or may have, more than a database that was restored up to a set. It is
// empty if they do not.
// Another history counts while it has the newest backup, because the source may have moved there.
func (d *Database) Gap(last chain.Set) []backup.Obstacle {
	all := d.gapInOwnHistory(last)
	for _, h := range d.otherHistories {
		end := h.newestBackup()
		later := func(b *Backup) bool {
			return cmp.Or(b.Modified.Compare(end.Modified), cmp.Compare(b.Finished, end.Finished)) >= 0
		}
		if !d.selectedByUser && !d.ownHistory.hasBackup(later) {
			return append(all, newObstacle(backup.ObstacleDatabase,
				"if that is a copy, take a log backup of the original; otherwise "+remedyImportInstead(h),
				"the newest backup is of another history: %s", h)...)
		}
	}

	return all
}

func remedyImportInstead(h history) string {
	return "cancel the import, and start one with importFrom.database " + h.newestBackup().historySelector()
}

func (d *Database) gapInOwnHistory(last chain.Set) (all []backup.Obstacle) {
	const bridge = "take a differential backup, which bridges the gap"
	at := slices.IndexFunc(d.backups, func(b *Backup) bool { return b.ID == last.ID })

	var since time.Time
	var next *Backup
	for i, b := range d.backups {
		switch {
		case i == at:
			since = b.Modified
		case b.Kind == "":
		case b.LastFork == last.LastFork && !last.LastLSN.Less(b.LastLSN):
		case b.LastFork != last.LastFork && !b.Finish.After(last.Finish):
		case b.Flaw != "" && len(all) < maxNamed:
			all = append(all, b.flawObstacle("copy it again, or "+bridge)...)
		case next == nil:
			next = b
		}
	}

	switch {
	case next == nil || len(all) > 0:
	case next.Kind == chain.Log && next.FirstFork == last.LastFork && next.FirstLSN == last.LastLSN:
		all = newObstacle(backup.ObstacleTime, "", "the backup in %s is not restored yet", next.File)
	case next.Kind == chain.Differential && d.Backup(next.BaseGUID) == nil:
		all = newObstacle(backup.ObstacleTime, "add that, or take a new full backup",
			"the differential backup in %s continues a full backup that is not among the files", next.File)
	case next.Kind == chain.Log && next.FirstFork == last.LastFork && last.LastLSN.Less(next.FirstLSN):
		all = newObstacle(backup.ObstacleTime, "add it if another job has written it elsewhere, or "+bridge,
			"a log backup is missing: the backups reach LSN %s, and %s begins at LSN %s",
			last.LastLSN, next.File, next.FirstLSN)
	default:
		all = newObstacle(backup.ObstacleTime, "take a new full backup",
			"the backup in %s does not continue the others, which reach LSN %s", next.File, last.LastLSN)
	}

	return append(all, d.unreadableFilesSince(since)...)
}

// unreadableFilesSince names the files that cannot be read and are not older than a time.
func (d *Database) unreadableFilesSince(since time.Time) (all []backup.Obstacle) {
	for _, f := range d.catalog.doubtful {
		if !f.Modified.Before(since) && len(all) < maxNamed {
			all = append(all, f.problemObstacle("if it is not needed, remove it")...)
		}
	}

	return all
}

// NoTail is what a cutover waits for at its start.
func NoTail(name string) string { return "the files have no log backup named '" + name + "' yet" }

// Awaits says what a cutover without data loss waits for, or returns "" if a database that was restored
// up to a set has every commit of its source. That needs the log backup with a name, which has closed the
// source and is the newest backup of all.
func (d *Database) Awaits(name string, last chain.Set) string {
	isTail := func(b *Backup) bool { return b.Kind == chain.Log && b.Name == name }
	var tail *Backup
	for _, b := range d.backups {
		if isTail(b) {
			tail = b
		}
	}

	if tail == nil {
		if h, b := d.catalog.findBackup(isTail); h != nil {
			return fmt.Sprintf("the backup in %s is of another history, from %s; "+
				"run the statement on the server that this import follows, or %s",
				b.File, b.Source, remedyImportInstead(h))
		}

		return NoTail(name)
	}

	after := slices.IndexFunc(d.backups, func(b *Backup) bool {
		return (tail.LastLSN.Less(b.LastLSN) && b.LastFork == tail.LastFork) ||
			(b.LastFork != tail.LastFork && b.Finish.After(tail.Finish))
	})
	switch gap := d.gapInOwnHistory(last); {
	case !tail.Offline:
		return fmt.Sprintf("the backup in %s was taken without NORECOVERY, so the source still accepts writes; "+
			"run the statement as it is", tail.File)
	case after >= 0:
		return fmt.Sprintf(
			"the source was opened again after the backup in %s, because %s is newer; run the statement again",
			tail.File, d.backups[after].File,
		)
	case len(gap) > 0:
		return gap[0].String()
	case last.LastLSN != tail.LastLSN || last.LastFork != tail.LastFork:
		return "the backup in " + tail.File + " is not restored yet"
	}

	return ""
}
