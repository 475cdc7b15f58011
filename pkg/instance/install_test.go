package instance

import (
	"os"
	"path/filepath"
	"testing"
)

func TestCopyProgram_ReplacesAWholeFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	source := filepath.Join(dir, "source")
	dest := filepath.Join(dir, "dest")

	if err := os.WriteFile(source, []byte("new program"), 0o600); err != nil {
		t.Fatal(err)
	}

	if err := os.WriteFile(dest, []byte("an old and longer program"), 0o600); err != nil {
		t.Fatal(err)
	}

	if err := copyProgram(source, dest); err != nil {
		t.Fatal(err)
	}

	got, err := os.ReadFile(dest)
	if err != nil || string(got) != "new program" {
		t.Errorf("got %q, %v", got, err)
	}

	info, err := os.Stat(dest)
	if err != nil || info.Mode().Perm() != 0o755 {
		t.Errorf("mode %v, %v", info.Mode(), err)
	}

	left, err := filepath.Glob(filepath.Join(dir, ".install-*"))
	if err != nil || len(left) != 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}

	if err := copyProgram(source, filepath.Join(dir, "no", "such")); err == nil {
		t.Error("a missing directory was accepted")
	}
}
