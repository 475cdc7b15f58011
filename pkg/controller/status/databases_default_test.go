package status

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestUndeclaredDatabases_JoinByDefaultUnlessTheyPrecedeTheUpgrade(t *testing.T) {
	t.Parallel()

	const joins, stays = v1alpha1.ReasonJoining, v1alpha1.ReasonOnPrimaryOnly

	for name, c := range map[string]struct {
		mode           v1alpha1.UndeclaredDatabases
		edition        v1alpha1.Edition
		isNew          bool
		earlier, later string
	}{
		"a new group":       {isNew: true, earlier: joins, later: joins},
		"an upgraded group": {earlier: stays, later: joins},
		"Join":              {mode: v1alpha1.UndeclaredJoin, earlier: joins, later: joins},
		"Report":            {mode: v1alpha1.UndeclaredReport, earlier: stays, later: stays},
		"Standard edition":  {edition: "Standard", isNew: true, earlier: stays, later: stays},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			first := healthyGroupFacts()
			first.Group.Status.InitializationComplete = !c.isNew
			first.Report.Memory.Initialized = !c.isNew

			f := healthyGroupFacts()
			f.Now = f.Now.Add(time.Hour)
			f.Group.Spec.UndeclaredDatabases = c.mode
			f.Group.Spec.Edition = c.edition
			f.Group.Status.DefaultJoin = statusOf(first).DefaultJoin
			f.Group.Status.DefaultJoin = statusOf(f).DefaultJoin

			policy, err := kubestore.PolicyFromGroup(f.Group)
			if err != nil {
				t.Fatal(err)
			}

			f.Report.Policy = policy
			primary := &f.Report.Snapshot.Replicas[0]
			primary.Local.At = f.Now
			primary.Local.UserDatabases = []ag.UserDatabase{
				{Name: "earlier", State: ag.DatabaseOnline, MultiUser: true, FullRecovery: true, AgeMinutes: 61},
				{Name: "later", State: ag.DatabaseOnline, MultiUser: true, FullRecovery: true, AgeMinutes: 30},
			}

			got := statusOf(f).OutsideDatabases
			if len(got) != 2 || got[0].Reason != c.earlier || got[1].Reason != c.later {
				t.Errorf("got %+v, want %s and %s", got, c.earlier, c.later)
			}
		})
	}
}
