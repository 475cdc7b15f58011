package archive_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
)

func TestChecksum_NoFlippedBitChangesAManifestUnnoticed(t *testing.T) {
	t.Parallel()

	f := empty(t)
	f.put(set("f1", "orders", "a", 0, 1, 1))
	key := f.key("catalog", "f1")
	whole, _ := f.store.Peek(key)

	for bit := range 8 * bytes.Index(whole, []byte(`,"checksum"`)) {
		flipped := bytes.Clone(whole)
		flipped[bit/8] ^= 1 << (bit % 8)
		f.store.Poke(key, flipped)

		if _, err := f.plan("orders", time.Time{}); err == nil || !strings.Contains(err.Error(), "it is damaged") {
			t.Fatalf("the plan for %s gives %v", flipped, err)
		}
	}
}

func TestChecksum_AWriteCanRepeatThatOfAnEarlierRelease(t *testing.T) {
	t.Parallel()

	f := empty(t)
	stored := f.put(set("f1", "orders", "a", 0, 1, 1))
	key := f.key("catalog", "f1")
	content, _ := f.store.Peek(key)
	f.store.Poke(key, archivetest.WithoutChecksum(content))

	if err := f.PutSet(t.Context(), stored); err != nil {
		t.Errorf("the same manifest is refused: %v", err)
	}

	stored.Version = "another"
	if err := f.PutSet(t.Context(), stored); !errors.Is(err, archive.ErrExists) {
		t.Errorf("another manifest gives %v", err)
	}
}
