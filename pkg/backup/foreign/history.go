package foreign

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// history is the backups of one database, the newest last. Its identity is the recovery fork: the
// replicas of a group share that, a rename keeps it, and a restored copy gets its own. The family alone
// does not tell a copy from its original.
type history []*Backup

func (h history) newestBackup() *Backup { return h[len(h)-1] }

func (h history) hasBackup(match func(*Backup) bool) bool { return slices.ContainsFunc(h, match) }

// String describes a history for the person who chooses.
func (h history) String() string {
	b := h.newestBackup()
	return fmt.Sprintf("%s from %s until %s (%s)", b.historySelector(), b.Source, b.Finished, b.File)
}

// groupIntoHistories divides the backups of user databases into histories. It splits them by recovery fork, and by name
// where a fork holds several databases. Then it joins each fork to the history that it has replaced, if there is one.
func groupIntoHistories(backups []*Backup) (histories []history) {
	sorted := slices.DeleteFunc(slices.Clone(backups), func(b *Backup) bool { return isSystemDatabase(b.Database) })
	slices.SortStableFunc(sorted, func(a, b *Backup) int {
		return cmp.Or(a.LastLSN.Compare(b.LastLSN), cmp.Compare(a.Finished, b.Finished))
	})

	var parts []history
	for _, fork := range history(sorted).splitBy(func(b *Backup) string { return b.Family + " " + b.LastFork }) {
		if fork.isOneDatabase() {
			parts = append(parts, fork)
		} else {
			parts = append(parts, fork.splitBy(func(b *Backup) string { return strings.ToLower(b.Database) })...)
		}
	}

	slices.SortStableFunc(parts, func(a, b history) int { return cmp.Compare(a[0].Finished, b[0].Finished) })

	for _, part := range parts {
		if i := slices.IndexFunc(histories, part.hasReplaced); i >= 0 {
			histories[i] = append(histories[i], part...)
		} else {
			histories = append(histories, part)
		}
	}

	return histories
}

// splitBy groups the backups by a key. The groups are in the order of their first backups.
func (h history) splitBy(key func(*Backup) string) (parts []history) {
	index := map[string]int{}
	for _, b := range h {
		k := key(b)
		if _, seen := index[k]; !seen {
			index[k] = len(parts)
			parts = append(parts, nil)
		}

		parts[index[k]] = append(parts[index[k]], b)
	}

	return parts
}

// isOneDatabase reports whether the backups of one recovery fork all belong to one database. Where the name changes,
// the later backups must continue the chain of the earlier ones, as after a rename. Otherwise they can be of a copy
// that was attached under another name, which keeps the fork.
func (h history) isOneDatabase() bool {
	for i := 1; i < len(h); i++ {
		if !strings.EqualFold(h[i-1].Database, h[i].Database) && !h[i:].continuesChainOf(h[:i]) {
			return false
		}
	}

	return true
}

// continuesChainOf reports whether the backups in h continue the backup chain of an earlier history. They must be
// newer, and of the same database on the same server. A log backup must follow on from the earlier log, or a
// differential must have its base there.
func (h history) continuesChainOf(earlier history) bool {
	first := h[0]
	end := earlier.newestBackup()
	// Source is the server that took the backup, and Binding is the GUID of the database on that server.
	isSameDatabase := func(b *Backup) bool { return b.Source == first.Source && b.Binding == first.Binding }

	if first.Finished < end.Finished || !earlier.hasBackup(isSameDatabase) {
		return false
	}

	truncatesLog := func(b *Backup) bool { return b.Kind == chain.Log && !b.CopyOnly }
	for _, next := range h {
		switch {
		case next.Kind == chain.Log && !end.LastLSN.Less(next.FirstLSN):
			// One database does not back up the same log twice.
			return !earlier.hasBackup(func(b *Backup) bool { return truncatesLog(b) && next.FirstLSN.Less(b.LastLSN) })
		case next.Kind == chain.Differential &&
			earlier.hasBackup(func(b *Backup) bool { return b.ID == next.BaseGUID }):
			return true
		}
	}

	return false
}

// hasReplaced reports whether the history h has taken the place of an older one, by a restore or a forced failover. The
// sign is that h begins after the older history's last backup, with the same database name, on one of the same servers.
func (h history) hasReplaced(older history) bool {
	first := h[0]
	olderEnd := older.newestBackup()

	isSameDatabase := first.Family == olderEnd.Family && first.Database == olderEnd.Database
	beginsAfterOlder := olderEnd.Finished <= first.Finished

	return isSameDatabase && beginsAfterOlder &&
		older.hasBackup(func(b *Backup) bool { return b.Source == first.Source })
}

// mayContinue reports whether h may be the continuation of an older history under a new database name, although no
// backup connects them. It must be on the same recovery fork, and later in both time and LSN.
func (h history) mayContinue(older history) bool {
	end := older.newestBackup()
	return h[0].hasSameFork(&end.Set) && end.Finished < h[0].Finished && end.LastLSN.Less(h.newestBackup().LastLSN)
}

func (b *Backup) hasSameFork(s *chain.Set) bool {
	return b.Family == s.Family && b.LastFork == s.LastFork
}

// currentName returns the newest name of the database, as the first backup with that name spells it.
func (h history) currentName() string { return h.spellingOf(h.newestBackup().Database) }

// spellingOf returns a database name in the letter case that the backups use, or "" if no backup has that name.
func (h history) spellingOf(name string) string {
	if i := slices.IndexFunc(h, func(b *Backup) bool { return isSameName(b.Database, name) }); i >= 0 {
		return h[i].Database
	}

	return ""
}

// renameAndForkNotes returns the notes that tell the user of the last rename and of the last new recovery fork.
func (h history) renameAndForkNotes() []string {
	var renamed, forked string
	for i := 1; i < len(h); i++ {
		previous := h[i-1]
		current := h[i]
		if !strings.EqualFold(previous.Database, current.Database) {
			renamed = fmt.Sprintf("%s was renamed to %s before the backup in %s; the backups of both names count",
				previous.Database, current.Database, current.File)
		}

		if previous.LastFork != current.LastFork {
			forked = fmt.Sprintf("%s was restored on %s, or had a forced failover, before the backup in %s; "+
				"the import lacks the commits that this has undone. "+
				"For the earlier state, import only the files up to %s",
				current.Database, current.Source, current.File, previous.File)
		}
	}

	return slices.DeleteFunc([]string{renamed, forked}, func(note string) bool { return note == "" })
}
