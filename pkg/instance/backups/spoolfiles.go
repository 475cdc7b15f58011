//go:build linux

package backups

import (
	"encoding/json"
	"errors"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// outFolder has a folder for each archive, so that the backups of one never reach another. There, a backup is a file
// ID.bak or ID.trn beside its manifest ID.json, and a term is a file EPOCH.term.
const (
	outFolder      = "out"
	manifestSuffix = ".json"
	termSuffix     = ".term"
)

// spoolFiles names, reads and writes the files of one archive in the spool. It keeps no state, so workers can use it.
type spoolFiles struct {
	*environment

	// folder is the archive's folder in the spool.
	folder string
}

// dataFile returns the name of a backup's file in the spool. Once the backup is sealed, that is the sealed file.
func (f *spoolFiles) dataFile(set chain.Set) string {
	if set.Sealed.SHA256 != "" {
		return f.sealedFile(set)
	}

	return f.plainFile(set)
}

func (f *spoolFiles) sealedFile(set chain.Set) string {
	return path.Join(f.folder, set.ID+".sealed.bak")
}

// plainFile returns the name of the file that SQL Server writes.
func (f *spoolFiles) plainFile(set chain.Set) string {
	if set.Kind == chain.Log {
		return path.Join(f.folder, set.ID+".trn")
	}

	return path.Join(f.folder, set.ID+".bak")
}

// manifestFile returns the name of a backup's manifest in the spool.
func (f *spoolFiles) manifestFile(set chain.Set) string {
	return path.Join(f.folder, set.ID+manifestSuffix)
}

// termFile returns the name of a term's document in the spool.
func (f *spoolFiles) termFile(term chain.Term) string {
	return path.Join(f.folder, strconv.FormatInt(term.Epoch, 10)+termSuffix)
}

// saveManifest writes a backup's manifest beside its file in the spool. A backup counts only once its manifest is in
// the store (B1). With this copy, the upload can still be completed after a restart.
func (f *spoolFiles) saveManifest(set chain.Set) error {
	// Only tests omit the rule, to show that it is needed.
	if f.Omit.Has(ag.RuleBackupCountsOnceUploaded) {
		return f.site.Disk.Prepare(f.folder)
	}

	return saveJSON(f.site.Disk, f.manifestFile(set), set)
}

// saveJSON writes a value as a JSON file in the spool, and creates its folder if needed.
func saveJSON[T chain.Set | chain.Term | archive.Info | int64](disk spool.Disk, name string, value T) error {
	text, err := json.Marshal(value)
	if err == nil {
		err = disk.Prepare(path.Dir(name))
	}

	if err == nil {
		err = disk.Write(name, text)
	}

	return err
}

// removeBackup deletes the files of a backup. It deletes the manifest last, so that no backup file
// stays without one.
func (f *spoolFiles) removeBackup(set chain.Set) {
	err := f.site.Disk.Remove(f.plainFile(set))
	if err == nil && set.Sealed.Recipient != "" {
		err = f.site.Disk.Remove(f.sealedFile(set))
	}

	if err == nil {
		err = f.site.Disk.Remove(f.manifestFile(set))
	}

	f.LogOnce("backups: deleting from the spool", err)
}

// findFolderOfOtherArchive looks for a folder in the spool that has backups for another archive than the current one.
// finding names the first such folder, and is nil if there is none. It is an error value only because problems are
// recorded from errors. err is a failure to read the spool.
func (f *spoolFiles) findFolderOfOtherArchive() (finding, err error) {
	isManifest := func(file spool.File) bool { return strings.HasSuffix(file.Name, manifestSuffix) }

	children, err := f.site.Disk.List(outFolder)
	for _, child := range children {
		folder := path.Join(outFolder, child.Name)
		if !child.IsFolder || folder == f.folder {
			continue
		}

		files, err := f.site.Disk.List(folder)
		if err != nil {
			return nil, err
		}

		if slices.ContainsFunc(files, isManifest) {
			return errors.New(f.site.Disk.Path(folder)), nil
		}
	}

	return nil, err
}

// CountPendingUploads counts the files in a spool that have not reached the store yet. It is zero if the policy is nil
// or names no store.
func CountPendingUploads(disk spool.Disk, policy *backup.Policy) (count int, _ error) {
	if policy == nil || policy.Mode != backup.ModeManaged {
		return 0, nil
	}

	files, err := disk.List(path.Join(outFolder, policy.Archive))
	for _, file := range files {
		if slices.Contains([]string{manifestSuffix, termSuffix, ".bak", ".trn"}, path.Ext(file.Name)) {
			count++
		}
	}

	return count, err
}

// spoolContents is what a reading of the spool has found.
type spoolContents struct {
	backups      []*spooledBackup
	pendingTerms []chain.Term
}

// readSpool returns what earlier runs have left in the spool for this archive: the term documents, and the backups with
// the oldest first. A file that cannot be parsed is logged and left alone.
func (f *spoolFiles) readSpool() (leftOver spoolContents, err error) {
	files, err := f.site.Disk.List(f.folder)
	sizes := map[string]int64{}
	for _, file := range files {
		sizes[path.Join(f.folder, file.Name)] = file.Bytes
	}

	for _, file := range files {
		name := path.Join(f.folder, file.Name)

		suffix := path.Ext(file.Name)
		if suffix != manifestSuffix && suffix != termSuffix {
			continue
		}

		text, err := f.site.Disk.Read(name)
		if err != nil {
			return leftOver, err
		}

		var spooled spooledBackup
		var term chain.Term
		switch {
		case suffix == termSuffix && json.Unmarshal(text, &term) == nil && f.termFile(term) == name:
			leftOver.pendingTerms = append(leftOver.pendingTerms, term)
		case json.Unmarshal(text, &spooled.set) == nil && f.manifestFile(spooled.set) == name:
			spooled.bytes = sizes[f.dataFile(spooled.set)]
			leftOver.backups = append(leftOver.backups, &spooled)
		default:
			f.Log.Warn("A file in the spool is damaged and stays there", "file", f.site.Disk.Path(name))
		}
	}

	slices.SortStableFunc(leftOver.backups, func(x, y *spooledBackup) int {
		return x.set.Start.Compare(y.set.Start)
	})

	return leftOver, err
}

// isFileProvenMissing reports whether the spool lacks the file of a backup. Msg 3201 alone does not prove that, because
// it also stands for denied access. An empty folder alone does not either, because it should have the manifest.
func (f *spoolFiles) isFileProvenMissing(set chain.Set, headerErr error) bool {
	files, err := f.site.Disk.List(f.folder)
	isDataFile := func(file spool.File) bool { return file.Name == path.Base(f.dataFile(set)) }

	if err != nil || slices.ContainsFunc(files, isDataFile) {
		return false
	}

	return len(files) > 0 || hasMessage(headerErr, msgCannotOpen)
}
