package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

type groupStatus = v1alpha1.SQLServerAvailabilityGroupStatus

var (
	raiseQuota = advice.Do("Raise the quota", "kubectl edit resourcequota pods -n prod")
	force      = advice.Do("Force a failover", "force").Losing("what it lacks is lost")
	resume     = advice.Do("Resume the copy", "resume")
	rebuild    = advice.Do("Rebuild the copy", "reinit").Losing("its volume is deleted")
	renew      = advice.Do("Renew the certificate", "renew")
)

func healthyGroup() *v1alpha1.SQLServerAvailabilityGroup {
	group := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "shop"}}
	group.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 3)
	group.Status.Phase = v1alpha1.PhaseHealthy
	group.Status.InitializationComplete = true
	group.Status.PrimaryReplica = "shop-0"
	group.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionTrue}}

	for _, name := range group.ReplicaNames() {
		group.Status.ReplicaStatuses = append(group.Status.ReplicaStatuses, v1alpha1.ReplicaStatus{
			Name: name, Role: string(ag.RoleSecondary), Ready: true, Reachable: true, Connected: true,
		})
	}

	return group
}

// report sets a condition with its findings, as the operator does.
func report(status *groupStatus, condition string, value metav1.ConditionStatus, findings ...Finding) {
	SetCondition(&status.Conditions, &status.Diagnosis,
		metav1.Condition{Type: condition, Status: value, Reason: findings[0].Reason}, findings...)
}

func exhaustQuota(status *groupStatus) {
	status.Phase = v1alpha1.PhaseBlocked
	for i := 1; i < 3; i++ {
		status.ReplicaStatuses[i] = v1alpha1.ReplicaStatus{
			Name: status.ReplicaStatuses[i].Name, State: v1alpha1.ReplicaStateMissing,
		}
	}

	report(status, v1alpha1.ConditionAvailable, "False",
		New(v1alpha1.ReasonCommitsBlocked, WritesDown, "commits are blocked"))
	report(status, v1alpha1.ConditionFailoverBlocked, "True",
		New(ag.ReasonCommitPending, WritesDown, "commits wait", force))
	report(status, v1alpha1.ConditionConfigured, "False",
		New(v1alpha1.ReasonPodRefused, ChangeWaits, "no quota", raiseQuota))
}

func expireCertificate(status *groupStatus) {
	report(status, v1alpha1.ConditionCertificatesCurrent, "False",
		New(v1alpha1.ReasonCertificateExpires, 0, "it expires", renew))
}

func suspendCopy(steps ...advice.Step) func(*groupStatus) {
	return func(status *groupStatus) {
		report(status, v1alpha1.ConditionRecoveryBlocked, "True",
			New(ag.ReasonCopySuspended, ReplicaOut, "a copy is suspended", steps...).Of("shop-2"))
	}
}

func rewordLastCondition(status *groupStatus) {
	status.Conditions[len(status.Conditions)-1].Message = "other words"
}

func TestOf_HasOneEntryForEachRootCause(t *testing.T) {
	t.Parallel()

	type entry struct {
		Reason   string
		Commands []string
	}

	quota := entry{v1alpha1.ReasonPodRefused, []string{raiseQuota.Command, force.Command}}

	for name, c := range map[string]struct {
		changes []func(*groupStatus)
		want    []entry
	}{
		"all is well":                 {},
		"a quota keeps two pods away": {changes: []func(*groupStatus){exhaustQuota}, want: []entry{quota}},
		"two independent causes, the worst first": {
			changes: []func(*groupStatus){expireCertificate, exhaustQuota},
			want:    []entry{quota, {v1alpha1.ReasonCertificateExpires, []string{renew.Command}}},
		},
		"the message of a condition is not read": {
			changes: []func(*groupStatus){suspendCopy(resume), rewordLastCondition},
			want:    []entry{{ag.ReasonCopySuspended, []string{resume.Command}}},
		},
		"a loss is not offered beside a safe cure while writes work": {
			changes: []func(*groupStatus){suspendCopy(rebuild, resume)},
			want:    []entry{{ag.ReasonCopySuspended, []string{resume.Command}}},
		},
		"a loss is offered if nothing else helps": {
			changes: []func(*groupStatus){suspendCopy(rebuild)},
			want:    []entry{{ag.ReasonCopySuspended, []string{rebuild.Command}}},
		},
	} {
		group := healthyGroup()
		for _, change := range c.changes {
			change(&group.Status)
		}

		Store(server.Of(group), time.Unix(1, 0))

		var got []entry
		for _, cause := range Of(server.Of(group)).Causes {
			found := entry{Reason: cause.Reason()}
			for _, step := range cause.Steps {
				found.Commands = append(found.Commands, step.Command)
			}

			got = append(got, found)
		}

		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}

		later := group.DeepCopy()
		Store(server.Of(later), time.Unix(2, 0))

		if diff := cmp.Diff(group.Status, later.Status); diff != "" {
			t.Errorf("%s: the status changes at rest:\n%s", name, diff)
		}
	}
}

