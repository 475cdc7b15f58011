package web

import (
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
)

func TestFiles_AreSmall(t *testing.T) {
	t.Parallel()
	var size int64
	err := filepath.Walk(".", func(path string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() && filepath.Ext(path) != ".go" && !strings.Contains(path, "testdata") {
			size += info.Size()
		}

		return err
	})
	t.Logf("%d KiB", size>>10)

	if err != nil || size == 0 || size > 300<<10 {
		t.Errorf("the files of the pages have %d bytes: %v", size, err)
	}
}
