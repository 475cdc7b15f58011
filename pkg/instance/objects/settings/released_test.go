//go:build linux

package settings

import (
	"encoding/json"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

func TestReleased_TheRecordIsReadWhole(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.3.0", "settings.json", func(_ *testing.T, r *released.Release) {
		r.Keep("keys/settings.json.txt", released.Keys(recordName, record{}))

		for _, file := range r.Glob("volume/*/" + recordName) {
			var read record
			err := json.Unmarshal(r.Read(file), &read)
			r.KeepRead("the file", r.Read(file), read, err)
		}
	})
}
