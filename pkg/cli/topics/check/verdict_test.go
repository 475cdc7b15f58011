package check

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis/findingtest"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/installation"
)

func groupWithWrites(phase v1alpha1.Phase, available metav1.ConditionStatus) *v1alpha1.SQLServerAvailabilityGroup {
	g := group(phase)
	g.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAvailable, Status: available}}

	return g
}

func TestVerdict_IsThatOfStatus(t *testing.T) {
	t.Parallel()

	suspect := []v1alpha1.UnavailableDatabase{{Name: "web", State: "SUSPECT", Reason: v1alpha1.ReasonDatabaseUnusable}}
	stopped := installation.Installation{Namespace: "mssql-system"}
	running := stopped
	running.Deployment.Status.ReadyReplicas = 1

	for name, tt := range map[string]struct {
		phase       v1alpha1.Phase
		writesFail  bool
		logsFillUp  bool
		unavailable []v1alpha1.UnavailableDatabase
		operators   []installation.Installation
		want        string
	}{
		"backups are at risk": {
			phase:      v1alpha1.PhaseHealthy,
			logsFillUp: true,
			want:       "warn MSSQL5201 verdict: Writes OK, but backups are at risk",
		},
		"all is well": {
			phase:     v1alpha1.PhaseHealthy,
			operators: []installation.Installation{stopped, running, stopped},
			want:      "ok  verdict: Healthy",
		},
		"a database has failed": {
			phase:       v1alpha1.PhaseHealthy,
			unavailable: suspect,
			want:        "warn MSSQL5201 verdict: Writes to web down",
		},
		"no operator runs": {
			phase:     v1alpha1.PhaseHealthy,
			operators: []installation.Installation{stopped},
			want:      "warn MSSQL5201 verdict: Writes unknown",
		},
		"commits are blocked": {
			phase:      v1alpha1.PhaseDegraded,
			writesFail: true,
			want:       "fail MSSQL5201 verdict: Writes down",
		},
		"a switchover": {
			phase:      v1alpha1.PhaseSwitchingOver,
			writesFail: true,
			want:       "warn MSSQL5201 verdict: SwitchingOver",
		},
		"a failover": {
			phase:      v1alpha1.PhaseFailingOver,
			writesFail: true,
			want:       "fail MSSQL5201 verdict: FailingOver",
		},
	} {
		g := groupWithWrites(tt.phase, metav1.ConditionTrue)
		if tt.writesFail {
			g = groupWithWrites(tt.phase, metav1.ConditionFalse)
		}

		g.Status.UnavailableDatabases = tt.unavailable
		if tt.logsFillUp {
			g.Status.Conditions = append(g.Status.Conditions, metav1.Condition{
				Type: v1alpha1.ConditionLogsBackedUp, Status: metav1.ConditionFalse, Reason: "LogBackupMissing",
			})
		}

		s := &section{}
		judgeGroup(s, findingtest.Completed(g), program, sharedFacts{operators: tt.operators})

		if got := say(s)[0]; !strings.HasPrefix(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
