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

// prepare starts the log chain of an existing database. If the database has a full backup, a
// differential backup does that, so that the existing backups stay usable.
func (j *Joining) prepare(ctx context.Context, d *database) (backup string, err error) {
	if err := j.settings(ctx, d, true); err != nil {
		return "", err
	}

	if d.chain && d.full {
		return "", nil
	}

	file := j.file(d, "dif")
	err = j.backup(ctx, "backing up the changes of "+d.name+" to "+file, tsql.BackupDifferential(d.name, file))
	if has(err, msgNoFullBackup) {
		file = j.file(d, "bak") // another one: a refused backup may have begun the first
		err = j.backup(ctx, "backing up "+d.name+" to "+file, tsql.BackupFull(d.name, file))
	}

	if err != nil {
		return "", j.noSpace(d, err)
	}

	return file, nil
}

// noSpace explains why a backup could not be written, where the volume has no room for all of the database.
func (j *Joining) noSpace(d *database, err error) error {
	if j.Free == nil || !has(err, msgBackupWrite) {
		return err
	}

	free, freeErr := j.Free()
	if freeErr != nil || free >= d.bytes {
		return err
	}

	return ag.NeedPerson(ag.ReasonNoSpace,
		"database %s needs a backup before it joins. It has %s, and the volume has %s left. "+
			"Grow the volumes: %s; or take a full backup of your own to another place",
		d.name, humanize.Size(d.bytes), humanize.Size(free), j.commands().Resize(cmp.Or(j.SizeFlag, "storage"), "SIZE"))
}

var notInFileNames = regexp.MustCompile(`[^A-Za-z0-9_.-]+`)

// file is a new name in the server's folder for backups.
func (j *Joining) file(d *database, kind string) string {
	folder := d.folder
	if folder == "" {
		folder = "/var/opt/mssql/data"
	}

	name := notInFileNames.ReplaceAllString(d.name, "_")

	return path.Join(folder,
		fmt.Sprintf("%.100s%s%s.%s", name, tsql.JoiningFile, j.Clock.Now().UTC().Format("20060102T150405"), kind))
}
