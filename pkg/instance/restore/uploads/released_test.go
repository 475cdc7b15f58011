//go:build linux

package uploads

import (
	"path"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

func TestReleased_UploadsAreReadWhole(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.3.0", "uploads", func(_ *testing.T, r *released.Release) {
		for _, file := range r.Glob("volume/*/spool/upload-*/index.json") {
			u, err := ByID(spool.Directory(r.Spool(file)), strings.TrimPrefix(path.Base(path.Dir(file)), "upload-"))
			r.KeepRead("index.json", r.Read(file), u, err)
		}
	})
}
