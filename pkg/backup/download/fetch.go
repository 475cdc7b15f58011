package download

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/transfer"
)

// Fetch brings the files of a download that are missing or damaged in the folder, checks them, and then writes the
// script. The progress counts the bytes of all files.
func (f *Folder) Fetch(ctx context.Context, from store.Store, download *Download, progress store.Progress) error {
	if err := f.claim(download); err != nil {
		return err
	}

	var bytesBefore int64
	for _, file := range download.Files() {
		intact, err := f.hasIntact(ctx, file)
		if err == nil && !intact {
			err = f.fetchFile(ctx, from, file, func(done int64) { progress.Report(bytesBefore + done) })
		}

		if err != nil {
			return err
		}

		bytesBefore += file.Stored.Bytes
		progress.Report(bytesBefore)
	}

	if err := f.writeScript(); err != nil {
		return err
	}

	return os.RemoveAll(filepath.Join(f.Path, stagingName))
}

func (f *Folder) fetchFile(ctx context.Context, from store.Store, file File, progress store.Progress) error {
	staged := filepath.Join(f.Path, stagingName, file.Name)
	key := f.Recorded.Request.Archive + "/" + file.Key

	received := staged
	if file.IsSealed {
		received += ".age"
	}

	if err := (transfer.Direct{Store: from}).Download(
		ctx,
		key,
		received,
		contentOf(file.Stored),
		progress,
	); err != nil {
		return err
	}

	if file.IsSealed {
		if err := transfer.Unseal(ctx, received, staged, contentOf(file.File), f.Key...); err != nil {
			// Without the journal, the next run fetches the file again.
			return errors.Join(
				fmt.Errorf("cannot open %s: %w", key, err),
				os.RemoveAll(received+transfer.JournalSuffix),
			)
		}
	}

	// A transfer that resumes does not read its earlier parts again, and they can have changed on this disk.
	intact, err := isIntact(ctx, staged, file)
	if err != nil {
		return err
	}

	if !intact {
		damage := fmt.Errorf("%s was damaged on this machine during its download", file.Name)
		return errors.Join(damage, os.Remove(staged), os.RemoveAll(staged+transfer.JournalSuffix))
	}

	return os.Rename(staged, filepath.Join(f.Path, file.Name))
}

func contentOf(file chain.File) transfer.Content {
	return transfer.Content{Bytes: file.Bytes, SHA256: file.SHA256}
}

// isIntact reports whether the file at a path has the size and, if the manifest has one, the SHA-256 of a backup file.
func isIntact(ctx context.Context, path string, want File) (bool, error) {
	file, err := os.Open(path) //nolint:gosec // the user's own folder
	if err != nil {
		return false, err
	}

	defer func() { _ = file.Close() }()

	sum := sha256.New()
	var size int64

	for ctx.Err() == nil {
		read, err := io.CopyN(sum, file, store.PartBytes)
		size += read

		if errors.Is(err, io.EOF) {
			sumFits := want.SHA256 == "" || want.SHA256 == hex.EncodeToString(sum.Sum(nil))
			return size == want.Bytes && sumFits, nil
		} else if err != nil {
			return false, err
		}
	}

	return false, ctx.Err()
}

// readScript returns the start of restore.sql, and the text that a download writes there. ok is false if the file
// cannot be read.
func (f *Folder) readScript() (found, original string, ok bool) {
	absolute, err := filepath.Abs(f.Path)
	if err != nil || f.Recorded == nil {
		return "", "", false
	}

	file, err := os.Open(filepath.Join(f.Path, ScriptName))
	if err != nil {
		return "", "", false
	}

	defer func() { _ = file.Close() }()

	original = f.Recorded.script(absolute)
	content, err := io.ReadAll(io.LimitReader(file, int64(len(original))+1))

	return string(content), original, err == nil
}

// needsScript reports whether restore.sql is missing, or is cut short and has nothing that the user wrote.
func (f *Folder) needsScript() bool {
	found, original, ok := f.readScript()
	return (ok && isCut(found, original)) || !f.has(ScriptName)
}

// isCut reports whether a text ends within a line of the original. If whole lines are missing, a person may have
// deleted them, for example to leave the database restoring.
func isCut(found, original string) bool {
	rest, isPrefix := strings.CutPrefix(original, found)
	return isPrefix && rest != "" && !strings.HasSuffix(found, "\n") && !strings.HasPrefix(rest, "\n")
}

// HasChangedScript reports whether restore.sql may have been edited, so that it is not repaired.
func (f *Folder) HasChangedScript() bool {
	found, original, ok := f.readScript()
	return ok && found != original && !isCut(found, original)
}

// writeScript writes restore.sql. One that was changed stays, because the user may have set its variables.
func (f *Folder) writeScript() error {
	if !f.needsScript() {
		return nil
	}

	absolute, err := filepath.Abs(f.Path)
	if err != nil {
		return err
	}

	staged := filepath.Join(f.Path, stagingName, ScriptName)
	if err := os.RemoveAll(staged); err != nil {
		return err
	}

	if err := writeNewFile(staged, []byte(f.Recorded.script(absolute))); err != nil {
		return err
	}

	return os.Rename(staged, filepath.Join(f.Path, ScriptName))
}
