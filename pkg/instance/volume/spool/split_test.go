//go:build linux

package spool

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

func TestSplit_KeepsWaitingFilesWhenTheVolumeComesAndGoes(t *testing.T) {
	t.Parallel()
	o := config.Options{DataDir: t.TempDir(), VolumesDir: t.TempDir()}
	put := func(d Disk, folder, name, text string) {
		t.Helper()

		if err := d.Prepare(folder); err != nil {
			t.Fatal(err)
		}

		if err := d.Write(folder+"/"+name, []byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	put(OnDataVolume(o), "out/a", "1.trn", "before")
	s := NewSplit(o)
	put(s, "out/a", "2.trn", "first")
	put(s, TermFolder, "last", "note")

	if err := s.Prepare("restore-1"); err != nil {
		t.Fatal(err)
	}

	s.SetBackupVolumeRemoved(true)
	put(s, "out/a", "2.trn", "with")
	put(s, "out/a", "3.trn", "after")

	if err := os.WriteFile(s.Path("restore-1/0.bak"), []byte("under way"), 0o600); err != nil {
		t.Errorf("a restore that began before the change: %v", err)
	}

	for name, want := range map[string]struct{ volume, text string }{
		"out/a/1.trn": {volume: o.DataDir, text: "before"},
		"out/a/2.trn": {volume: o.VolumesDir, text: "with"},
		"out/a/3.trn": {volume: o.DataDir, text: "after"},
		"term/last":   {volume: o.DataDir, text: "note"},
	} {
		if text, err := s.Read(name); err != nil ||
			string(text) != want.text ||
			!strings.HasPrefix(s.Path(name), want.volume) {
			t.Errorf("%s is at %s with %q, %v; want %+v", name, s.Path(name), text, err, want)
		}
	}

	files, err := s.List("out/a")
	if want := []File{{Name: "1.trn", Bytes: 6}, {Name: "2.trn", Bytes: 4}, {Name: "3.trn", Bytes: 5}}; err != nil ||
		!slices.Equal(files, want) {
		t.Errorf("listed %v, %v", files, err)
	}

	if err := s.Remove("out/a/2.trn"); err != nil {
		t.Fatal(err)
	}

	if left, err := s.OnBackupVolume().List("out/a"); len(left) > 0 || err != nil {
		t.Errorf("the backup volume still has %v, %v", left, err)
	}
}
