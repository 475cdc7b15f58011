package observe

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestMayBeSeeding_UnlessTheReplicaShowsOtherwise(t *testing.T) {
	t.Parallel()

	remote := ag.Remote{Connected: true, Databases: []ag.Database{{Name: "orders"}}}
	with := func(state ag.DatabaseState) ag.Local {
		return ag.Local{Reach: ag.ReachOK, UserDatabases: []ag.UserDatabase{{Name: "orders", State: state}}}
	}

	for name, c := range map[string]struct {
		local ag.Local
		want  bool
	}{
		"a partial copy":   {local: with(ag.DatabaseRestoring), want: true},
		"no response":      {local: ag.Local{Reach: ag.ReachTimeout}, want: true},
		"an open database": {local: with(ag.DatabaseOnline)},
		"no database":      {local: ag.Local{Reach: ag.ReachOK}},
	} {
		if got := mayBeSeeding(remote, c.local); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
