package status

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// changed returns the input of a screen after an edit.
func changed(in status.Input, edit func(*status.Input)) status.Input {
	edit(&in)
	return in
}

// cutOffPrimary is a primary whose secondaries run and have not been connected to it for 104 s.
func cutOffPrimary() status.Input {
	g, in := group()
	st := &g.Status
	st.Phase = v1alpha1.PhaseBlocked

	st.Conditions = []metav1.Condition{
		{
			Type:               v1alpha1.ConditionAvailable,
			Status:             metav1.ConditionFalse,
			Reason:             v1alpha1.ReasonCommitsBlocked,
			LastTransitionTime: ago(13 * time.Second),
		},
		{
			Type:               v1alpha1.ConditionFailoverBlocked,
			Status:             metav1.ConditionTrue,
			Reason:             ag.ReasonCommitPending,
			LastTransitionTime: ago(13 * time.Second),
		},
	}
	st.Outages = []v1alpha1.Outage{{StartedAt: ago(104 * time.Second)}}
	for i := 1; i < 3; i++ {
		r := &st.ReplicaStatuses[i]
		r.State = "disconnected"
		r.FailoverReady = false
		r.FailoverRefusal = "R12: it is not connected to the primary"
		editCopies(in, "sales-0", r.Name, func(c *managerapi.Copy) { c.Sync = ag.SyncNotSynchronizing })
	}

	p := in.Reports["sales-0"]
	k := int32(1)
	p.RequiredToCommit = &k
	in.Reports["sales-0"] = p

	return in
}

func TestScreens_SayNothingFalse(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		in          status.Input
		says, never string
		verbose     int
	}{
		"the outage counts from its start": {in: cutOffPrimary(), says: "Writes down for 1m44s", never: "Writes OK"},
		"the network, and no data loss":    {in: cutOffPrimary(), says: "port 5022", never: "--allow-data-loss"},
		"an operator that is cut off with the primary": {
			in: changed(cutOffPrimary(), func(in *status.Input) {
				for i := 1; i < 3; i++ {
					r := &in.Group.Status.ReplicaStatuses[i]
					r.Reachable, r.Role, r.State = false, "", "unreachable"
					delete(in.Reports, r.Name)
				}
			}),
			says:  "network of the primary's node",
			never: "Bring sales-1",
		},
		"no operator, and no secondary": {
			in:    changed(cutOffPrimary(), func(in *status.Input) { in.Operator.Ready = 0 }),
			says:  "Writes down",
			never: "Writes OK",
		},
		"why a cut-off primary stays": {
			in: changed(cutOffPrimary(), func(in *status.Input) {
				in.Group.Status.Conditions[1].Message = "commits are blocked: it is not replaced" +
					" before 06:04:53 UTC"
			}),
			says:    "06:04:53",
			verbose: 1,
			never:   "Writes OK",
		},
		"an operator that the user may not see": {
			in:    changed(healthyScreen(), func(in *status.Input) { in.Operator = nil }),
			says:  "no operator is visible",
			never: "Writes unknown",
		},
		"no operator": {in: operatorDownScreen(), says: "Writes unknown", never: "Writes OK"},
		"a Service without endpoints": {
			in: changed(healthyScreen(), func(in *status.Input) {
				in.WriteRoutingKnown = true
				in.WritesLeadTo = nil
			}),
			says:  "Writes down",
			never: "Writes OK",
		},
		"slow commits": {
			in: changed(healthyScreen(), func(in *status.Input) {
				in.Group.Status.Phase = v1alpha1.PhaseDegraded
				in.Group.Status.Conditions[0].Status, in.Group.Status.Conditions[0].Reason = metav1.ConditionUnknown,
					v1alpha1.ReasonCommitsSlow
			}),
			says:  "Writes unknown",
			never: "Writes OK",
		},
		"an operation past its deadline": {
			in:    changed(failingOverScreen(), func(in *status.Input) { in.Now = now.Add(time.Hour) }),
			says:  "past its limit of",
			never: "of at most",
		},
		"a pending pod that stepped aside": {
			in: changed(healthyScreen(), func(in *status.Input) {
				r := &in.Group.Status.ReplicaStatuses[2]
				r.State = "pending"
				r.Ready = false
				loseReplica(*in, r.Name, time.Minute, "")
				editCopies(*in, "sales-0", r.Name, func(c *managerapi.Copy) { c.Suspended = true })
				editCopies(*in, "sales-0", "sales-0", func(c *managerapi.Copy) { c.LogReuse = "AVAILABILITY_REPLICA" })
			}),
			says:  "sync  pending",
			never: "SUSPEND_FROM",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			s, _, out, _ := iostreams.Test()
			if err := writeGroupText(out, s, buildFixture(c.in), textOptions{
				Now:     c.in.Now,
				Self:    program,
				Verbose: c.verbose,
			}); err != nil {
				t.Fatal(err)
			}

			if text := out.String(); !strings.Contains(text, c.says) || strings.Contains(text, c.never) {
				t.Errorf("want %q and never %q:\n%s", c.says, c.never, text)
			}
		})
	}
}

func TestWrites_AreNotOKWhileANewDatabaseWaits(t *testing.T) {
	t.Parallel()

	g, in := group()
	g.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionTrue}}
	g.Status.GroupDatabases = &v1alpha1.GroupDatabasesStatus{Opened: []string{"orders"}, Joining: []string{"new"}}

	doc := buildFixture(in)
	if got := doc.WritesText(true); got != "writes to new wait" {
		t.Errorf("got %q", got)
	}
}

func TestWrites_OfAnInstanceWithoutAnOperatorNeedTheServersWord(t *testing.T) {
	t.Parallel()

	for want, disturb := range map[diagnosis.Writes]func(serverState){
		diagnosis.WritesOK:      func(serverState) {},
		diagnosis.WritesUnknown: func(s serverState) { clear(s.Reports) },
		diagnosis.WritesFail:    func(s serverState) { s.Reports, s.Pods = nil, map[string]status.PodFacts{} },
	} {
		state := runningInstanceState()
		state.Operator.Ready = 0
		disturb(state)

		if got := state.snapshot().Verdict().Diagnosis.Writes; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
