package observe_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
)

// What is not open to everybody never joins a group by itself. Each try would lower the commit rule for nothing.
func TestADatabaseThatCanOnlyBeReadIsNotOpenToEverybody(t *testing.T) {
	t.Parallel()
	sets := answer("ag1-0", "PRIMARY", 0)
	sets[4] = table([]string{"name", "state", "recovery_model", "user_access", "is_read_only"},
		[]any{"archive", int64(0), int64(1), int64(0), true}, []any{"install", int64(0), int64(1), int64(1), false},
		[]any{"orders", int64(0), int64(1), int64(0), false})

	l := look(t, &fixture{answers: map[string][]mssqltest.Answer{"ag1-0": ok(sets)}}, "ag1-0").Replicas[0].Local
	if l.Reach != ag.ReachOK || len(l.UserDatabases) != 3 {
		t.Fatalf("%+v", l)
	}

	for i, open := range []bool{false, false, true} {
		if d := l.UserDatabases[i]; d.MultiUser != open {
			t.Errorf("%s is open to everybody: %v", d.Name, d.MultiUser)
		}
	}
}
