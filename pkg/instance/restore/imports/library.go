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
		result := search.Step(l.files)
		l.unreadNote = result.Note

		keep := map[string]bool{}
		maps.Copy(keep, result.Useful)

		for i := range l.files {
			file := &l.files[i]
			if file.Unread && file.Bytes > store.PartBytes && len(result.Next) > 0 {
				keep[file.Key] = true // An earlier run may have begun its download.
			}
		}

		if err := l.keepOnly(keep); err != nil || len(result.Next) == 0 {
			return err
		}

		hasBegun := search.Last != nil
		var bytes int64
		for _, file := range result.Next {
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

// readFileWithRetries reads a file, and retries while the store is unreachable, because ending the poll would delete
// the downloads. An import that has begun does not retry, because it must be able to end without the store.
func (l *library) readFileWithRetries(
	ctx context.Context,
	conn mssql.Conn,
	from origin,
	file *foreign.File,
	hasBegun bool,
) error {
	defer l.showStall(nil)

	var retries restore.Retries
	nextPause := local.Backoff(time.Second, restore.PollInterval)
	for {
		err := l.readFile(ctx, conn, from, file)
		if hasBegun || !isTransient(err) {
			return err
		}

		pause := nextPause()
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

// mergeListing replaces the files with a new listing, and keeps the headers of those that need not be read again.
// certificates has the thumbprints of the server's certificates.
func (l *library) mergeListing(listed []foreign.File, certificates []string) {
	index := make(map[string]int, len(listed))
	for i := range listed {
		file := &listed[i]
		index[file.Key] = i

		old := l.findFile(file.Key)
		isUnchanged := old != nil && old.Bytes == file.Bytes && old.Modified.Equal(file.Modified)
		if isUnchanged && !l.readAgain[file.Key] && !canDecryptNow(old, certificates) {
			*file = *old
		} else {
			file.Hint = foreign.HintOf(file.Name)
			file.Unread = true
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

// keepOnly deletes all downloads except those of the given keys, which stay even if they are unfinished.
func (l *library) keepOnly(keys map[string]bool) error {
	names := map[string]bool{}
	for key := range keys {
		names[l.spoolName(key)] = true
	}

	files, err := l.disk.List(l.folder)
	for _, f := range files {
		if name := l.folder + "/" + f.Name; !names[name] && !names[strings.TrimSuffix(name, filepath.Ext(name))] {
			err = errors.Join(err, l.disk.Remove(name))
		}
	}

	return err
}

// removeAppliedDownloads deletes the downloaded files of a set that was restored, unless they contain later sets.
func (l *library) removeAppliedDownloads(set *chain.Set) (err error) {
	for _, part := range set.Files {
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

// canDecryptNow reports whether a missing certificate kept SQL Server from reading a file's headers or the file list of
// one of its sets, and is among certificates now.
func canDecryptNow(file *foreign.File, certificates []string) bool {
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

// readFile fills in the headers of a file, or the problem that makes it unusable. After an error the file stays unread.
func (l *library) readFile(ctx context.Context, conn mssql.Conn, from origin, file *foreign.File) error {
	if err := l.disk.Prepare(l.folder); err != nil {
		return fmt.Errorf("cannot prepare the spool: %w", err)
	}

	updated := *file
	spooled, err := l.openMakingRoom(ctx, from, updated)
	_, volumeIsFull := errors.AsType[noRoomError](err)

	if problem := spooled.kind.Problem(); err == nil && problem != "" {
		updated.Problem = problem
		updated.Doubtful = spooled.kind == filekind.Empty
		spooled.isComplete = true // More bytes would not make it a backup.
	} else if err == nil {
		err = readHeaders(ctx, conn, &updated, spooled)
	}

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

	if l.keepOnly(map[string]bool{file.Key: true}) != nil {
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

// markRefused marks a set in the files that it was read from. Another copy of it, or a new version of the
// file, can still be used.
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

// hasIncompleteFiles reports whether a file must be read again.
func (l *library) hasIncompleteFiles() bool { return len(l.readAgain) > 0 }

// hasDoubtfulIncompleteFile reports whether SQL Server has refused a file that is still arriving, which proves nothing.
func (l *library) hasDoubtfulIncompleteFile() bool {
	return slices.ContainsFunc(l.files, func(f foreign.File) bool { return l.readAgain[f.Key] && f.Doubtful })
}

func (l *library) buildCatalog() *foreign.Catalog { return foreign.NewCatalog(l.files) }
