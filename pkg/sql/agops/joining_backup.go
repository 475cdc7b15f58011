package agops

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"regexp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// startLogChain starts the log chain of an existing database. If the database has a full backup, a
// differential backup does that, so that the existing backups stay usable.
func (j *Joining) startLogChain(ctx context.Context, db *database) (backup string, err error) {
	if err := j.applySettings(ctx, db, true); err != nil {
		return "", err
	}

	if db.hasLogChain && db.fullRecovery {
		return "", nil
	}

	file := j.newBackupPath(db, "dif")
	err = j.runBackup(ctx, "backing up the changes of "+db.name+" to "+file, tsql.BackupDifferential(db.name, file))
	if hasMessage(err, msgNoFullBackup) {
		file = j.newBackupPath(db, "bak") // another one: a refused backup may have begun the first
		err = j.runBackup(ctx, "backing up "+db.name+" to "+file, tsql.BackupFull(db.name, file))
	}

	if err != nil {
		return "", j.explainNoSpace(db, err)
	}

	return file, nil
}

// explainNoSpace explains why a backup could not be written, where the volume has no room for all of the database.
func (j *Joining) explainNoSpace(db *database, err error) error {
	if j.Free == nil || !hasMessage(err, msgBackupWrite) {
		return err
	}

	free, freeErr := j.Free()
	if freeErr != nil || free >= db.bytes {
		return err
	}

	return ag.NeedPerson(ag.ReasonNoSpace,
		"database %s needs a backup before it joins. It has %s, and the volume has %s left. "+
			"Grow the volumes: %s; or take a full backup of your own to another place",
		db.name, humanize.Size(db.bytes), humanize.Size(free),
		j.serverCommands().Resize(cmp.Or(j.SizeFlag, "storage"), "SIZE"))
}

var notInFileNames = regexp.MustCompile(`[^A-Za-z0-9_.-]+`)

// newBackupPath is a new name in the server's folder for backups.
func (j *Joining) newBackupPath(db *database, kind string) string {
	folder := db.backupFolder
	if folder == "" {
		folder = "/var/opt/mssql/data"
	}

	name := notInFileNames.ReplaceAllString(db.name, "_")

	return path.Join(folder,
		fmt.Sprintf("%.100s%s%s.%s", name, tsql.JoiningFile, j.Clock.Now().UTC().Format("20060102T150405"), kind))
}
