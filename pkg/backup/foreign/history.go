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

// groupIntoHistories divides the backups of user databases.
func groupIntoHistories(backups []*Backup) (all []history) {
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

	for _, p := range parts {
		if i := slices.IndexFunc(all, p.hasReplaced); i >= 0 {
			all[i] = append(all[i], p...)
		} else {
			all = append(all, p)
		}
	}

	return all
}

func (h history) splitBy(key func(*Backup) string) (parts []history) {
	index := map[string]int{}
	for _, b := range h {
		k := key(b)
		if _, seen := index[k]; !seen {
			index[k], parts = len(parts), append(parts, nil)
		}

		parts[index[k]] = append(parts[index[k]], b)
	}

	return parts
}

// isOneDatabase reports whether each change of name within a fork is a rename. Database files that were copied and
// attached can have the fork of their original.
func (h history) isOneDatabase() bool {
	for i := 1; i < len(h); i++ {
		if !strings.EqualFold(h[i-1].Database, h[i].Database) && !h[i:].continuesChainOf(h[:i]) {
			return false
		}
	}

	return true
}

// continuesChainOf reports whether backups were taken later of the same database on the same server, and go on
// with the earlier chain.
func (h history) continuesChainOf(earlier history) bool {
	first, end := h[0], earlier.newestBackup()
	if first.Finished < end.Finished ||
		!earlier.hasBackup(func(b *Backup) bool { return b.Source == first.Source && b.Binding == first.Binding }) {
		return false
	}

	truncates := func(b *Backup) bool { return b.Kind == chain.Log && !b.CopyOnly }
	for _, next := range h {
		switch {
		case next.Kind == chain.Log && !end.LastLSN.Less(next.FirstLSN):
			// One database does not back up the same log twice.
			return !earlier.hasBackup(func(b *Backup) bool { return truncates(b) && next.FirstLSN.Less(b.LastLSN) })
		case next.Kind == chain.Differential &&
			earlier.hasBackup(func(b *Backup) bool { return b.ID == next.BaseGUID }):
			return true
		}
	}

	return false
}

// hasReplaced reports whether a fork has taken the place of a history, by a restore or a forced failover: one of its
// servers went on under the same name, and the older fork has no later backup.
func (h history) hasReplaced(older history) bool {
	first, end := h[0], older.newestBackup()

	return first.Family == end.Family && first.Database == end.Database && end.Finished <= first.Finished &&
		older.hasBackup(func(b *Backup) bool { return b.Source == first.Source })
}

// mayContinue reports whether a history can be an older one after a rename, although no backup connects them.
func (h history) mayContinue(older history) bool {
	end := older.newestBackup()
	return h[0].hasSameFork(&end.Set) && end.Finished < h[0].Finished && end.LastLSN.Less(h.newestBackup().LastLSN)
}

func (b *Backup) hasSameFork(s *chain.Set) bool {
	return b.Family == s.Family && b.LastFork == s.LastFork
}

// currentName is the newest one, in the spelling of the first backup that has it.
func (h history) currentName() string { return h.spellingOf(h.newestBackup().Database) }

// spellingOf returns a name as the backups have it, or "" if none has.
func (h history) spellingOf(name string) string {
	if i := slices.IndexFunc(h, func(b *Backup) bool { return isSameName(b.Database, name) }); i >= 0 {
		return h[i].Database
	}

	return ""
}

// renameAndForkNotes tell of the last rename and the last new fork.
func (h history) renameAndForkNotes() []string {
	var renamed, forked string
	for i := 1; i < len(h); i++ {
		a := h[i-1]
		b := h[i]
		if !strings.EqualFold(a.Database, b.Database) {
			renamed = fmt.Sprintf("%s was renamed to %s before the backup in %s; the backups of both names count",
				a.Database, b.Database, b.File)
		}

		if a.LastFork != b.LastFork {
			forked = fmt.Sprintf("%s was restored on %s, or had a forced failover, before the backup in %s; "+
				"the import lacks the commits that this has undone. "+
				"For the earlier state, import only the files up to %s", b.Database, b.Source, b.File, a.File)
		}
	}

	return slices.DeleteFunc([]string{renamed, forked}, func(note string) bool { return note == "" })
}
