package transfer_test

import (
	"os"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/transfer"
)

func TestUpload_ThatIsRefusedSucceedsOnlyIfTheStoreHasTheContent(t *testing.T) {
	t.Parallel()

	file := t.TempDir() + "/file"
	if err := os.WriteFile(file, []byte("same"), 0o600); err != nil {
		t.Fatal(err)
	}

	for stored, want := range map[string]store.Reason{
		"same": "",
		"else": store.ReasonLocked,
		"sam":  store.ReasonLocked,
	} {
		s := storetest.New()
		s.Poke("key", []byte(stored))
		s.SetFaults(storetest.Faults{RefuseOverwrites: true})

		if _, err := (transfer.Direct{Store: s}).Upload(t.Context(), file, "key", nil); store.ReasonOf(err) != want {
			t.Errorf("over %q: %v", stored, err)
		}
	}
}
