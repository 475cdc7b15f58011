package status

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestAdvice_DoesNotPassAWayWithoutLoss(t *testing.T) {
	t.Parallel()

	behind := ReplicaRow{Name: "g-2", Role: "secondary", Mode: "sync", Refusal: "R12: it is behind"}

	cases := map[string]struct {
		reason, otherProblem string
		replica              ReplicaRow
		want                 []string
	}{
		"the primary runs": {
			reason:       ag.ReasonCopySuspended,
			otherProblem: ag.ReasonCommitsWait,
			replica:      ReplicaRow{Name: "g-1", Role: "PRIMARY"},
		},
		"a secondary waits for the end of the old primary": {
			reason:  ag.ReasonWriteLeaseUnusable,
			replica: ReplicaRow{Name: "g-1", Role: "secondary", IfPromoted: ag.IfPromotedNoLoss},
		},
		"a secondary takes over only by name": {
			reason:  ag.ReasonNoSafeCandidate,
			replica: ReplicaRow{Name: "g-1", Role: "secondary", Refusal: "R12: " + advice.FailoverModeManual},
			want:    []string{"mssql failover g --to g-1", "mssql failover g --to g-1 --allow-data-loss"},
		},
	}

	in := Input{Group: &v1alpha1.SQLServerAvailabilityGroup{}}
	in.Group.Name = "g"
	in.Self = cmdline.Program{Name: "mssql"}

	for name, c := range cases {
		doc := Document{BlockedReason: c.reason, Replicas: []ReplicaRow{c.replica, behind}}
		doc.Phase = string(v1alpha1.PhaseBlocked)
		doc.Problems = []Problem{{Reason: c.otherProblem}}
		doc.setAdvice(in)

		var got []string
		for _, step := range doc.Advice {
			got = append(got, step.Commands...)
		}

		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
