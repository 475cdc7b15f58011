//go:build linux

package imports

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/filekind"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// library remembers the headers of an origin's files. It reads the files that a [foreign.Search] asks for, and reads
// them again when they have changed. One goroutine uses it at a time, except for the method downloadedPath.
type library struct {
	site *spool.Site
	disk spool.Disk
	// folder is the library's own in the spool. It has the downloads that may be restored, until the poll ends.
	folder       string
	showActivity func(activity string)
	// showStall reports that a file has been unreadable for long, or with nil that this has ended.
	showStall func(*backup.Stall)
	now       func() time.Time
	files     []foreign.File
	// index has the position of each key in files.
	index map[string]int
	// readAgain has the keys of the files that were incomplete, and must be read again even if their
	// listing is the same.
	readAgain map[string]bool
	// unreadNote tells the user how many files were not read.
	unreadNote string
}

// batchBytes is how much is downloaded before the files that are not needed are deleted.
const batchBytes = 1 << 30

// refreshHeaders lists the origin, and reads batches of files until the search asks for no more. After each batch it
// deletes the downloads that the restore will not need.
func (l *library) refreshHeaders(ctx context.Context, conn mssql.Conn, from origin, search foreign.Search) error {
	listed, err := from.listFiles(ctx)
	if err != nil {
		return err
	}

	certificates, err := readServerCertificates(ctx, conn)
	if err != nil {
		return err
	}

	defer l.showActivity("")

	l.mergeListing(listed, certificates)

	for {
		// The search names the files to read next (NextFiles), and those that the restore can use (Useful).
		result := search.Step(l.files)
		l.unreadNote = result.Note

		keep := map[string]bool{}
		maps.Copy(keep, result.Useful)

		for i := range l.files {
			file := &l.files[i]
			if file.Unread && file.Bytes > store.PartBytes && len(result.NextFiles) > 0 {
				keep[file.Key] = true // An earlier run may have begun its download.
			}
		}

		if err := l.removeDownloadsExcept(keep); err != nil || len(result.NextFiles) == 0 {
			return err
		}

		// LastRestored is set once the import has restored a backup.
		hasBegun := search.LastRestored != nil
		var bytes int64
		for _, file := range result.NextFiles {
			if bytes >= batchBytes {
				break
			}

			bytes += file.Bytes
			if !hasBegun {
				l.showActivity(fmt.Sprintf("reading the headers of %s (%s)", file.Name, humanize.Size(file.Bytes)))
			}

			if err := l.readFileWithRetries(ctx, conn, from, file, hasBegun); err != nil {
				return err
			}
		}
	}
}

// readFileWithRetries reads the headers of a file. While the store is unreachable it retries, because failing would
// delete the downloads so far. If importHasBegun, it does not retry, because such an import must be able to end without
// the store.
func (l *library) readFileWithRetries(
	ctx context.Context,
	conn mssql.Conn,
	from origin,
	file *foreign.File,
	importHasBegun bool,
) error {
	defer l.showStall(nil)

	var retries restore.Retries
	nextPause := local.Backoff(time.Second, restore.PollInterval)
	for {
		err := l.readFile(ctx, conn, from, file)
		if importHasBegun || !isTransient(err) {
			return err
		}

		pause := nextPause()
		// The last argument selects the remedies for an import.
		retries = retries.After(err, l.now(), pause, true)
		l.showActivity("trying again: " + err.Error())
		l.showStall(retries.Stall)

		if !local.Sleep(ctx, pause) {
			return ctx.Err()
		}
	}
}

// isTransient reports whether a failure of the store can end without a change of the source or its credentials.
func isTransient(err error) bool {
	return slices.Contains([]store.Reason{
		store.ReasonUnavailable, store.ReasonUnreachable, store.ReasonTimeout, store.ReasonDNS,
	}, store.ReasonOf(err))
}

