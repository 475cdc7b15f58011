package sidecar

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestPrepareLogFolder_MovesEarlierDumpsAndLosesNone(t *testing.T) {
	t.Parallel()

	root := t.TempDir()
	prepare := func() {
		if err := PrepareLogFolder(filepath.Join(root, "log"), filepath.Join(root, "dumps")); err != nil {
			t.Fatal(err)
		}
	}

	prepare()

	for _, name := range []string{
		"log/errorlog", "log/SQLDump0001.mdmp", "log/core.sqlservr.9", "dumps/SQLDump0001.mdmp",
	} {
		if err := os.WriteFile(filepath.Join(root, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	prepare()

	got, _ := fs.Glob(os.DirFS(root), "*/*")

	want := []string{"dumps/SQLDump0001.mdmp", "dumps/SQLDump0001.mdmp.1", "dumps/core.sqlservr.9", "log/errorlog"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
}
