//go:build linux

package instance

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
	f, err := openObjects(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err = f.update(func(o *remembered) { o.Databases = ag.DatabaseRecord{AGUID: "u", Complete: true} }); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, objectsName)
	text, err := os.ReadFile(path)
	if err != nil || !strings.Contains(string(text), `"formatVersion": 1`) {
		t.Fatalf("%v: %s", err, text)
	}
	if f, err = openObjects(dir); err != nil || !f.get().Databases.Complete {
		t.Errorf("it opens whole: %v, %+v", err, f.get())
	}
	if err = os.WriteFile(path, []byte(strings.Replace(string(text), `"u"`, `"v"`, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	if f, err = openObjects(dir); err == nil || f.get().Databases.Complete {
		t.Errorf("a changed one is taken for whole: %+v", f.get())
	}
	if _, err = os.Stat(path + ".damaged"); err != nil {
		t.Error(err)
	}
}

func TestObjects_ADamagedFileHoldsNothing(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, objectsName), []byte("TAPE\x00"), 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := openObjects(dir)
	if err == nil || f == nil || len(f.get().Suspended) > 0 {
		t.Fatalf("got %v, %v", f, err)
	}
	if err := f.update(func(o *remembered) { o.Suspended = []string{"db"} }); err != nil {
		t.Fatal(err)
	}
	if f, err = openObjects(dir); err != nil || !slices.Equal(f.get().Suspended, []string{"db"}) {
		t.Errorf("got %v, %v", f.get(), err)
	}
}
