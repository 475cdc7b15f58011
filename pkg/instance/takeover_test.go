//go:build linux

package instance

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// ordersIs answers the next question for closed databases with this state of the database orders.
func ordersIs(state ag.DatabaseState) mssqltest.Rule {
	table := mssqltest.Table([]string{tsql.DatabaseName, tsql.DatabaseState},
		[]any{"orders", int64(slices.Index(ag.DatabaseStates, state))},
		[]any{"restored_by_a_person", int64(slices.Index(ag.DatabaseStates, ag.DatabaseRestoring))})

	return mssqltest.Rule{
		Contains: "ClosedDatabases", Once: true, Answer: mssqltest.Answer{Results: []mssql.Result{table}},
	}
}

func editionIs(edition string) mssqltest.Rule {
	table := mssqltest.Table([]string{tsql.TargetVersion, tsql.TargetEdition}, []any{"16.0.4165.4", edition})
	return mssqltest.Rule{Contains: "RestoreTarget", Answer: mssqltest.Answer{Results: []mssql.Result{table}}}
}

func managerThatMustOpenOrders(t *testing.T) *manager {
	t.Helper()

	m := newManagerFixture(t, t.TempDir()).m
	m.ownership.Owner = m.asVolumeOwner()
	m.ownership.ToRecover = []string{"orders"}

	if err := os.MkdirAll(m.Options.StateDir(), 0o770); err != nil {
		t.Fatal(err)
	}

	return m
}

func TestDropStoredGroups_OpensACopyOnceItHasSettled(t *testing.T) {
	t.Parallel()

	for edition, want := range map[string]string{
		"Developer Edition (64-bit)": "RESTORE DATABASE [orders] WITH RECOVERY, KEEP_CDC;",
		"Express Edition (64-bit)":   "RESTORE DATABASE [orders] WITH RECOVERY;",
	} {
		t.Run(edition, func(t *testing.T) {
			t.Parallel()

			m := managerThatMustOpenOrders(t)
			conn := mssqltest.New(editionIs(edition),
				ordersIs(ag.DatabaseRecoveryPending), ordersIs(ag.DatabaseRecovering), ordersIs(ag.DatabaseRestoring))

			if err := m.dropStoredGroups(t.Context(), conn); err != nil {
				t.Fatal(err)
			}

			var reads, restores int

			for _, batch := range conn.Sent() {
				switch {
				case strings.Contains(batch, "ClosedDatabases"):
					reads++
				case strings.Contains(batch, "RESTORE DATABASE"):
					restores++

					if reads != 3 || !strings.Contains(batch, want) {
						t.Errorf("sent after %d states, want %q after 3: %s", reads, want, batch)
					}
				}
			}

			if restores != 1 || len(m.ownership.ToRecover) > 0 {
				t.Errorf("%d databases were recovered, and %v are left", restores, m.ownership.ToRecover)
			}
		})
	}
}

func TestOpenCopies_ReportsADatabaseThatStaysClosed(t *testing.T) {
	t.Parallel()

	for _, state := range []ag.DatabaseState{ag.DatabaseRecoveryPending, ag.DatabaseRestoring, ag.DatabaseSuspect} {
		m := managerThatMustOpenOrders(t)
		stays := ordersIs(state)
		stays.Once = false
		refuses := mssqltest.Rule{Contains: "RecoverCopy", Answer: mssqltest.Answer{Err: mssqltest.Msg(4333, "no log")}}
		conn := mssqltest.New(editionIs("Developer"), stays, refuses)

		isReported := func(conn mssql.Conn) bool {
			if err := m.reportClosedCopies(t.Context(), conn); err != nil {
				t.Fatal(err)
			}

			return strings.Contains(strings.Join(m.buildStatus().Problems, "\n"),
				"database orders has not opened since the takeover, and is "+string(state))
		}

		if err := m.openCopies(t.Context(), conn, 0); err != nil || !isReported(conn) {
			t.Errorf("%s: it is not reported: %v", state, err)
		}

		if isReported(mssqltest.New()) || isReported(conn) {
			t.Errorf("%s: it is still reported after it has been open", state)
		}
	}
}

func TestCheckVolumeOwner_KeepsTheClosedDatabasesOfAnInstance(t *testing.T) {
	t.Parallel()

	m := managerThatMustOpenOrders(t)
	m.Config.Kind = config.KindInstance
	m.ownership.Owner = m.asVolumeOwner()

	if err := volume.WriteOwnership(m.Options, m.ownership); err != nil {
		t.Fatal(err)
	}

	if err := m.checkVolumeOwner(); err != nil || len(m.ownership.ToRecover) != 1 {
		t.Errorf("%+v, %v", m.ownership, err)
	}
}
