//go:build unix

package transfer

import (
	"crypto/sha256"
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

// A crash can end a journal anywhere and leave anything behind it.
func FuzzJournal(f *testing.F) {
	for length := range uint(12) {
		f.Add(length*100, []byte("\x00\x00\n{}\n"))
	}

	f.Fuzz(func(t *testing.T, length uint, tail []byte) {
		content := storetest.Bytes(400)
		data, err := os.Open(fileOf(t, content))
		must(t, err)
		defer data.Close()
		j := readJournal(data.Name(), "a", data, false)
		must(t, j.Begin("id"))

		for _, offset := range []int64{100, 0, 300, 200} {
			must(t, j.Add(t.Context(), store.Part{Offset: offset, Bytes: 100, Tag: fmt.Sprint(offset)}))
		}

		text, err := os.ReadFile(j.path)
		must(t, err)
		must(t, os.WriteFile(j.path, slices.Concat(text[:min(length, uint(len(text)))], tail), 0o600))

		again := readJournal(data.Name(), "a", data, false)
		if length >= uint(len(text)) && (len(again.parts) != 4 || again.state.Hashed != 200) {
			t.Errorf("the whole journal gives %v, and %d hashed bytes", again.parts, again.state.Hashed)
		}

		for offset, p := range again.parts {
			if p != j.parts[offset] {
				t.Errorf("%+v was never added", p)
			}
		}

		if sum, err := again.hashUpTo(t.Context(), 400); err != nil ||
			sum != fmt.Sprintf("%x", sha256.Sum256(content)) {
			t.Errorf("got %s, %v", sum, err)
		}
	})
}
