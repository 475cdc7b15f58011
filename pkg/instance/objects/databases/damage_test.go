//go:build linux

package databases

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

func TestSurvey_NamesDatabasesWithDamagedPages(t *testing.T) {
	t.Parallel()

	if testing.Short() {
		t.Skip("starts a server")
	}

	node := simserver.StartCluster(t, 1, simserver.ClusterOptions{}).Nodes[0]
	server, _ := instancetest.NewServer(t, t.TempDir())
	m := NewMaintainer(server, Deps{})
	m.Dial = m.Loopback(int32(node.Port)) //nolint:gosec // a port
	write(t, m.Options.SAPasswordFile, simserver.SAPassword)
	m.View.Update(func(v *local.View) {
		v.HasAcceptedLogin = true
		v.Alive = true
		v.Phase = local.PhaseRunning
	})
	db := node.Open(t, nil)
	survey := newSurvey(m)
	defer survey.session.Close()

	for _, step := range []struct {
		batch string
		want  []ag.DamagedDatabase
	}{
		{batch: "CREATE DATABASE [fine]", want: nil},
		{batch: "CREATE DATABASE [hit]", want: nil},
		// The refusal of another question must not hide the damage.
		{batch: "EXEC mssqlsim.fault @kind = N'refuse', @text = N'ServerCollation'", want: nil},
		{
			batch: "EXEC mssqlsim.fault @kind = 'damage', @database = 'hit'",
			want:  []ag.DamagedDatabase{{Name: "hit", Pages: 1}},
		},
		{batch: "DROP DATABASE [hit]", want: nil},
	} {
		if _, err := db.ExecContext(t.Context(), step.batch); err != nil {
			t.Fatalf("%s: %v", step.batch, err)
		}

		survey.readServerFacts(t.Context())

		if diff := cmp.Diff(step.want, m.View.Snapshot().Damaged); diff != "" {
			t.Errorf("after %s: %s", step.batch, diff)
		}
	}
}

func TestSurvey_ReadsTheStatesEarlyIfADatabaseIsSick(t *testing.T) {
	t.Parallel()
	m, _ := onExpress(t, "CREATE DATABASE shop", "EXEC mssqlsim.fault @kind = 'suspect', @database = 'shop'")
	m.View.Update(func(v *local.View) {
		v.HasAcceptedLogin = true
		v.Alive = true
		v.Phase = local.PhaseRunning
		v.Users = &ag.Users{}
		v.Local.Sick = []string{"shop: SUSPECT"}
	})
	survey := newSurvey(m)
	defer survey.session.Close()

	survey.nextSurvey = m.Clock.Now().Mono + surveyEvery
	survey.runRound(t.Context())

	if got := m.View.Snapshot().NotOnline; len(got) != 1 {
		t.Errorf("not online: %v", got)
	}
}
