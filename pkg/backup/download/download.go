// Package download puts the backups of one restore plan into a folder on the user's machine, with a script that
// restores them on any SQL Server.
//
// A folder holds one download. Its record is written first, so that a later run continues the same plan. A backup file
// gets its name only after its check, and the script is written last. No name of a file comes from the store.
package download

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Request is what a user has asked for.
type Request struct {
	Archive  string `json:"archive"`
	Database string `json:"database"`
	// At is the moment as it was typed, such as "10m ago". It can mean another one in each run.
	At     string `json:"at,omitempty"`
	Backup string `json:"backup,omitempty"`
	// Replica chooses among the databases of that name outside the group.
	Replica string `json:"replica,omitempty"`
}

// Download is a request with its plan. As JSON it is the record in the folder.
type Download struct {
	Request Request       `json:"request"`
	Plan    chain.Restore `json:"plan"`
}

// File is a backup file, with its name in the folder.
type File struct {
	// File has the size and the checksum in the folder. Stored has those in the store, which differ if it is sealed.
	chain.File
	Stored   chain.File
	IsSealed bool
	Name     string
	Kind     chain.Kind
	// PassesMoment is true for a log backup that can have commits after the moment of the download.
	PassesMoment bool
}

// Files returns the backup files in the order of the restore.
func (d *Download) Files() []File {
	var files []File
	for i := range d.Plan.Steps {
		files = append(files, d.filesOfStep(i)...)
	}

	return files
}

var notInFileNames = regexp.MustCompile(`[^A-Za-z0-9]+`)

// filesOfStep names the files of one backup, as in orders-0001-full.bak. The names are valid on every system.
func (d *Download) filesOfStep(step int) []File {
	set := &d.Plan.Steps[step].Set

	kind, extension := "full", ".bak"
	if set.Kind == chain.Differential {
		kind = "diff"
	} else if set.Kind == chain.Log {
		kind, extension = "log", ".trn"
	}

	var files []File
	for stripe, stored := range set.Files {
		name := fmt.Sprintf("%.32s-%04d-%s", notInFileNames.ReplaceAllString(d.Request.Database, "_"), step+1, kind)
		if len(set.Files) > 1 {
			name += fmt.Sprint("-", stripe+1)
		}

		file := File{File: stored, Stored: stored, Name: name + extension, Kind: set.Kind}
		file.PassesMoment = d.Plan.Steps[step].StopAt != ""

		if set.Sealed.Recipient != "" {
			file.IsSealed, file.Bytes, file.SHA256 = true, set.Sealed.Bytes, set.Sealed.SHA256
		}

		files = append(files, file)
	}

	return files
}

// LastBackup returns the backup with which the restore ends.
func (d *Download) LastBackup() *chain.Set { return &d.Plan.Steps[len(d.Plan.Steps)-1].Set }

// Until returns the moment up to which the restored database has all commits. A plan that ends with a whole backup
// names its finish, but only the commits until its beginning are certain to be inside.
func (d *Download) Until() time.Time {
	switch last := d.LastBackup(); {
	case !d.Plan.UnprovenAfter.IsZero():
		return d.Plan.UnprovenAfter
	case d.Plan.Until.Equal(last.Finish):
		return last.End
	}

	return d.Plan.Until
}

// PartlyUntil returns the moment after which the restored database has no commit. It is later than [Download.Until] if
// the last backup is restored whole, because that has some of the commits that were made while it ran.
func (d *Download) PartlyUntil() time.Time {
	last := &d.Plan.Steps[len(d.Plan.Steps)-1]
	if last.StopAt == "" && last.Set.Finish.After(d.Until()) {
		return last.Set.Finish
	}

	return d.Until()
}

// DescribeCommits says which commits the restored database has.
func (d *Download) DescribeCommits(zone *time.Location) string {
	text := "all commits until " + humanize.ExactIn(d.Until(), zone)
	if d.PartlyUntil().After(d.Until()) {
		text += ", and some until " + humanize.ExactIn(d.PartlyUntil(), zone)
	}

	return text
}

// StopAt returns the STOPAT with which a restore leaves out the commits after the moment, or "" if the files have none.
func (d *Download) StopAt() string { return d.Plan.Steps[len(d.Plan.Steps)-1].StopAt }

// Recipient returns the public half of the recovery key for which the download is sealed, or "". Only full backups of
// system databases are sealed, and their restore has no other step.
func (d *Download) Recipient() string { return d.LastBackup().Sealed.Recipient }

// Certificates returns the thumbprints of the certificates that a server needs for the restore.
func (d *Download) Certificates() []string {
	thumbprints := []string{}
	for i := range d.Plan.Steps {
		for _, thumbprint := range d.Plan.Steps[i].Set.Certificates() {
			thumbprints = append(thumbprints, strings.ToLower(thumbprint))
		}
	}

	slices.Sort(thumbprints)

	return slices.Compact(thumbprints)
}

// hasSameResult reports whether two downloads have the same files and restore the same moment.
func (d *Download) hasSameResult(other *Download) bool {
	return slices.Equal(d.Files(), other.Files()) && d.Plan.Until.Equal(other.Plan.Until)
}

// RestoredName returns the name that the script gives to the database. Every server has the names of the system
// databases already.
func (d *Download) RestoredName() string {
	if (archive.Database{Name: d.Request.Database}).IsSystem() {
		return d.Request.Database + "_copy"
	}

	return d.Request.Database
}

// logUTCOffset returns how far the clock of the server that wrote the last log was ahead of UTC at the moment of the
// restore. It is zero if the restore does not stop inside a log.
func (d *Download) logUTCOffset() time.Duration {
	// The offset of every time zone is a multiple of this, and STOPAT differs from the moment by less.
	const zoneStep = 15 * time.Minute

	localTime, err := time.Parse("2006-01-02T15:04:05", d.StopAt())
	if err != nil {
		return 0
	}

	return localTime.Sub(d.Plan.Until).Round(zoneStep)
}

// script returns the text of restore.sql for the files in a folder.
func (d *Download) script(folder string) string {
	script := tsql.Script{
		Database:     d.RestoredName(),
		LogUTCOffset: int(d.logUTCOffset().Minutes()),
		Folder:       folder,
		Comments: []string{
			"Restores a database of archive " + d.Request.Archive + " with " + d.DescribeCommits(time.UTC) + ".",
			"Check the variables below, and run all of this file with any client: sqlcmd -S SERVER -b -i " + ScriptName,
		},
	}

	for _, note := range d.Plan.Notes {
		script.Comments = append(script.Comments, "Note: "+note+".")
	}

	for _, thumbprint := range d.Certificates() {
		script.Comments = append(script.Comments,
			"The server needs the certificate with the thumbprint "+thumbprint+"; see RESTORE.txt in the archive.")
	}

	for i := range d.Plan.Steps {
		step := &d.Plan.Steps[i]
		if step.Set.Broker != nil {
			script.HadBroker = *step.Set.Broker
		}

		var names []string
		for _, file := range d.filesOfStep(i) {
			names = append(names, file.Name)
		}

		script.Steps = append(script.Steps, tsql.ScriptStep{
			Log:      step.Set.Kind == chain.Log,
			Files:    names,
			FirstLSN: step.Set.FirstLSN.String(),
			StopAt:   step.StopAt,
		})
	}

	return tsql.RestoreScript(script)
}
