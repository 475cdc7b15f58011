package input

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd"
)

func read(s sqlcmd.Source) (string, error) {
	var text strings.Builder
	for line, err := range s.Lines {
		if err != nil {
			return text.String(), err
		}

		text.WriteString(line)
	}

	return text.String(), nil
}

func TestFiles_DeliverNothingThatWasNotChecked(t *testing.T) {
	t.Parallel()

	was := strings.Repeat("PRINT 1\n", 2*blockSize/8)
	for name, is := range map[string]string{
		"changed": was[:len(was)-2] + "2\n",
		"longer":  was + "PRINT 2\n",
		"shorter": was[:blockSize],
	} {
		path := filepath.Join(t.TempDir(), "s.sql")
		if err := os.WriteFile(path, []byte(was), 0o600); err != nil {
			t.Fatal(err)
		}

		files := New(t.Context(), "")
		s, err := files.Open(path)
		if err != nil {
			t.Fatal(err)
		}

		if text, err := read(s); text != was || err != nil || files.Seal() != nil {
			t.Fatalf("%d bytes, %v", len(text), err)
		}

		if err := os.WriteFile(path, []byte(is), 0o600); err != nil {
			t.Fatal(err)
		}

		if err := files.Seal(); len(is) != len(was) && !errors.Is(err, ErrChanged) {
			t.Errorf("%s, before the second reading: %v", name, err)
		}

		if text, err := read(s); !errors.Is(err, ErrChanged) || !strings.HasPrefix(was, text) {
			t.Errorf("%s: %d bytes, %v", name, len(text), err)
		}
	}
}

func TestKeep_LeavesNoFileBehind(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	want := strings.Repeat(strings.Repeat("x", 999)+"\n", maxBytesInMemory/900)
	files := New(t.Context(), "")
	defer files.Close()

	s, err := files.Keep("a pipe", io.LimitReader(strings.NewReader(want), int64(len(want))))
	if err != nil || files.spools[0].file == nil {
		t.Fatalf("no temporary file: %v", err)
	}

	for range 2 {
		if got, err := read(s); got != want || err != nil {
			t.Errorf("%d of %d bytes, %v", len(got), len(want), err)
		}
	}

	if left, err := os.ReadDir(dir); runtime.GOOS != "windows" && (err != nil || len(left) > 0) {
		t.Errorf("a process that is killed now leaves %v, %v", left, err)
	}
}

func TestKeep_CanBeInterruptedWhileThePipeIsSilent(t *testing.T) {
	t.Parallel()
	r, w := io.Pipe()
	defer w.Close()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	if _, err := New(ctx, "").Keep("a pipe", r); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

func TestFiles_RefuseUTF8UnderAnotherNameBeforeTheFirstLine(t *testing.T) {
	t.Parallel()

	files := New(t.Context(), "windows-1252")
	defer files.Close()

	for content, want := range map[string]string{
		"GO\nMüller":       "",
		"GO\nM\xfcller":    "GO\nMüller",
		"\ufeffGO\nMüller": "GO\nMüller",
	} {
		source, err := files.Keep("a.sql", strings.NewReader(content))
		if err != nil {
			t.Fatal(err)
		}

		if got, err := read(source); got != want || (err != nil) != (want == "") {
			t.Errorf("%q gives %q, %v", content, got, err)
		}
	}
}
