package database

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/savedtext"
)

func TestMasterKey_HasTheSamePasswordInEachSavedForm(t *testing.T) {
	t.Parallel()

	for name, content := range savedtext.Forms(keyPassword + "\n") {
		t.Run(name, func(t *testing.T) {
			w := newMasterKeyFixture(t)
			w.must(w.Update(t.Context(), keySecret(content, usable)))

			w.sends(everyReplica, "True", "AsExpected", "")
		})
	}
}

func TestMasterKey_NamesABlankAfterThePassword(t *testing.T) {
	t.Parallel()

	w := newMasterKeyFixture(t)
	w.must(w.Update(t.Context(), keySecret(keyPassword+" \r\n", usable)))

	w.sends("demo-0", "False", "MasterKeyBlocked", "ends with a space")
}
