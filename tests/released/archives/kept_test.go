package archives

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/keep"
)

// forEachSignedArchive runs a test for each archive since 0.5.0. Those have a MAC in each manifest, and weekly, monthly
// and yearly backups.
func forEachSignedArchive(t *testing.T, test func(t *testing.T, release string)) {
	t.Helper()

	for _, pattern := range []string{"[0-9]*/manifest-key.txt", "restorable/[0-9]*/manifest-key.txt"} {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("there is no %s: %v", pattern, err)
		}

		for _, file := range files {
			release := filepath.Dir(file)
			t.Run(release, func(t *testing.T) { test(t, release) })
		}
	}
}

func TestArchives_EachManifestIsProvenByItsKeyAlone(t *testing.T) {
	t.Parallel()
	forEachSignedArchive(t, func(t *testing.T, release string) {
		s, a := open(t, release)

		key, err := os.ReadFile(filepath.Join(release, "manifest-key.txt"))
		if err != nil {
			t.Fatal(err)
		}

		manifests := slices.DeleteFunc(s.Keys(), func(name string) bool { return !strings.Contains(name, "/catalog/") })
		if len(manifests) == 0 {
			t.Fatal("the archive has no manifests")
		}

		for _, name := range manifests {
			text, _ := s.Peek(name)

			var set chain.Set
			if err := json.Unmarshal(text, &set); err != nil {
				t.Fatalf("%s: %v", name, err)
			}

			if err := a.Authenticate(backup.ManifestKey(strings.TrimSpace(string(key))), set); err != nil {
				t.Error(err)
			}

			if a.Authenticate("another key", set) == nil {
				t.Errorf("another key proves %s", name)
			}
		}
	})
}

// keptBackups returns the backups of one kind, such as "weekly", the oldest first. There is at least one.
func keptBackups(t *testing.T, a *archive.Archive, kind string) []archive.Named {
	t.Helper()

	names, err := a.NamedBackupNames(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	var kept []archive.Named
	for _, name := range slices.Sorted(slices.Values(names)) {
		if !strings.HasPrefix(name, kind+"-") {
			continue
		}

		named, err := a.Named(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}

		kept = append(kept, named)
	}

	if len(kept) == 0 {
		t.Fatalf("there is no %s backup among %q", kind, names)
	}

	return kept
}

func confirmPrimary(context.Context) error { return nil }

func TestArchives_RetentionLeavesEachKeptBackupUntilItsLastDay(t *testing.T) {
	t.Parallel()
	forEachSignedArchive(t, func(t *testing.T, release string) {
		for _, kind := range []string{"weekly", "monthly", "yearly"} {
			_, a := open(t, release)

			for _, named := range keptBackups(t, a, kind) {
				pruned, err := a.Prune(t.Context(), archive.Retention{
					Now:      named.KeepUntil.Add(-time.Hour),
					StoreNow: named.KeepUntil.Add(-time.Hour),
					Days:     1,
					Confirm:  confirmPrimary,
				})
				if err != nil || len(pruned.Lost) > 0 {
					t.Fatalf("on the last day of %s, the retention misses %v: %v", named.Name, pruned.Lost, err)
				}

				plan, err := planFor(t, a, "backup:"+named.Name, "orders")
				if err != nil {
					t.Fatalf("%s: %v", named.Name, err)
				}

				if problems, err := a.Verify(t.Context(), plan.Steps); err != nil || len(problems) > 0 {
					t.Errorf("the files of %s have the problems %v: %v", named.Name, problems, err)
				}
			}
		}
	})
}

func TestArchives_NoPeriodGetsASecondKeptBackup(t *testing.T) {
	t.Parallel()
	forEachSignedArchive(t, func(t *testing.T, release string) {
		_, a := open(t, release)
		weeks := keptBackups(t, a, "weekly")
		newest := weeks[len(weeks)-1]

		request := archive.KeepRequest{Confirm: confirmPrimary, Situation: keep.Situation{
			Now:    newest.Taken.Add(time.Hour),
			Zone:   time.UTC,
			Policy: backup.Keep{Weekly: 4, Monthly: 12, Yearly: 10},
		}}
		for _, set := range newest.Sets {
			database := keep.Database{Name: set.Name, Family: set.Family, Server: set.Server}
			request.Databases = append(request.Databases, database)
		}

		if kept, err := a.NameKeptBackups(t.Context(), request); err != nil || len(kept.NewNames) > 0 {
			t.Errorf("the new names are %q, want none: %v", kept.NewNames, err)
		}
	})
}
