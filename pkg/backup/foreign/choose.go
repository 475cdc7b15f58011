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

// DatabaseNameIn returns the database's name in a value of importFrom.database, without the suffix that selects a
// recovery fork. For "shop@1a2b3c4d" it returns "shop".
func DatabaseNameIn(selector string) string { return forkSuffix.ReplaceAllString(selector, "") }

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

	return humanize.Some(shown, maxNamesInMessage)
}

// Databases returns the names of the user databases, in order.
func (c *Catalog) Databases() (names []string) {
	for _, h := range c.histories {
		names = append(names, h.currentName())
	}

	slices.Sort(names)

	return slices.Compact(names)
}

// Choose returns the backups of the database to import, or the obstacles if no database or several match. requestedName
// is the value of importFrom.database: a name, "name@fork", or empty. If it is empty, Choose looks for newName, and
// else takes the only database in the files.
func (c *Catalog) Choose(requestedName, newName string) (*Database, []backup.Obstacle) {
	if database := c.databaseBySelector(requestedName); database != nil {
		return database, nil
	}

	names := c.Databases()
	name := cmp.Or(requestedName, newName)
	switch {
	case len(c.historiesMatching(name)) > 0: // The files have a database with that name.
	case len(c.CertificateObstacles()) > 0 && (len(names) == 0 || requestedName != ""):
		return nil, c.CertificateObstacles()
	case len(names) == 0:
		return nil, c.explainNoUserDatabase()
	case requestedName != "":
		return nil, newObstacle(backup.ObstacleDatabase, "they have: "+listNames(names),
			"the files have no backup of a user database %s", requestedName)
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

	// Several histories have that name, such as a database and its copy. The user must choose one.
	slices.SortStableFunc(matching, func(a, b history) int {
		return cmp.Compare(b.newestBackup().Finished, a.newestBackup().Finished)
	})

	var texts, selectors []string
	for _, h := range matching {
		texts = append(texts, h.String())
		selectors = append(selectors, h.newestBackup().historySelector())
	}

	selectors = slices.Sorted(slices.Values(selectors[:min(len(matching), maxNamesInMessage)]))

	return nil, newObstacle(backup.ObstacleDatabase, "set importFrom.database to "+strings.Join(selectors, " or "),
		"the files have %d histories of %s, as a database and its copy have: %s",
		len(matching), name, humanize.Some(texts, maxNamesInMessage))
}

// Continue returns the backups with which a running import continues after lastRestored, or nil if there are none. It
// never changes to another history of the database. requestedName is the value of importFrom.database.
func (c *Catalog) Continue(requestedName string, lastRestored chain.Set) *Database {
	if database := c.databaseBySelector(requestedName); database != nil {
		return database
	}

	hasSameName := func(b *Backup) bool { return strings.EqualFold(b.Database, lastRestored.Database) }
	isLastSet := func(b *Backup) bool { return b.ID == lastRestored.ID }
	hasSameForkAndName := func(b *Backup) bool { return b.hasSameFork(&lastRestored) && hasSameName(b) }
	isNextLog := func(b *Backup) bool {
		return b.isLogRightAfter(&lastRestored) && (hasSameName(b) || b.hasSameFork(&lastRestored))
	}

	// The source can have deleted the last set, and all others of its name or its fork, so weaker matches follow.
	for _, match := range []func(*Backup) bool{isLastSet, hasSameForkAndName, isNextLog} {
		if h, _ := c.findBackup(match); h != nil {
			database := c.newDatabase(h, lastRestored.Database)
			database.selectedByUser = requestedName != DatabaseNameIn(requestedName) // It has the suffix "@fork".

			return database
		}
	}

	// No backup continues the import. Other histories with the same name are still returned, so that they can be
	// reported.
	if database := c.newDatabase(nil, lastRestored.Database); len(database.otherHistories) > 0 {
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

// databaseBySelector returns the database that a selector such as "shop@1a2b3c4d" chooses by name and recovery fork. It
// returns nil if no backup matches.
func (c *Catalog) databaseBySelector(selector string) *Database {
	selectedHistory, found := c.findBackup(func(found *Backup) bool {
		return strings.EqualFold(found.historySelector(), selector)
	})
	if selectedHistory == nil {
		return nil
	}

	database := c.newDatabase(selectedHistory, found.Database)
	database.selectedByUser = true

	return database
}

// historiesMatching returns the backup histories of the databases with a name, and those that may continue one of them
// after a rename. Letter case is ignored, unless a database has exactly that spelling. Then only its family matches, as
// on a case-sensitive server.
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

// newDatabase returns a database that consists of the backups in selectedHistory. If one of its log backups crosses a
// recovery fork, the database shares its past with another history. It then also gets that history's backups from
// before the fork point.
func (c *Catalog) newDatabase(selectedHistory history, name string) *Database {
	database := &Database{Name: name, catalog: c, ownHistory: selectedHistory, backups: slices.Clone(selectedHistory)}
	database.otherHistories = slices.DeleteFunc(c.historiesMatching(name), func(h history) bool {
		return slices.Equal(h, selectedHistory)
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
