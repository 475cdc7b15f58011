//go:build linux

package volume

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestObjects_ADamagedFileProvesNothing(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	f, err := OpenObjects(dir)
	if err != nil {
		t.Fatal(err)
	}

	if err = f.Update(func(o *Objects) { o.Databases = ag.DatabaseRecord{AGUID: "u", Complete: true} }); err != nil {
		t.Fatal(err)
	}

	path := filepath.Join(dir, ObjectsFileName)

	text, err := os.ReadFile(path)
	if err != nil || !strings.Contains(string(text), `"formatVersion": 1`) {
		t.Fatalf("%v: %s", err, text)
	}

	if f, err = OpenObjects(dir); err != nil || !f.Get().Databases.Complete {
		t.Errorf("it opens whole: %v, %+v", err, f.Get())
	}

	if err = os.WriteFile(path, []byte(strings.Replace(string(text), `"u"`, `"v"`, 1)), 0o600); err != nil {
		t.Fatal(err)
	}

	if f, err = OpenObjects(dir); err == nil || f.Get().Databases.Complete {
		t.Errorf("a changed one is taken for whole: %+v", f.Get())
	}

	if _, err = os.Stat(path + ".damaged"); err != nil {
		t.Error(err)
	}
}

func TestObjects_ADamagedFileHoldsNothing(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, ObjectsFileName), []byte("TAPE\x00"), 0o600); err != nil {
		t.Fatal(err)
	}

	f, err := OpenObjects(dir)
	if err == nil || f == nil || len(f.Get().Suspended) > 0 {
		t.Fatalf("got %v, %v", f, err)
	}

	if err := f.Update(func(o *Objects) { o.Suspended = []string{"db"} }); err != nil {
		t.Fatal(err)
	}

	if f, err = OpenObjects(dir); err != nil || !slices.Equal(f.Get().Suspended, []string{"db"}) {
		t.Errorf("got %v, %v", f.Get(), err)
	}
}