func TestStore_IsBounded_AndLosesNoProblem(t *testing.T) {
	t.Parallel()

	var many []Finding
	for i := range maxStoredFindings + 1 {
		many = append(many, New(v1alpha1.ReasonOrphanedUsers, 0, fmt.Sprint("user ", i)))
	}

	group := healthyGroup()
	expireCertificate(&group.Status)
	report(&group.Status, v1alpha1.ConditionUsersHaveLogins, "False", many...)
	Report(&group.Status.Diagnosis, InCondition("Gone"), many[0])
	Store(server.Of(group), time.Time{})

	if stored := group.Status.Diagnosis.Findings; len(stored) != maxFindingsOfSource+1 {
		t.Errorf("%d findings are stored", len(stored))
	}

	if causes := Of(server.Of(group)).Causes; len(causes) != 2 {
		t.Errorf("got %+v, want two causes", causes)
	}
}

func TestReport_KeepsTheWorstFindings_AndCountsTheOthers(t *testing.T) {
	t.Parallel()

	var many []Finding
	for i := range maxFindingsOfSource + 2 {
		many = append(many, New(v1alpha1.ReasonOrphanedUsers, NoImpact, fmt.Sprint("user ", i)))
	}

	var stored *v1alpha1.Diagnosis

	Report(&stored, InRestore, append(many, New(v1alpha1.ReasonDatabaseUnusable, DatabaseDown, "orders is down"))...)

	kept := Reported(stored, InRestore)
	if kept[0].Impact != DatabaseDown || !strings.Contains(kept[len(kept)-1].Sentence, "3 more") {
		t.Errorf("got %+v", kept)
	}
}

func TestDiagnose_FindsNoCycle_AndDropsNoFinding(t *testing.T) {
	t.Parallel()

	var findings []Finding
	for _, row := range reasons.All() {
		if row.Role != reasons.Fact || len(row.Explains) > 0 || row.KeepsPodsAway || row.AsEffect != "" {
			findings = append(findings, New(row.Name, WritesDown, row.Name).Of("shop-1"))
		}
	}

	for range findings {
		findings = slices.Concat(findings[1:], findings[:1])
		parents := findParents(findings)

		for i, steps := 0, 0; i < len(findings); i, steps = i+1, 0 {
			for j := i; j != noParent; j = parents[j] {
				if steps++; steps > len(findings) {
					t.Fatalf("%s follows from itself", findings[i].Reason)
				}
			}
		}

		count := 0
		for _, cause := range Diagnose(State{Writes: WritesFail}, findings).Causes {
			count += len(cause.Findings) + len(cause.Effects)
		}

		if count != len(findings) {
			t.Errorf("%d of %d findings are left", count, len(findings))
		}
	}
}

func TestAReplicaThatTakesOverOnlyByNameIsNamedInTheFirstStep(t *testing.T) {
	t.Parallel()

	group := healthyGroup()
	group.Status.Phase = v1alpha1.PhaseBlocked
	group.Status.ReplicaStatuses[2].FailoverOnly = v1alpha1.FailoverOnlyByName

	blocked := withUsualSteps(server.Of(group), New(ag.ReasonNoSafeCandidate, WritesDown, "no replica may take over"))
	if got, want := blocked.Steps[0].Command, advice.For("prod", "shop").FailoverTo("shop-2"); got != want {
		t.Errorf("the first step is %q, want %q", got, want)
	}
}

func TestASuspectDatabaseIsTheOnlyCauseOfBlockedCommits(t *testing.T) {
	t.Parallel()

	group := healthyGroup()
	group.Status.Phase = v1alpha1.PhaseDegraded
	group.Status.UnavailableDatabases = []v1alpha1.UnavailableDatabase{
		{Name: "orders", State: "SUSPECT", Reason: v1alpha1.ReasonDatabaseUnusable, Replica: "shop-0"},
	}
	report(&group.Status, v1alpha1.ConditionAvailable, metav1.ConditionFalse,
		New(v1alpha1.ReasonCommitsBlocked, WritesDown, "1 of 3 databases cannot be used"))

	if causes := Of(
		server.Of(group),
	).Causes; len(causes) != 1 ||
		causes[0].Reason() != v1alpha1.ReasonDatabaseUnusable {
		t.Errorf("the causes are %+v", causes)
	}
}

func TestAPrimaryThatIsOnlySlowToAnswerIsNotCalledMissing(t *testing.T) {
	t.Parallel()

	findings := []Finding{New(v1alpha1.ReasonNoPrimary, WritesDown, "primary shop-0 did not respond (timeout)")}

	for writes, want := range map[Writes]string{WritesUnknown: "primary not confirmed", WritesFail: "no primary"} {
		if got := Diagnose(State{Writes: writes}, findings).Title(); got != want {
			t.Errorf("writes %s: the title is %q, want %q", writes, got, want)
		}
	}
}
