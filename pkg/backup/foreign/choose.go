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

// historySelector returns the value of importFrom.database that chooses the backup's history: the name of the
// database, "@", and the first eight digits of its recovery fork. An instance manager that does not know this form
// finds no such database, and so cannot import the wrong history.
func (b *Backup) historySelector() string { return fmt.Sprintf("%s@%.8s", b.Database, b.LastFork) }

var forkSuffix = regexp.MustCompile(`@[0-9A-Fa-f]{8}$`)

// DatabaseNameIn returns the name of the database in a value of importFrom.database.
func DatabaseNameIn(wanted string) string { return forkSuffix.ReplaceAllString(wanted, "") }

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

// Choose returns the backups of the database to import. wanted is the value of importFrom.database: a name, a history
// selector, or empty. If it is empty, Choose takes the database named newName, or else the only one in the files. It
// returns obstacles if no history matches, or if several do.
func (c *Catalog) Choose(wanted, newName string) (*Database, []backup.Obstacle) {
	if database := c.databaseBySelector(wanted); database != nil {
		return database, nil
	}

	names := c.Databases()
	name := cmp.Or(wanted, newName)
	switch {
	case len(c.historiesMatching(name)) > 0: // The files have a database with that name.
	case len(c.CertificateObstacles()) > 0 && (len(names) == 0 || wanted != ""):
		return nil, c.CertificateObstacles()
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

	matching := c.historiesMatching(name)
	if len(matching) == 1 {
		return c.newDatabase(matching[0], matching[0].spellingOf(name)), nil
	}

	slices.SortStableFunc(matching, func(a, b history) int {
		return cmp.Compare(b.newestBackup().Finished, a.newestBackup().Finished)
	})

	var texts, selectors []string
	for _, h := range matching {
		texts = append(texts, h.String())
		selectors = append(selectors, h.newestBackup().historySelector())
	}

	selectors = slices.Sorted(slices.Values(selectors[:min(len(matching), maxNamed)]))

	return nil, newObstacle(backup.ObstacleDatabase, "set importFrom.database to "+strings.Join(selectors, " or "),
		"the files have %d histories of %s, as a database and its copy have: %s",
		len(matching), name, humanize.Some(texts, maxNamed))
}

// Continue returns the backups for an import that has restored up to the set last, or nil if there are none. It never
// changes to another history. wanted is the value that [Catalog.Choose] got.
func (c *Catalog) Continue(wanted string, last chain.Set) *Database {
	if database := c.databaseBySelector(wanted); database != nil {
		return database
	}

	hasSameName := func(b *Backup) bool { return strings.EqualFold(b.Database, last.Database) }
	isLastSet := func(b *Backup) bool { return b.ID == last.ID }
	hasSameForkAndName := func(b *Backup) bool { return b.hasSameFork(&last) && hasSameName(b) }
	isNextLog := func(b *Backup) bool { return b.isLogRightAfter(&last) && (hasSameName(b) || b.hasSameFork(&last)) }

	// The source can have deleted the last set, and all others of its name or its fork, so weaker matches follow.
	for _, match := range []func(*Backup) bool{isLastSet, hasSameForkAndName, isNextLog} {
		if h, _ := c.findBackup(match); h != nil {
			database := c.newDatabase(h, last.Database)
			database.selectedByUser = wanted != DatabaseNameIn(wanted)

			return database
		}
	}

	if database := c.newDatabase(nil, last.Database); len(database.otherHistories) > 0 {
		return database
	}

	return nil
}

// findBackup returns the first backup that matches together with its history, or two nils.
func (c *Catalog) findBackup(match func(*Backup) bool) (history, *Backup) {
	for _, h := range c.histories {
		if i := slices.IndexFunc(h, match); i >= 0 {
			return h, h[i]
		}
	}

	return nil, nil
}

// databaseBySelector returns the database whose history wanted selects, or nil if wanted is no backup's selector.
func (c *Catalog) databaseBySelector(wanted string) *Database {
	h, b := c.findBackup(func(b *Backup) bool { return strings.EqualFold(b.historySelector(), wanted) })
	if h == nil {
		return nil
	}

	d := c.newDatabase(h, b.Database)
	d.selectedByUser = true

	return d
}

// historiesMatching returns the histories that a database name can mean, including those that may continue one of
// them after a rename. Letter case is ignored, unless some database family has the exact spelling. Then the other
// families do not match, as on a case-sensitive server.
func (c *Catalog) historiesMatching(name string) (matching []history) {
	exactFamilies := map[string]bool{}
	for _, b := range c.backups {
		if b.Database == name {
			exactFamilies[b.Family] = true
		}
	}

	for _, h := range c.histories {
		hasName := h.spellingOf(name) != "" && (len(exactFamilies) == 0 || exactFamilies[h[0].Family])
		if hasName || slices.ContainsFunc(matching, h.mayContinue) {
			matching = append(matching, h)
		}
	}

	return matching
}

// newDatabase returns the database with the history own. If a log backup of that history crosses a recovery fork, the
// backups that other histories have from before the fork point are common to both, so the database gets them too.
func (c *Catalog) newDatabase(own history, name string) *Database {
	database := &Database{Name: name, catalog: c, ownHistory: own, backups: slices.Clone(own)}
	database.otherHistories = slices.DeleteFunc(c.historiesMatching(name), func(h history) bool {
		return slices.Equal(h, own)
	})

	// The list grows during the loop, because an added log backup can cross an earlier fork.
	otherBackups := slices.Concat(database.otherHistories...)
	for i := 0; i < len(database.backups); i++ {
		log := database.backups[i]
		if !log.isLogAcrossFork() {
			continue
		}

		otherBackups = slices.DeleteFunc(otherBackups, func(b *Backup) bool {
			isBeforeFork := b.LastFork == log.FirstFork && !log.ForkPointLSN.Less(b.LastLSN)
			if isBeforeFork {
				database.backups = append(database.backups, b)
			}

			return isBeforeFork
		})
	}

	database.orderBackups()

	return database
}
