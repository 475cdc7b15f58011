package phases

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// The hashes of these two names collide: both give the prefix.
const (
	longName      = "payments-db-48482"
	collidingName = "payments-db-104489"
	sharedPrefix  = "paymen-soebon"
)

func groupOfTwo(name string) *v1alpha1.SQLServerAvailabilityGroup {
	group := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "sales", Name: name}}
	group.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 2)

	return group
}

func instanceNamed(name string) *v1alpha1.SQLServerInstance {
	return &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: "sales", Name: name}}
}

// keptClaim returns the data PVC that a resource has left behind for the replica with this ordinal.
func keptClaim(owner server.Object, ordinal string) *corev1.PersistentVolumeClaim {
	return desired.For(owner).DataClaim(sharedPrefix + "-" + ordinal)
}

func runnerWithClaim(claim *corev1.PersistentVolumeClaim) *Runner {
	c := fake.NewClientBuilder().WithObjects(claim).Build()
	return New(&kube.Client{Client: c, Live: c, Scheme: c.Scheme(), Clock: clock.RealClock{}}, Settings{})
}

func problemReasons(sc *scope.Scope) (reasons []string) {
	for _, problem := range sc.Problems {
		reasons = append(reasons, problem.Reason)
	}

	return reasons
}

func TestRun_RefusesTheVolumesOfAnotherResource(t *testing.T) {
	t.Parallel()

	long := groupOfTwo(longName)
	for name, tc := range map[string]struct {
		kept     *corev1.PersistentVolumeClaim
		newcomer server.Object
	}{
		"the hashes collide":               {kept: keptClaim(long, "0"), newcomer: groupOfTwo(collidingName)},
		"a group named like the prefix":    {kept: keptClaim(long, "1"), newcomer: groupOfTwo(sharedPrefix)},
		"an instance named like it":        {kept: keptClaim(long, "0"), newcomer: instanceNamed(sharedPrefix)},
		"the short group was first":        {kept: keptClaim(groupOfTwo(sharedPrefix), "0"), newcomer: long},
		"the instance was first":           {kept: keptClaim(instanceNamed(sharedPrefix), "0"), newcomer: long},
		"a replica that it can gain later": {kept: keptClaim(groupOfTwo(collidingName), "8"), newcomer: long},
	} {
		t.Run(name, func(t *testing.T) {
			runner := runnerWithClaim(tc.kept)
			sc := scope.New(desired.For(tc.newcomer), tc.newcomer)

			if err := runner.Run(t.Context(), sc); err != nil {
				t.Fatal(err)
			}

			if diff := cmp.Diff([]string{v1alpha1.ReasonNameTaken}, problemReasons(sc)); diff != "" {
				t.Error(diff)
			}

			if len(sc.Claims) > 0 {
				t.Errorf("the pass works with %d PVCs", len(sc.Claims))
			}
		})
	}
}

func TestRefuseForeignClaims_LeavesAResourceItsVolumes(t *testing.T) {
	t.Parallel()

	long := groupOfTwo(longName)

	relabeled := keptClaim(long, "0")
	relabeled.Labels[v1alpha1.LabelInstance] = sharedPrefix

	for name, tc := range map[string]struct {
		kept     *corev1.PersistentVolumeClaim
		newcomer server.Object
	}{
		"the group is created again":        {kept: keptClaim(long, "0"), newcomer: long},
		"a tool has changed a common label": {kept: relabeled, newcomer: long},
		"a copy of another server's PVC":    {kept: keptClaim(groupOfTwo("shop"), "0"), newcomer: long},
		"an instance follows its group": {
			kept:     keptClaim(groupOfTwo(sharedPrefix), "0"),
			newcomer: instanceNamed(sharedPrefix),
		},
	} {
		sc := scope.New(desired.For(tc.newcomer), tc.newcomer)
		if refused, err := runnerWithClaim(tc.kept).refuseForeignClaims(t.Context(), sc); refused || err != nil {
			t.Errorf("%s: %v, %+v", name, err, sc.Problems)
		}
	}
}

func TestCreatePod_RefusesAVolumeThatAnotherResourceHasJustCreated(t *testing.T) {
	t.Parallel()

	runner := runnerWithClaim(keptClaim(groupOfTwo(collidingName), "0"))
	runner.Ends = &workload.Ends{}
	group := groupOfTwo(longName)
	sc := scope.New(desired.For(group), group)

	if err := runner.createPod(t.Context(), sc, group.ReplicaName(0), workload.PodPlan{Create: true}); err != nil {
		t.Fatal(err)
	}

	if diff := cmp.Diff([]string{v1alpha1.ReasonNameTaken}, problemReasons(sc)); diff != "" {
		t.Error(diff)
	}
}

func TestACopiedVolumeIsLabeledWithTheGroupThatUsesIt(t *testing.T) {
	t.Parallel()

	claim := keptClaim(groupOfTwo("shop"), "0")
	runner := runnerWithClaim(claim)
	group := groupOfTwo(longName)
	sc := scope.New(desired.For(group), group)

	runner.protectAndLabelClaim(t.Context(), sc, group.ReplicaName(0), v1alpha1.VolumeData, claim)

	if err := runner.Get(t.Context(), client.ObjectKeyFromObject(claim), claim); err != nil {
		t.Fatal(err)
	}

	if owner := otherOwnerOf(claim, desired.For(groupOfTwo(collidingName))); owner != longName {
		t.Errorf("the PVC belongs to %q, want %s", owner, longName)
	}
}

func TestAWrongPreferredPrimaryIsReportedWithTheRightNames(t *testing.T) {
	t.Parallel()

	group := groupOfTwo(longName)
	group.Spec.PreferredPrimaries = []string{sharedPrefix + "-0", "payments-1"}
	sc := scope.New(desired.For(group), group)

	reportInvalidGroupSettings(group, sc)

	if diff := cmp.Diff([]string{v1alpha1.ReasonInvalidSpec}, problemReasons(sc)); diff != "" {
		t.Fatal(diff)
	}

	if message := sc.Problems[0].Sentence; !strings.Contains(message, sharedPrefix+"-1") {
		t.Errorf("the message lacks the replicas: %s", message)
	}
}
