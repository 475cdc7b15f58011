package controller

import (
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// troubledGroup is a running group whose instance managers respond. Each test changes its report.
type troubledGroup struct {
	*changedGroup
	report agops.Report
}

func newTroubledGroup(t *testing.T) *troubledGroup {
	t.Helper()

	g := &troubledGroup{changedGroup: newChangedGroup(t), report: healthyReport("shop-0")}
	g.report.Policy.IsClusterTypeExternal = true
	g.report.Authority.LastPrimary = "shop-0"

	for i := range g.report.Snapshot.Replicas {
		replica := &g.report.Snapshot.Replicas[i]

		certificate, err := certs.ParseCertificate(g.secretData(t, g.ns, replica.Name+"-tls")["tls.crt"])
		if err != nil {
			t.Fatal(err)
		}

		replica.Pod.Exists, replica.Pod.UID = true, string(g.pod(t, g.ns, replica.Name).UID)
		replica.Manager = ag.ManagerStatus{
			Reach:       ag.ReachOK,
			Level:       ag.ManagerLevel,
			PodUID:      replica.Pod.UID,
			Nonce:       "run",
			ServesUntil: certificate.NotAfter,
		}
	}

	g.grantTo("shop-0")
	g.replaceReport = &g.report

	return g
}

func (g *troubledGroup) replica(name string) *ag.Replica { return g.report.Snapshot.Find(name) }

func (g *troubledGroup) grantTo(name string) {
	g.report.Authority.Holder = ag.Run{Replica: name, PodUID: g.replica(name).Pod.UID, Nonce: "run"}
}

// stallFailover leaves the group in a failover to shop-1 that does not end.
func (g *troubledGroup) stallFailover() {
	g.grantTo("shop-1")
	g.report.Authority.Operation = &ag.Operation{
		Kind:      ag.OperationFailover,
		Phase:     ag.PhasePromoting,
		Target:    "shop-1",
		StartedAt: time.Now(),
	}

	for i := range g.report.Snapshot.Replicas {
		replica := &g.report.Snapshot.Replicas[i]
		replica.Local.Role, replica.Pod.RoleLabel, replica.SeenByPrimary = ag.RoleResolving, ag.RoleUnknown, nil
	}

	g.passes(2)
}

// reject makes logins fail on the certificates of these replicas. With isRenewed, their Secrets have other ones.
func (g *troubledGroup) reject(isRenewed bool, names ...string) {
	for _, name := range names {
		g.replica(name).CertificateFault = "the TDS certificate has expired"
		if isRenewed {
			g.replica(name).Manager.ServesUntil = time.Now().Add(100 * aDay)
		}
	}
}

func (g *troubledGroup) silence(names ...string) {
	for _, name := range names {
		g.replica(name).Local = ag.Local{Reach: ag.ReachRefused}
	}
}

// wantDeleted runs enough passes to replace every pod, and checks which ones are stopping.
func (g *troubledGroup) wantDeleted(want ...string) {
	g.t.Helper()
	g.passes(4)

	var got []string
	for _, pod := range g.pods(g.t, g.ns) {
		if pod.DeletionTimestamp != nil {
			got = append(got, pod.Name)
		}
	}

	if !slices.Equal(got, want) {
		g.t.Fatalf("the operator has deleted %v, want %v", got, want)
	}
}

func TestOutage_ARenewedCertificateReplacesTheServersThatCannotBeVerified(t *testing.T) {
	g := newTroubledGroup(t)
	g.stallFailover()
	g.silence("shop-0")
	g.ahead = time.Minute

	g.reject(false, "shop-0", "shop-1", "shop-2")
	g.wantDeleted()

	g.reject(true, "shop-0", "shop-1", "shop-2")
	g.wantDeleted("shop-0", "shop-1", "shop-2")
}

func TestOutage_ASilentHolderOfTheLeaseKeepsItsPod(t *testing.T) {
	g := newTroubledGroup(t)
	g.stallFailover()
	g.silence("shop-0", "shop-1", "shop-2")
	g.reject(true, "shop-0", "shop-1", "shop-2")
	g.ahead = 10 * time.Minute

	g.wantDeleted("shop-0", "shop-2")
}

func TestOutage_APrimaryThatCannotBeVerifiedKeepsItsSecondaries(t *testing.T) {
	g := newTroubledGroup(t)
	g.silence("shop-0", "shop-1", "shop-2")
	g.reject(true, "shop-0", "shop-1", "shop-2")
	g.replica("shop-1").SeenByPrimary, g.replica("shop-2").SeenByPrimary = nil, nil
	g.ahead = 10 * time.Minute

	g.wantDeleted()
}

func TestOutage_SecondariesThatCannotBeVerifiedLeaveAPrimaryOneAtATime(t *testing.T) {
	g := newTroubledGroup(t)
	g.silence("shop-1", "shop-2")
	g.reject(true, "shop-0", "shop-1", "shop-2")

	g.wantDeleted("shop-1")
}

func TestOutage_CorrectedSettingsReachAFailoverThatDoesNotEnd(t *testing.T) {
	g := newTroubledGroup(t)
	g.stallFailover()
	g.edit(otherPool)

	g.ahead = time.Minute
	g.wantDeleted()

	// A lost node explains an outage, and no setting cures that.
	g.ahead = 4 * time.Minute
	g.replica("shop-2").Manager.Reach = ag.ReachTimeout
	g.wantDeleted()

	g.replica("shop-2").Manager.Reach = ag.ReachOK
	g.wantDeleted("shop-0")
}

func TestOutage_ACertificateIsNamedInPlaceOfALossOfData(t *testing.T) {
	g := newTroubledGroup(t)
	g.stallFailover()
	g.silence("shop-0")
	g.reject(false, "shop-0")
	g.passes(1)

	stored := g.group(t, g.ns, "shop")
	stored.Status.Conditions = append(stored.Status.Conditions[:0:0], metav1.Condition{
		Type:    v1alpha1.ConditionFailoverBlocked,
		Status:  metav1.ConditionTrue,
		Reason:  ag.ReasonNotEnoughAnswers,
		Message: "--to shop-1 --allow-data-loss=unlimited",
	})

	findings := diagnosis.Collect(server.Of(stored), diagnosis.Trusted)
	result := diagnosis.Diagnose(diagnosis.State{Writes: diagnosis.WritesFail}, findings)

	if cause := result.Causes[0]; cause.Reason() != v1alpha1.ReasonCertificateRejected {
		t.Errorf("the first cause is %+v", cause)
	}

	for _, cause := range result.Causes {
		for _, step := range cause.Steps {
			if step.LosesData() || strings.Contains(step.Command, "--allow-data-loss") {
				t.Errorf("%s offers %+v", cause.Reason(), step)
			}
		}
	}
}
