package report

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// Archive collects the files of a report. Every text passes through the redactor before it is stored. The methods are
// safe for concurrent use.
type Archive struct {
	redactor  *Redactor
	root      string
	createdAt time.Time

	mu       sync.Mutex
	files    map[string]archiveFile
	failures []string
}

type archiveFile struct {
	text        []byte
	description string
}

func newArchive(root string, r *Redactor, at time.Time) *Archive {
	return &Archive{redactor: r, root: root, createdAt: at, files: map[string]archiveFile{}}
}

// Add removes the secrets from text, and stores it as the file at path. The description appears in the README's list of
// files; a file with an empty description is not listed there.
func (a *Archive) Add(path, description string, text []byte) {
	a.addRedacted(path, description, a.redactor.RedactText(text))
}

// addRedacted stores a text that the caller has already redacted.
func (a *Archive) addRedacted(path, description string, redacted []byte) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.files[safePath(path)] = archiveFile{
		text:        redacted,
		description: string(a.redactor.RedactText([]byte(description))),
	}
}

// RecordFailure records what could not be gathered, and why. The report continues without it.
func (a *Archive) RecordFailure(what string, err error) {
	line := string(a.redactor.RedactText([]byte(fmt.Sprintf("%s: %v", what, err))))
	a.mu.Lock()
	defer a.mu.Unlock()
	a.failures = append(a.failures, strings.Join(strings.Fields(line), " "))
}

// Failures returns the failures recorded so far, sorted.
func (a *Archive) Failures() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	out := slices.Clone(a.failures)
	slices.Sort(out)

	return out
}

// Paths returns the paths of the files, sorted.
func (a *Archive) Paths() []string {
	a.mu.Lock()
	defer a.mu.Unlock()

	out := make([]string, 0, len(a.files))
	for p := range a.files {
		out = append(out, p)
	}

	slices.Sort(out)

	return out
}

// Index returns one line for each file that has a description.
func (a *Archive) Index() string {
	var b strings.Builder
	paths := a.Paths()
	a.mu.Lock()
	defer a.mu.Unlock()

	for _, p := range paths {
		if f := a.files[p]; f.description != "" {
			fmt.Fprintf(&b, "  %-34s %s\n", p, f.description)
		}
	}

	return b.String()
}

// safePath removes the parts of a path that could lead out of the archive, because paths contain names
// from the cluster.
func safePath(path string) string {
	path = strings.ReplaceAll(path, "\\", "_")
	parts := slices.DeleteFunc(strings.Split(path, "/"), func(p string) bool {
		return p == "" || p == "." || p == ".."
	})

	return strings.Join(parts, "/")
}

// WriteTar writes the archive as a .tar.gz file that only the user can read. It writes a temporary file and renames
// that at the end, so a failure leaves no partial report.
func (a *Archive) WriteTar(path string) (err error) {
	tmp, err := os.CreateTemp(filepath.Dir(path), ".report-*")
	if err != nil {
		return fmt.Errorf("write the report: %w", err)
	}

	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("write the report: %w", err), os.Remove(tmp.Name()))
		}
	}()
	gzipWriter := gzip.NewWriter(tmp)
	tarWriter := tar.NewWriter(gzipWriter)
	paths := a.Paths()
	a.mu.Lock()
	defer a.mu.Unlock()

	for _, name := range paths {
		text := a.files[name].text

		header := &tar.Header{
			Name:     a.root + "/" + name,
			Mode:     0o600,
			Size:     int64(len(text)),
			ModTime:  a.createdAt,
			Typeflag: tar.TypeReg,
		}
		if err := tarWriter.WriteHeader(header); err != nil {
			return errors.Join(err, tmp.Close())
		}

		if _, err := tarWriter.Write(text); err != nil {
			return errors.Join(err, tmp.Close())
		}
	}

	if err := errors.Join(tarWriter.Close(), gzipWriter.Close(), tmp.Chmod(0o600), tmp.Close()); err != nil {
		return err
	}

	return os.Rename(tmp.Name(), path)
}

// WriteDir writes the files below a folder, which must not hold a report already.
func (a *Archive) WriteDir(dir string) error {
	root := filepath.Join(dir, a.root)
	if _, err := os.Lstat(root); err == nil {
		return fmt.Errorf("write the report: %s already exists", root)
	}

	paths := a.Paths()
	a.mu.Lock()
	defer a.mu.Unlock()

	for _, name := range paths {
		path := filepath.Join(root, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return fmt.Errorf("write the report: %w", err)
		}

		if err := os.WriteFile(path, a.files[name].text, 0o600); err != nil {
			return fmt.Errorf("write the report: %w", err)
		}
	}

	return nil
}