// mergeListing replaces the library's files with a new listing of the source. An unchanged file keeps the headers that
// were read. Any other file is marked unread. certificates has the thumbprints on the server, which can make an
// encrypted file readable now.
func (l *library) mergeListing(listed []foreign.File, certificates []string) {
	index := make(map[string]int, len(listed))
	for i := range listed {
		file := &listed[i]
		index[file.Key] = i

		known := l.findFile(file.Key)
		isUnchanged := known != nil && known.Bytes == file.Bytes && known.Modified.Equal(file.Modified)
		if isUnchanged && !l.readAgain[file.Key] && !canDecryptNow(known, certificates) {
			*file = *known
		} else {
			file.Hint = foreign.HintOf(file.Name)
			file.Unread = true
			// Late marks a file that came after the first listing.
			file.Late = len(l.files) > 0
		}
	}

	l.files = listed
	l.index = index
	l.readAgain = map[string]bool{}
}

func (l *library) findFile(key string) *foreign.File {
	if i, known := l.index[key]; known {
		return &l.files[i]
	}

	return nil
}

// spoolName returns the name in the spool for the download of a key.
func (l *library) spoolName(key string) string {
	return fmt.Sprintf("%s/%.16x.bak", l.folder, sha256.Sum256([]byte(key)))
}

// downloadedPath returns the path of a file that was downloaded for its headers, or "".
func (l *library) downloadedPath(key string) string {
	path := l.disk.Path(l.spoolName(key))
	if _, err := os.Stat(path); err != nil {
		return ""
	}

	return path
}

// removeDownloadsExcept deletes all downloads except those of the given keys, which stay even if they are unfinished.
func (l *library) removeDownloadsExcept(keys map[string]bool) error {
	names := map[string]bool{}
	for key := range keys {
		names[l.spoolName(key)] = true
	}

	files, err := l.disk.List(l.folder)
	for _, f := range files {
		name := l.folder + "/" + f.Name

		// An unfinished download has the same name with one more extension.
		isKept := names[name] || names[strings.TrimSuffix(name, filepath.Ext(name))]
		if !isKept {
			err = errors.Join(err, l.disk.Remove(name))
		}
	}

	return err
}

// removeAppliedDownloads deletes the downloaded files of a set that was restored, unless they contain later sets.
func (l *library) removeAppliedDownloads(set *chain.Set) (err error) {
	for _, part := range set.Files {
		// Position is the set's number within the file, from 1. So this finds a file whose last set it is.
		if f := l.findFile(part.Key); f != nil && len(f.Headers) <= set.Position {
			err = errors.Join(err, l.disk.Remove(l.spoolName(f.Key)))
		}
	}

	return err
}

// readServerCertificates returns the thumbprints of the certificates whose private keys the server has.
func readServerCertificates(ctx context.Context, conn mssql.Conn) (all []string, _ error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()

	results, err := conn.Query(ctx, tsql.RestoreTarget())
	if err == nil && len(results) > 1 {
		for _, row := range results[1].All() {
			all = append(all, formatThumbprint(row.Bytes(tsql.TargetThumbprint)))
		}
	}

	return all, err
}

// canDecryptNow reports whether an encrypted file is worth reading again, because the certificate that it lacked has
// been installed. certificates has the thumbprints on the server.
func canDecryptNow(file *foreign.File, certificates []string) bool {
	// Locked is the thumbprint of the certificate without which not even the headers could be read.
	if file.Locked != "" && slices.Contains(certificates, file.Locked) {
		return true
	}

	isAvailable := func(thumbprint string) bool { return thumbprint == "" || slices.Contains(certificates, thumbprint) }

	return slices.ContainsFunc(file.Headers, func(header foreign.Header) bool {
		lacksFileList := header.Kind != chain.Log && header.DatabaseBytes == 0
		isEncrypted := header.TDE != "" || header.Encryptor != ""
		hasCertificates := isAvailable(header.TDE) && isAvailable(header.Encryptor)

		return lacksFileList && isEncrypted && hasCertificates
	})
}

