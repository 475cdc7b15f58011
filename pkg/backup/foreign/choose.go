package foreign

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// historySelector is the value of importFrom.database that chooses the backup's history: its name, and the start
// of its recovery fork.
// An instance manager that does not know this form finds no such database, and so cannot import another history.
func (b *Backup) historySelector() string { return fmt.Sprintf("%s@%.8s", b.Database, b.LastFork) }

var forkSuffix = regexp.MustCompile(`@[0-9A-Fa-f]{8}$`)

// NameIn returns the name of the database in a value of importFrom.database.
func NameIn(wanted string) string { return forkSuffix.ReplaceAllString(wanted, "") }

// withoutPadding removes the spaces at the end of a database's name, which are invisible in a list of names.
func withoutPadding(name string) string { return strings.TrimRight(name, " ") }

// isSameName reports whether two names differ at most in letter case and in spaces at their ends.
func isSameName(a, b string) bool { return strings.EqualFold(withoutPadding(a), withoutPadding(b)) }

// listNames lists databases for a person who must choose one. It quotes a name that begins or ends with a space.
func listNames(names []string) string {
	shown := slices.Clone(names)
	for i, name := range shown {
		if strings.TrimSpace(name) != name {
			shown[i] = strconv.Quote(name)
		}
	}

	return humanize.Some(shown, maxNamed)
}

// Databases returns the names of the user databases, in order.
func (c *Catalog) Databases() (names []string) {
	for _, h := range c.histories {
		names = append(names, h.currentName())
	}

	slices.Sort(names)

	return slices.Compact(names)
}

// Choose returns the backups of the database that wanted names or selects. Without that it takes the only database, or
// the one named like the new one. It refuses if several histories fit.
func (c *Catalog) Choose(wanted, newName string) (*Database, []backup.Obstacle) {
	if d := c.databaseBySelector(wanted); d != nil {
		return d, nil
	}

	names := c.Databases()
	name := cmp.Or(wanted, newName)
	switch {
	case len(c.historiesMatching(name)) > 0:
	case len(c.Locked()) > 0 && (len(names) == 0 || wanted != ""):
		return nil, c.Locked()
	case len(names) == 0:
		return nil, c.explainNoUserDatabase()
	case wanted != "":
		return nil, newObstacle(backup.ObstacleDatabase, "they have: "+listNames(names),
			"the files have no backup of a user database %s", wanted)
	case len(names) > 1:
		return nil, newObstacle(backup.ObstacleDatabase, "name one in importFrom.database",
			"the files have backups of several databases: %s", listNames(names))
	default:
		name = names[0]
	}

	fit := c.historiesMatching(name)
	if len(fit) == 1 {
		return c.newDatabase(fit[0], fit[0].spellingOf(name)), nil
	}

	slices.SortStableFunc(fit, func(a, b history) int {
		return cmp.Compare(b.newestBackup().Finished, a.newestBackup().Finished)
	})

	var texts, selectors []string
	for _, h := range fit {
		texts, selectors = append(texts, h.String()), append(selectors, h.newestBackup().historySelector())
	}

	selectors = slices.Sorted(slices.Values(selectors[:min(len(fit), maxNamed)]))

	return nil, newObstacle(backup.ObstacleDatabase, "set importFrom.database to "+strings.Join(selectors, " or "),
		"the files have %d histories of %s, as a database and its copy have: %s",
		len(fit), name, humanize.Some(texts, maxNamed))
}

// Continue returns the backups for an import that has restored up to a set, or nil if there are none. It never changes
// to another history. wanted is as it was for [Catalog.Choose].
func (c *Catalog) Continue(wanted string, last chain.Set) *Database {
	if d := c.databaseBySelector(wanted); d != nil {
		return d
	}

	named := func(b *Backup) bool { return strings.EqualFold(b.Database, last.Database) }
	// The source can have deleted the set, and all others of its name or its fork.
	for _, match := range []func(*Backup) bool{
		func(b *Backup) bool { return b.ID == last.ID },
		func(b *Backup) bool { return b.hasSameFork(&last) && named(b) },
		func(b *Backup) bool {
			return b.Kind == chain.Log &&
				b.FirstFork == last.LastFork &&
				b.FirstLSN == last.LastLSN &&
				(named(b) || b.hasSameFork(&last))
		},
	} {
		if h, _ := c.findBackup(match); h != nil {
			d := c.newDatabase(h, last.Database)
			d.selectedByUser = wanted != NameIn(wanted)

			return d
		}
	}

	if d := c.newDatabase(nil, last.Database); len(d.otherHistories) > 0 {
		return d
	}

	return nil
}

func (c *Catalog) findBackup(match func(*Backup) bool) (history, *Backup) {
	for _, h := range c.histories {
		if i := slices.IndexFunc(h, match); i >= 0 {
			return h, h[i]
		}
	}

	return nil, nil
}

// databaseBySelector returns nil unless wanted is the selector of a backup.
func (c *Catalog) databaseBySelector(wanted string) *Database {
	h, b := c.findBackup(func(b *Backup) bool { return strings.EqualFold(b.historySelector(), wanted) })
	if h == nil {
		return nil
	}

	d := c.newDatabase(h, b.Database)
	d.selectedByUser = true

	return d
}

// historiesMatching returns the histories that a name can mean. Letter case decides only between families, as on a
// case-sensitive server.
func (c *Catalog) historiesMatching(name string) (fit []history) {
	exact := map[string]bool{}
	for _, b := range c.backups {
		if b.Database == name {
			exact[b.Family] = true
		}
	}

	for _, h := range c.histories {
		if (h.spellingOf(name) != "" && (len(exact) == 0 || exact[h[0].Family])) ||
			slices.ContainsFunc(fit, h.mayContinue) {
			fit = append(fit, h)
		}
	}

	return fit
}

// newDatabase adds to a history the backups that it shares with another, up to the point at which one of its
// logs leaves that.
func (c *Catalog) newDatabase(h history, name string) *Database {
	d := &Database{Name: name, catalog: c, ownHistory: h, backups: slices.Clone(h)}

	d.otherHistories = slices.DeleteFunc(c.historiesMatching(name), func(o history) bool { return slices.Equal(o, h) })
	rest := slices.Concat(d.otherHistories...)
	for i := 0; i < len(d.backups); i++ {
		if log := d.backups[i]; log.Kind == chain.Log && log.FirstFork != log.LastFork {
			rest = slices.DeleteFunc(rest, func(b *Backup) bool {
				shared := b.LastFork == log.FirstFork && !log.ForkPointLSN.Less(b.LastLSN)
				if shared {
					d.backups = append(d.backups, b)
				}

				return shared
			})
		}
	}

	d.orderBackups()

	return d
}
