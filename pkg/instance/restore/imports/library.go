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

// library remembers the headers of an origin's files. It reads those that a [foreign.Search] asks for, and again when
// they have changed. One goroutine uses it at a time, except for the method kept.
type library struct {
	site *spool.Site
	disk spool.Disk
	// folder is the library's own in the spool. It has the downloads that may be restored, until the look
	// at the origin ends.
	folder       string
	showActivity func(activity string)
	// showStall reports that a file cannot be read for long, or with nil that this has ended.
	showStall func(*backup.Stall)
	now       func() time.Time
	files     []foreign.File
	// index has the place of each key in files, and again the keys that must be read again, although they
	// have not changed.
	index     map[string]int
	readAgain map[string]bool
	// unreadNote counts the files that were not read.
	unreadNote string
}

// batchBytes is how much is downloaded before the files that are not needed are deleted.
const batchBytes = 1 << 30

// refreshHeaders lists the origin, and reads what the search needs.
func (l *library) refreshHeaders(ctx context.Context, c mssql.Conn, o origin, q foreign.Search) error {
	listed, err := o.listFiles(ctx)
	if err != nil {
		return err
	}

	opens, err := readServerCertificates(ctx, c)
	if err != nil {
		return err
	}

	defer l.showActivity("")

	for l.mergeListing(listed, opens); ; {
		r := q.Step(l.files)
		l.unreadNote = r.Note
		keep := map[string]bool{}
		maps.Copy(keep, r.Useful)

		for i := range l.files {
			if f := &l.files[i]; f.Unread && f.Bytes > store.PartBytes && len(r.Next) > 0 {
				keep[f.Key] = true // an earlier run may have begun its download
			}
		}

		if err := l.keepOnly(keep); err != nil || len(r.Next) == 0 {
			return err
		}

		for i, bytes := 0, int64(0); i < len(r.Next) && bytes < batchBytes; i++ {
			f := r.Next[i]
			bytes += f.Bytes
			if q.Last == nil {
				l.showActivity(fmt.Sprintf("reading the headers of %s (%s)", f.Name, humanize.Size(f.Bytes)))
			}

			if err := l.readFileWithRetries(ctx, c, o, f, q.Last != nil); err != nil {
				return err
			}
		}
	}
}

// readFileWithRetries waits for a store that is away, because ending the look would delete the downloads. An import
// that has begun does not wait, because it must be able to end without the store.
func (l *library) readFileWithRetries(
	ctx context.Context,
	c mssql.Conn,
	o origin,
	f *foreign.File,
	hasBegun bool,
) error {
	defer l.showStall(nil)

	var retries restore.Retries
	for pause := time.Second; ; pause = min(2*pause, restore.LookEvery) {
		err := l.readFile(ctx, c, o, f)
		if hasBegun || !isTransient(err) {
			return err
		}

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

// mergeListing takes a listing, with what is known of the files that have not changed.
func (l *library) mergeListing(listed []foreign.File, opens []string) {
	index := make(map[string]int, len(listed))
	for i := range listed {
		f := &listed[i]
		index[f.Key] = i
		if old := l.findFile(f.Key); old != nil &&
			!l.readAgain[f.Key] &&
			old.Bytes == f.Bytes &&
			old.Modified.Equal(f.Modified) &&
			!canDecryptNow(old, opens) {
			*f = *old
		} else {
			f.Hint = foreign.HintOf(f.Name)
			f.Unread = true
			f.Late = len(l.files) > 0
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

// spoolName is that of a download in the spool.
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

// keepOnly deletes all downloads but those of some keys, finished or not.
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

// removeAppliedDownloads deletes the downloads of a set, unless they have later ones.
func (l *library) removeAppliedDownloads(set *chain.Set) (err error) {
	for _, part := range set.Files {
		if f := l.findFile(part.Key); f != nil && len(f.Headers) <= set.Position {
			err = errors.Join(err, l.disk.Remove(l.spoolName(f.Key)))
		}
	}

	return err
}

// readServerCertificates returns the thumbprints of those whose private keys the server has.
func readServerCertificates(ctx context.Context, c mssql.Conn) (all []string, _ error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()

	results, err := c.Query(ctx, tsql.RestoreTarget())
	if err == nil && len(results) > 1 {
		for _, row := range results[1].All() {
			all = append(all, formatThumbprint(row.Bytes(tsql.TargetThumbprint)))
		}
	}

	return all, err
}

// canDecryptNow reports whether the headers or the list of a set's files could not be read, and can be now.
func canDecryptNow(v *foreign.File, opens []string) bool {
	return (v.Locked != "" && slices.Contains(opens, v.Locked)) ||
		slices.ContainsFunc(v.Headers, func(h foreign.Header) bool {
			has := func(thumbprint string) bool { return thumbprint == "" || slices.Contains(opens, thumbprint) }

			return h.Kind != chain.Log &&
				h.DatabaseBytes == 0 &&
				h.TDE+h.Encryptor != "" &&
				has(h.TDE) &&
				has(h.Encryptor)
		})
}

// readFile fills a file. After an error it stays unread.
func (l *library) readFile(ctx context.Context, c mssql.Conn, o origin, f *foreign.File) error {
	if err := l.disk.Prepare(l.folder); err != nil {
		return fmt.Errorf("cannot prepare the spool: %w", err)
	}

	v, path := *f, l.disk.Path(l.spoolName(f.Key))
	file, err := o.openFile(ctx, v, path)

	var lacks noRoomError
	_, full := errors.AsType[noRoomError](err)
	for again := full &&
		l.keepOnly(map[string]bool{f.Key: true}) == nil; again; again = l.site.AwaitGrowth(ctx, lacks, l.showActivity) {
		file, err = o.openFile(ctx, v, path)
		lacks, full = errors.AsType[noRoomError](err)
	}

	if problem := file.kind.Problem(); err == nil && problem != "" {
		v.Problem = problem
		v.Doubtful = file.kind == filekind.Empty
		file.isComplete = true
	} else if err == nil {
		err = readHeaders(ctx, c, &v, file)
	}

	switch reason := store.ReasonOf(err); {
	case full:
		v.Problem = "cannot be read: " + err.Error()
		v.Doubtful = true
	case reason == store.ReasonNotFound, reason == store.ReasonDamaged:
		v.Problem = "changed while it was read"
		v.Doubtful = true
	case reason == store.ReasonArchived, reason == store.ReasonInvalid:
		v.Problem = "cannot be downloaded: " + err.Error()
		v.Doubtful = true
	case err != nil:
		return err
	}

	if !file.isComplete && v.Locked == "" && (v.Doubtful || (len(v.Headers) > 0 && !v.Explained())) {
		l.readAgain[v.Key] = true
	}

	v.Unread = false
	*f = v

	return nil
}

// markRefused marks a set in the files that it was read from. Another copy of it, or a new version of the
// file, can still be used.
func (l *library) markRefused(set *chain.Set, why string) {
	for _, f := range set.Files {
		if v := l.findFile(f.Key); v != nil {
			for i := range v.Headers {
				if v.Headers[i].SetGUID == set.SetGUID {
					v.Headers[i].Refused = why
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
