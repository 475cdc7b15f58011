package foreign

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Target is the server that imports.
type Target struct {
	Replica string
	// JoinsGroup is true if the database will join an availability group, and Follow if it first follows its source.
	JoinsGroup, Follow bool
	// FullText and ContainedAuthentication say what the server has.
	FullText, ContainedAuthentication bool
}

// oldestMajor is SQL Server 2005. No supported version restores backups of an older one.
const oldestMajor = 9

// CheckFeatures compares the database that steps restore with what the target server supports. It returns the obstacles
// that prevent the import, and notes on what will differ from the source.
func (d *Database) CheckFeatures(steps []chain.Step, target Target) (obstacles []backup.Obstacle, notes []string) {
	first := d.Backup(steps[0].Set.ID)
	last := d.Backup(steps[len(steps)-1].Set.ID)

	major, _, _ := strings.Cut(first.Version, ".")
	if n, _ := strconv.Atoi(major); n < oldestMajor {
		obstacles = newObstacle(backup.ObstacleVersion, "restore it on SQL Server 2008 R2, and take a new backup there",
			"%s is of SQL Server 2000 or older", first.File)
	}

	if last.Contained && !target.ContainedAuthentication {
		obstacles = append(obstacles,
			newObstacle(backup.ObstacleFeature,
				"turn on the setting 'contained database authentication' on every replica",
				"%s is a contained database, which %s does not allow", d.Name, target.Replica)...)
	}

	if len(first.Catalogs) > 0 && !target.FullText {
		obstacles = append(obstacles, newObstacle(backup.ObstacleFeature,
			"use an image with the package mssql-server-fts (docs/tasks/configure-sql-server.md#full-text-search), "+
				"or drop the catalogs on the source and take a new backup",
			"%s has full-text catalogs (%s), and the image of %s has no full-text search",
			d.Name, humanize.Some(first.Catalogs, maxNamesInMessage), target.Replica)...)
	}

	isSimpleRecovery := last.RecoveryModel == chain.Simple
	if isSimpleRecovery && target.Follow {
		obstacles = append(obstacles,
			newObstacle(backup.ObstacleTime, "set it to FULL on the source, and take a full or differential backup",
				"%s is in SIMPLE recovery, so it has no log backups to follow", d.Name)...)
	}

	if len(first.Containers) > 0 {
		notes = append(notes, fmt.Sprintf("%s has folders for FILESTREAM or memory-optimized tables (%s), "+
			"which a backup does not tell apart; "+
			"memory-optimized tables work on Linux, and FILESTREAM and FileTable do not",
			d.Name, humanize.Some(first.Containers, maxNamesInMessage)))
	}

	if last.RecoveryModel != "FULL" && target.JoinsGroup {
		notes = append(notes, fmt.Sprintf("%s is in %s recovery, and gets FULL when it joins the group; "+
			"its transaction log then grows until it is backed up",
			d.Name, last.RecoveryModel))
	}

	if last.ReadOnly && target.JoinsGroup {
		notes = append(notes, d.Name+" is read-only, and becomes read-write, because a group takes no other database")
	}

	return obstacles, append(notes, d.ownHistory.renameAndForkNotes()...)
}
