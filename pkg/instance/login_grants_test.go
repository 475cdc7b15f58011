//go:build linux

package instance

import (
	"path/filepath"
	"testing"
)

func TestLoginTask_ARestartBeforeTheAnswerLosesNoGrant(t *testing.T) {
	t.Parallel()
	s := startApplicationServer(t, "CREATE DATABASE [orders]")
	s.done(inOrders("web", "db_owner")) // the answer never reaches the status
	known, err := openObjects(filepath.Dir(s.m.objects.path))
	if err != nil {
		t.Fatal(err)
	}
	s.m.objects = known
	want := inOrders("web", "db_datareader")
	want.Exact = true
	s.done(want)
	s.has("db_datareader", rolesIn("orders", "web"))
}
