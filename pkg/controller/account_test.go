package controller

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func (a apiServer) deleteAccount(t *testing.T, ns, name string) {
	t.Helper()

	account := metav1.ObjectMeta{Namespace: ns, Name: v1alpha1.ServiceAccountName(name)}
	if err := a.cli.Delete(t.Context(), &corev1.ServiceAccount{ObjectMeta: account}); err != nil {
		t.Fatal(err)
	}
}

func (g *changedGroup) wantFinding(reason string, want bool) {
	g.t.Helper()

	found := diagnosis.Of(server.Of(g.group(g.t, g.ns, "shop")))
	if found.Has(reason) != want || (found.Health == diagnosis.Healthy) == want {
		g.t.Fatalf("want %s to be %t, got %+v", reason, want, found)
	}
}

func (g *changedGroup) rememberRoleChanges(kind string, count int) {
	change := ag.RoleChange{Kind: kind, Result: ag.ChangeDone, From: "shop-1", To: "shop-0", CompletedAt: time.Now()}
	g.history = slices.Repeat([]ag.RoleChange{change}, count)
	g.passes(1)
}

// wantRollout lets each pod come back, and checks that they stop one at a time, the primary last.
func (g *changedGroup) wantRollout() {
	for _, replica := range []string{"shop-2", "shop-1", "shop-0"} {
		g.wantStopping(replica)
		g.lose(replica)
		g.wantStopping()
		g.start(replica)
	}

	g.wantStopping()
}

func TestAccount_ARecreatedOneStartsARollout(t *testing.T) {
	g := newChangedGroup(t)
	g.deleteAccount(t, g.ns, "shop")
	g.passes(2)
	g.wantFinding(v1alpha1.ConditionAccountRecreated, true)
	g.wantRollout()
	g.publish(t, g.ns, "shop-0")
	g.passes(2)
	g.wantFinding(v1alpha1.ConditionAccountRecreated, false)
}

// losePrimaryWithOldTokens recreates the ServiceAccount, and leaves every replica resolving.
func (g *changedGroup) losePrimaryWithOldTokens() {
	g.observe = func(snapshot ag.Snapshot) {
		for i := range snapshot.Replicas {
			replica := &snapshot.Replicas[i]
			replica.Local.Role, replica.SeenByPrimary = ag.RoleResolving, nil

			if pod := g.pod(g.t, g.ns, replica.Name); pod != nil && pod.Status.Phase == corev1.PodRunning {
				replica.Pod.UID = string(pod.UID)
			}
		}
	}
	g.deleteAccount(g.t, g.ns, "shop")
}

func TestAccount_AGroupThatKeepsFailingOverNeedNotBeHealthy(t *testing.T) {
	g := newChangedGroup(t)
	g.losePrimaryWithOldTokens()
	g.rememberRoleChanges(ag.ChangeAutomatic, 1)
	g.wantStopping()
	g.rememberRoleChanges(ag.ChangeAutomatic, 2)
	g.wantRollout()
}

func TestAccount_FailoversEndWhileAPodHangsWithChangedSettings(t *testing.T) {
	g := newChangedGroup(t)
	g.edit(otherPool)
	g.losePrimaryWithOldTokens()
	g.lose("shop-2")
	g.ahead = 2 * time.Minute
	g.rememberRoleChanges(ag.ChangeAutomatic, 2)

	for _, replica := range []string{"shop-1", "shop-0"} {
		g.wantStopping(replica)
		g.lose(replica)
		g.wantStopping()
		g.start(replica)
	}

	g.wantInOtherPool("shop-2")
}

func TestAccount_RenewedTokensRestartNothing(t *testing.T) {
	g := newChangedGroup(t)
	g.deleteAccount(t, g.ns, "shop")
	g.ahead = 61 * time.Minute
	g.passes(2)
	g.wantStopping()
}

func TestAccount_APodOfAnEarlierReleaseRestartsOnlyForALaterDeletion(t *testing.T) {
	t.Parallel()
	x := startInstance(t)
	x.mergePatch(t, x.pod(t, x.ns, "db-0"), `{"metadata":{"annotations":{"`+v1alpha1.AnnotationAccountUID+`":null}}}`)
	x.deleteAccount(t, x.ns, "db")

	if x.pass(); x.stopped() {
		t.Fatal("the pod was stopped without proof")
	}

	x.deleteAccount(t, x.ns, "db")

	rollout := status.FindCondition(x.pass().Conditions, v1alpha1.ConditionRollingChange)
	if !x.stopped() || !strings.Contains(rollout.Message, "ServiceAccount") {
		t.Errorf("stopped: %t, %+v", x.stopped(), rollout)
	}
}

func TestRepeatedFailovers_AreAFindingForTenMinutes(t *testing.T) {
	g := newChangedGroup(t)
	g.rememberRoleChanges(ag.ChangePlanned, 3)
	g.wantFinding(v1alpha1.ConditionRepeatedFailovers, false)
	g.rememberRoleChanges(ag.ChangeAutomatic, 2)
	g.wantFinding(v1alpha1.ConditionRepeatedFailovers, false)
	g.rememberRoleChanges(ag.ChangeAutomatic, 3)
	g.wantFinding(v1alpha1.ConditionRepeatedFailovers, true)

	before := g.condition(t, g.ns, v1alpha1.ConditionRepeatedFailovers)
	g.ahead = 9 * time.Minute
	g.passes(1)

	if after := g.condition(t, g.ns, v1alpha1.ConditionRepeatedFailovers); after != before {
		t.Errorf("the condition has changed at rest from %+v to %+v", before, after)
	}

	g.ahead = 10 * time.Minute
	g.passes(1)
	g.wantFinding(v1alpha1.ConditionRepeatedFailovers, false)
}

func TestRepeatedFailovers_BlockNoRollout(t *testing.T) {
	g := newChangedGroup(t)
	g.rememberRoleChanges(ag.ChangeAutomatic, 3)
	g.edit(`{"spec":{"timezone":"Europe/Paris"}}`)
	g.wantStopping("shop-2")
}

// strandPrimaryWithOldToken replaces the secondaries of a group whose primary then cannot record that commits wait for
// them again. successor is the replica that takes over when the primary's pod is deleted, or "".
func (g *changedGroup) strandPrimaryWithOldToken(successor string) {
	g.deleteAccount(g.t, g.ns, "shop")
	g.passes(2)
	g.lose("shop-2")
	g.start("shop-2")
	g.lose("shop-1")

	g.decide = func(decision *ag.Decision) {
		decision.Successor = successor
		for i := range decision.Readiness {
			decision.Readiness[i].CanBePromoted = false
			decision.Readiness[i].Message = "the number of required secondaries is changing"
		}
	}
	g.start("shop-1")
}

func TestAccount_APrimaryThatCannotRecordItsCommitRuleIsReplaced(t *testing.T) {
	g := newChangedGroup(t)
	g.strandPrimaryWithOldToken("shop-1")
	g.wantStopping("shop-0")
}

func TestAccount_APrimaryThatDoesNotHandOverIsMovedByAPerson(t *testing.T) {
	g := newChangedGroup(t)
	g.strandPrimaryWithOldToken("")
	g.wantStopping()

	conditions := g.group(t, g.ns, "shop").Status.Conditions
	message := status.FindCondition(conditions, v1alpha1.ConditionAccountRecreated).Message
	if !strings.Contains(message, "kubectl mssql failover shop") || !strings.Contains(message, "--to shop-1") {
		t.Errorf("no switchover is advised: %s", message)
	}
}
