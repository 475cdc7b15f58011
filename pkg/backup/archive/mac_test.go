package archive_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

const manifestKey backup.ManifestKey = "key of the group"

// withMAC returns a full backup with a file and a right MAC.
func (f fixture) withMAC() chain.Set {
	s := set("f1", "orders", "family", 1, 10, 20)
	s.Files = []chain.File{{Key: archive.DataKey(s), Bytes: 4, SHA256: strings.Repeat("ab", 32)}}
	s.MAC = f.MAC(manifestKey, s)

	return s
}

// Replicas of different releases check each other's manifests, so this value never changes.
func TestMAC_KeepsItsForm(t *testing.T) {
	t.Parallel()

	expect(t, "MAC", empty(t).withMAC().MAC, "40fdb55765874081d911eb7017bf11adacabc79e99f4278c0eab4d7a8965e0fe")
}

func TestAuthenticate_NoticesEachChangeThatMatters(t *testing.T) {
	t.Parallel()

	f := empty(t)
	if err := f.Authenticate(manifestKey, f.withMAC()); err != nil {
		t.Fatal(err)
	}

	for name, change := range map[string]func(*chain.Set){
		"database": func(s *chain.Set) { s.Database = "hr" },
		"family":   func(s *chain.Set) { s.Family = "other" },
		"boundary": func(s *chain.Set) {
			s.Database = "ordersf"
			s.Family = "amily"
		},
		"server":         func(s *chain.Set) { s.Server = "demo-1" },
		"ID":             func(s *chain.Set) { s.ID = "f2" },
		"kind":           func(s *chain.Set) { s.Kind = chain.Log },
		"base":           func(s *chain.Set) { s.BaseGUID = "other" },
		"position":       func(s *chain.Set) { s.Position = 2 },
		"LSN":            func(s *chain.Set) { s.LastLSN = chain.NewLSN(1, 99, 1) },
		"fork":           func(s *chain.Set) { s.LastFork = "other" },
		"time":           func(s *chain.Set) { s.Finish = s.Finish.Add(time.Hour) },
		"epoch":          func(s *chain.Set) { s.Epoch++ },
		"database size":  func(s *chain.Set) { s.DatabaseBytes = 1 << 50 },
		"key of a file":  func(s *chain.Set) { s.Files[0].Key += "2" },
		"size of a file": func(s *chain.Set) { s.Files[0].Bytes++ },
		"hash of a file": func(s *chain.Set) { s.Files[0].SHA256 = strings.Repeat("cd", 32) },
		"no hash":        func(s *chain.Set) { s.Files[0].SHA256 = "" },
		"one more file":  func(s *chain.Set) { s.Files = slices.Repeat(s.Files, 2) },
	} {
		s := f.withMAC()
		change(&s)

		if err := f.Authenticate(manifestKey, s); !errors.Is(err, archive.ErrWrongMAC) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestAuthenticate_NeedsTheKeyAndTheArchive(t *testing.T) {
	t.Parallel()

	f := empty(t)
	other := must(archive.Create(t.Context(), f.store, archive.Info{ID: "demo-other1"}))

	withoutMAC := f.withMAC()
	withoutMAC.MAC = ""

	for name, c := range map[string]struct{ got, want error }{
		"another archive": {got: other.Authenticate(manifestKey, f.withMAC()), want: archive.ErrWrongMAC},
		"another key":     {got: f.Authenticate("another key", f.withMAC()), want: archive.ErrWrongMAC},
		"no MAC":          {got: f.Authenticate(manifestKey, withoutMAC), want: archive.ErrNoMAC},
		"no key":          {got: f.Authenticate("", withoutMAC), want: archive.ErrNoManifestKey},
	} {
		if !errors.Is(c.got, c.want) {
			t.Errorf("%s: got %v, want %v", name, c.got, c.want)
		}
	}
}

func TestPutSet_CanBeRepeatedWithAnotherMAC(t *testing.T) {
	t.Parallel()

	f := empty(t)
	s := f.put(set("f1", "orders", "family", 1, 10, 20))

	s.MAC = f.MAC(manifestKey, s)
	if err := f.PutSet(t.Context(), s); err != nil {
		t.Errorf("with a MAC: %v", err)
	}

	s.Compression = "other"
	if err := f.PutSet(t.Context(), s); !errors.Is(err, archive.ErrExists) {
		t.Errorf("with other content: %v", err)
	}
}