// readFile downloads a source file if needed, and stores its headers in file. If the file is unusable, file.Problem
// says why, and file.Doubtful marks one that may be a backup all the same. After an error the file stays unread.
func (l *library) readFile(ctx context.Context, conn mssql.Conn, from origin, file *foreign.File) error {
	if err := l.disk.Prepare(l.folder); err != nil {
		return fmt.Errorf("cannot prepare the spool: %w", err)
	}

	updated := *file
	spooled, err := l.openMakingRoom(ctx, from, updated)
	_, volumeIsFull := errors.AsType[noRoomError](err)

	// The first bytes can show that the file is no backup. Otherwise SQL Server reads it.
	if problem := spooled.kind.Problem(); err == nil && problem != "" {
		updated.Problem = problem
		updated.Doubtful = spooled.kind == filekind.Empty
		spooled.isComplete = true // More bytes would not make it a backup.
	} else if err == nil {
		err = readHeaders(ctx, conn, &updated, spooled)
	}

	// A failure that concerns only this file becomes its Problem.
	switch reason := store.ReasonOf(err); {
	case volumeIsFull:
		updated.Problem = "cannot be read: " + err.Error()
		updated.Doubtful = true
	case reason == store.ReasonNotFound, reason == store.ReasonDamaged:
		updated.Problem = "changed while it was read"
		updated.Doubtful = true
	case reason == store.ReasonArchived, reason == store.ReasonInvalid:
		updated.Problem = "cannot be downloaded: " + err.Error()
		updated.Doubtful = true
	case err != nil:
		return err
	}

	// A file that is still arriving is read again if more bytes can change the result. They cannot if the server lacks
	// the certificate of the file (Locked).
	if !spooled.isComplete && updated.Locked == "" {
		mayHaveMoreSets := len(updated.Headers) > 0 && !updated.IsSizeExplained()
		if updated.Doubtful || mayHaveMoreSets {
			l.readAgain[updated.Key] = true
		}
	}

	updated.Unread = false
	*file = updated

	return nil
}

// openMakingRoom makes a file available in the spool. If the volume has no room, it deletes the other downloads, and
// then tries again for as long as the volume grows.
func (l *library) openMakingRoom(ctx context.Context, from origin, file foreign.File) (spooledFile, error) {
	path := l.disk.Path(l.spoolName(file.Key))

	spooled, err := from.openFile(ctx, file, path)
	if _, volumeIsFull := errors.AsType[noRoomError](err); !volumeIsFull {
		return spooled, err
	}

	if l.removeDownloadsExcept(map[string]bool{file.Key: true}) != nil {
		return spooled, err
	}

	for {
		spooled, err = from.openFile(ctx, file, path)

		obstacles, _ := errors.AsType[noRoomError](err)
		if !l.site.AwaitGrowth(ctx, obstacles, l.showActivity) {
			return spooled, err
		}
	}
}

// markRefused records why a backup set cannot be restored, so that later plans avoid it. It marks the set only in the
// files that it was read from. So another copy of the set can still be used.
func (l *library) markRefused(set *chain.Set, why string) {
	for _, part := range set.Files {
		if file := l.findFile(part.Key); file != nil {
			for i := range file.Headers {
				if file.Headers[i].SetGUID == set.SetGUID {
					file.Headers[i].Refused = why
				}
			}
		}
	}
}

// hasIncompleteFiles reports whether some file had not fully arrived when its headers were read, and must be read
// again.
func (l *library) hasIncompleteFiles() bool { return len(l.readAgain) > 0 }

// hasDoubtfulIncompleteFile reports whether SQL Server has refused a file that is still arriving, which proves nothing.
func (l *library) hasDoubtfulIncompleteFile() bool {
	return slices.ContainsFunc(l.files, func(f foreign.File) bool { return l.readAgain[f.Key] && f.Doubtful })
}

func (l *library) buildCatalog() *foreign.Catalog { return foreign.NewCatalog(l.files) }
