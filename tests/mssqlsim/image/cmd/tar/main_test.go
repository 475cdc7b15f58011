package main

import (
	"archive/tar"
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTar_WritesAFileUnderItsPathWithoutTheFirstSlash(t *testing.T) {
	file := filepath.Join(t.TempDir(), "Sales.bak")
	if err := os.WriteFile(file, []byte("backup"), 0o600); err != nil {
		t.Fatal(err)
	}

	var out bytes.Buffer
	if err := run([]string{"cf", "-", file}, &out); err != nil {
		t.Fatal(err)
	}

	archive := tar.NewReader(&out)

	header, err := archive.Next()
	if err != nil || "/"+header.Name != file {
		t.Fatalf("got %+v, %v", header, err)
	}

	if content, err := io.ReadAll(archive); string(content) != "backup" {
		t.Errorf("got %q, %v", content, err)
	}
}

func TestTar_SaysWhatItCannotDo(t *testing.T) {
	for line, want := range map[string]string{
		"-xmf - -C /tmp":     "no busybox",
		"cf - /no/such/file": "no such file",
	} {
		if err := run(strings.Fields(line), io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("tar %s: got %v, want %q", line, err, want)
		}
	}
}
