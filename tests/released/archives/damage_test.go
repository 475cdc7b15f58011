package archives

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
)

// forEachArchiveWithOrigin runs a test for each archive with placeholders since 0.8.0. Those are of a rebuilt server,
// and have checksums, and damage notes about backups that were put back.
func forEachArchiveWithOrigin(t *testing.T, test func(t *testing.T, release string)) {
	t.Helper()

	files, err := filepath.Glob("[0-9]*/store/*/origin.json")
	if err != nil || len(files) == 0 {
		t.Fatalf("no release has an origin.json: %v", err)
	}

	for _, file := range files {
		release, _, _ := strings.Cut(file, string(os.PathSeparator))
		t.Run(release, func(t *testing.T) { test(t, release) })
	}
}

// Without its origin, the next rebuild waits for a choice among the archives.
func TestArchives_SayHowTheirServerBegan(t *testing.T) {
	t.Parallel()
	forEachArchiveWithOrigin(t, func(t *testing.T, release string) {
		_, a := open(t, release)

		if origin, err := a.Origin(t.Context()); err != nil || origin != backup.OriginRestore {
			t.Errorf("the origin is %q, want %q: %v", origin, backup.OriginRestore, err)
		}
	})
}

func TestArchives_AChecksumShowsAChangedDocument(t *testing.T) {
	t.Parallel()
	forEachArchiveWithOrigin(t, func(t *testing.T, release string) {
		s, a := open(t, release)
		key := a.Key("named/go-live.json")
		text, _ := s.Peek(key)
		s.Poke(key, bytes.Replace(text, []byte(`"keepUntil":"2036`), []byte(`"keepUntil":"2026`), 1))

		if named, err := a.Named(t.Context(), "go-live"); err == nil {
			t.Errorf("the changed document counts, and keeps its backup until %s", named.KeepUntil)
		}
	})
}

// A note whose name is not understood would stay.
func TestArchives_ADamageNoteGoesWhenItsBackupIsWhole(t *testing.T) {
	t.Parallel()
	forEachArchiveWithOrigin(t, func(t *testing.T, release string) {
		const isOwner = true

		s, a := open(t, release)
		notes := func() []string {
			return slices.DeleteFunc(s.Keys(), func(key string) bool { return !strings.Contains(key, "/damaged/") })
		}
		before := notes()

		review, err := a.ReviewDamage(t.Context(), &archive.Findings{OnFinding: func() {}}, isOwner)
		if err != nil || len(review.Problems) > 0 {
			t.Fatalf("the review finds %v: %v", review.Problems, err)
		}

		if after := notes(); len(before) == 0 || len(after) > 0 {
			t.Errorf("the notes were %q and are %q", before, after)
		}
	})
}
