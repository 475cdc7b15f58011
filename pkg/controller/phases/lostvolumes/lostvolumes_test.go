package lostvolumes

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// groupWithLocalVolumes is the group shop with data, log and tempdb volumes that are local to the nodes.
// shop-2 has no pod.
type groupWithLocalVolumes struct {
	client.Client
	t               *testing.T
	group           *v1alpha1.SQLServerAvailabilityGroup
	report          *agops.Report
	clock           *clocktesting.FakePassiveClock
	reconciler      *Reconciler
	mayDeleteClaims bool
	refused         int
}

func newGroupWithLocalVolumes(t *testing.T) *groupWithLocalVolumes {
	w := newUnobservedGroup(t)
	w.group.Status.Unreplicated = []v1alpha1.Unreplicated{{Replica: "shop-2", ObjectsCompared: true}}
	w.pass()

	return w
}

// newUnobservedGroup returns a group whose replica shop-2 has never responded.
func newUnobservedGroup(t *testing.T) *groupWithLocalVolumes {
	w, scheme := &groupWithLocalVolumes{
		t:               t,
		clock:           clocktesting.NewFakePassiveClock(statustest.Now),
		mayDeleteClaims: true,
	}, runtime.NewScheme()
	w.must(corev1.AddToScheme(scheme))
	// The default tracker manages fields, which takes much longer.
	tracker := clienttesting.NewObjectTracker(scheme, serializer.NewCodecFactory(scheme).UniversalDecoder())
	w.Client = fake.NewClientBuilder().WithScheme(scheme).WithObjectTracker(tracker).Build()
	w.group, _, w.report = statustest.HealthyGroup()
	size := &v1alpha1.VolumeSpec{Size: resource.MustParse("1Gi")}
	w.group.Spec.Storage.Volumes = &v1alpha1.VolumesSpec{Log: size, TempDB: size}
	w.report.Authority.Notes = &ag.Notes{UpdatedInEpoch: ag.EpochInfo{Epoch: w.report.Authority.Epoch}}
	a := &w.report.Snapshot.Replicas[0]
	c := &w.report.Snapshot.Replicas[2]
	a.Pod.Exists = true
	a.Pod.UID = "p0"
	a.Manager = ag.ManagerStatus{Reach: ag.ReachOK, PodUID: "p0", Nonce: "n"}
	c.Local = ag.Local{Reach: ag.ReachNoPod}
	c.SeenByPrimary = &ag.Remote{}

	for _, name := range w.group.ReplicaNames() {
		w.must(w.Create(t.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-" + name}}))

		for _, v := range w.group.VolumesOf(name) {
			claim := &corev1.PersistentVolumeClaim{ObjectMeta: w.meta(v.Kind.ClaimName(name))}
			claim.Annotations = map[string]string{v1alpha1.AnnotationLastPod: `{"uid":"p"}`}
			claim.Spec.VolumeName = claim.Name
			claim.Status.Phase = corev1.ClaimBound
			w.must(errors.Join(w.Create(t.Context(), claim),
				w.Create(t.Context(), newLocalVolume(claim.Name, corev1.LabelHostname, "node-"+name))))
		}
	}

	w.restart()

	return w
}

func newLocalVolume(name, key, value string) *corev1.PersistentVolume {
	v := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: name}}
	v.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{
		Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
			MatchExpressions: []corev1.NodeSelectorRequirement{{
				Key:      key,
				Operator: corev1.NodeSelectorOpIn,
				Values:   []string{value},
			}},
		}}},
	}

	return v
}

// restart replaces the operator by one that remembers nothing.
func (w *groupWithLocalVolumes) restart() {
	operator := interceptor.NewClient(
		w.Client.(client.WithWatch),
		interceptor.Funcs{ //nolint:forcetypeassert // a fake client
			Delete: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.DeleteOption) error {
				if !w.mayDeleteClaims {
					w.refused++

					return apierrors.NewForbidden(
						corev1.Resource("persistentvolumeclaims"),
						o.GetName(),
						errors.New("no"),
					)
				}

				return c.Delete(ctx, o, opts...)
			},
		},
	)
	w.reconciler = &Reconciler{
		Client: &kube.Client{Client: operator, Live: operator, Recorder: &events.FakeRecorder{}, Clock: w.clock},
	}
}

func (w *groupWithLocalVolumes) meta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: w.group.Namespace, Name: name}
}

func (w *groupWithLocalVolumes) must(err error) {
	w.t.Helper()

	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *groupWithLocalVolumes) deleteClaims(names ...string) {
	for _, name := range names {
		w.must(w.Delete(w.t.Context(), &corev1.PersistentVolumeClaim{ObjectMeta: w.meta(name)}))
	}
}

func (w *groupWithLocalVolumes) deleteNode() {
	w.must(w.Delete(w.t.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-shop-2"}}))
}

// claim returns nil if the PVC does not exist.
func (w *groupWithLocalVolumes) claim(name string) *corev1.PersistentVolumeClaim {
	claim := &corev1.PersistentVolumeClaim{}
	if w.Get(w.t.Context(), client.ObjectKey{Namespace: w.group.Namespace, Name: name}, claim) != nil {
		return nil
	}

	return claim
}

func (w *groupWithLocalVolumes) unbind(name string) {
	claim := w.claim(name)
	claim.Status.Phase = corev1.ClaimLost
	w.must(w.Status().Update(w.t.Context(), claim))
}

// pass runs Find, lets the engine see the PVCs, and runs Replace.
func (w *groupWithLocalVolumes) pass() *scope.Scope {
	sc := scope.New(desired.For(w.group), w.group)
	w.must(w.reconciler.Find(w.t.Context(), sc))
	pods, _, err := kubestore.Cluster{Reader: w}.Pods(w.t.Context(), ag.Key{
		Namespace: w.group.Namespace,
		Name:      w.group.Name,
	}, sc.Server.Replicas)
	w.must(err)

	for i := range pods {
		w.report.Snapshot.Replicas[i].Pod.VolumeLoss = pods[i].VolumeLoss
	}

	_, err = w.reconciler.Replace(w.t.Context(), sc, w.report, true, nil)
	w.must(err)

	return sc
}

// expect runs a pass, and checks what it says of shop-2 and which of its PVCs are left.
func (w *groupWithLocalVolumes) expect(says string, blocked bool, left ...string) {
	w.t.Helper()
	sc := w.pass()

	lost := sc.Lost["shop-2"]
	if lost == nil {
		lost = &scope.LostVolume{Next: "nothing is lost"}
	}

	if !strings.Contains(lost.Explanation().String(), says) || lost.Blocked != blocked {
		w.t.Errorf("got %q (blocked: %t), want %q (%t)", lost.Explanation().String(), lost.Blocked, says, blocked)
	}

	got := slices.DeleteFunc([]string{"data", "log", "tempdb"}, func(kind string) bool {
		return w.claim(kind+"-shop-2") == nil
	})
	if !slices.Equal(got, left) {
		w.t.Errorf("the PVCs %v are left, want %v", got, left)
	}
}

func TestANodeThatIsGone(t *testing.T) {
	t.Parallel()

	const gone = "was on node node-shop-2, which is gone"
	for name, c := range map[string]struct {
		change func(*groupWithLocalVolumes)
		later  string
	}{
		"without automaticReseed": {
			change: func(w *groupWithLocalVolumes) { w.group.Spec.AutomaticReseed = false },
			later:  "kubectl mssql reinit shop shop-2 -n sales",
		},
		"it may hold more": {
			change: func(w *groupWithLocalVolumes) { w.report.Authority.Notes.LostCommitHolders = []string{"shop-2"} },
			later:  "forced failover",
		},
		"its server is connected": {
			change: func(w *groupWithLocalVolumes) { w.report.Snapshot.Replicas[2].SeenByPrimary.Connected = true },
			later:  "still connected",
		},
		"there is no primary": {
			change: func(w *groupWithLocalVolumes) { w.report.Snapshot.Replicas[0].Local.Role = ag.RoleResolving },
			later:  "there is no primary",
		},
		"without the right": {
			change: func(w *groupWithLocalVolumes) { w.mayDeleteClaims = false },
			later:  "kubectl mssql reinit shop shop-2 -n sales",
		},
		"it has a database outside the group": {
			change: func(w *groupWithLocalVolumes) {
				w.group.Status.OutsideDatabases = []v1alpha1.OutsideDatabase{{
					Name:     "own",
					Replicas: []string{"shop-2"},
				}}
			},
			later: "database own",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newGroupWithLocalVolumes(t)
			w.group.Spec.AutomaticReseed = true
			c.change(w)
			w.deleteNode()
			w.expect(gone, true, "data", "log", "tempdb")
			w.clock.SetTime(statustest.Now.Add(24 * time.Hour))
			version := w.claim("data-shop-2").ResourceVersion
			w.expect(c.later, true, "data", "log", "tempdb")
			w.expect(c.later, true, "data", "log", "tempdb")

			if w.refused > 1 || w.claim("data-shop-2").ResourceVersion != version {
				t.Errorf("written at rest: %d refused deletions, or the PVC has changed", w.refused)
			}
		})
	}

	t.Run("it is replaced after 30 minutes, counted from its last absence", func(t *testing.T) {
		t.Parallel()
		w := newGroupWithLocalVolumes(t)
		w.group.Spec.AutomaticReseed = true
		w.deleteNode()
		w.expect("rebuilds the replica at 2026-04-05T06:37:08Z", true, "data", "log", "tempdb")
		w.must(w.Create(t.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-shop-2"}}))
		w.expect("nothing is lost", false, "data", "log", "tempdb")
		w.clock.SetTime(statustest.Now.Add(time.Hour))
		w.deleteNode()
		w.expect("at 2026-04-05T07:37:08Z", true, "data", "log", "tempdb")
		w.restart()
		w.clock.SetTime(statustest.Now.Add(time.Hour + NodeGracePeriod))
		w.expect("is replacing", false, "tempdb")

		if sc := w.pass(); sc.MustNotCreateClaim("shop-2", v1alpha1.VolumeData) || w.claim("tempdb-shop-2") != nil {
			t.Error("the replica gets no new volumes")
		}
	})
}

func TestOnlyAVolumeOfOneNodeIsLocal(t *testing.T) {
	t.Parallel()

	for key, want := range map[string]string{
		corev1.LabelHostname:            "x",
		"topology.topolvm.io/node":      "x",
		"openebs.io/nodename":           "x",
		corev1.LabelTopologyZone:        "",
		"topology.ebs.csi.aws.com/zone": "",
		"example.com/hostname":          "",
	} {
		w := newGroupWithLocalVolumes(t)
		renamed := &corev1.Node{
			ObjectMeta: metav1.ObjectMeta{
				Name:   "x.example.com",
				Labels: map[string]string{"example.com/hostname": "x"},
			},
		}
		w.must(errors.Join(w.Create(t.Context(), newLocalVolume("v", key, "x")), w.Create(t.Context(), renamed)))

		if got, err := w.reconciler.readGoneNode(t.Context(), "v"); got != want || err != nil {
			t.Errorf("%s: got %q (%v), want %q", key, got, err, want)
		}
	}
}

func TestDataAndLogVolumeAreOneUnit(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		lose func(*groupWithLocalVolumes)
		left []string
	}{
		"the data PVC is deleted": {
			lose: func(w *groupWithLocalVolumes) { w.deleteClaims("data-shop-2") },
			left: []string{"log", "tempdb"},
		},
		"the log PVC is deleted": {
			lose: func(w *groupWithLocalVolumes) { w.deleteClaims("log-shop-2") },
			left: []string{"data", "tempdb"},
		},
		"the log PVC is Lost": {
			lose: func(w *groupWithLocalVolumes) { w.unbind("log-shop-2") },
			left: []string{"data", "log", "tempdb"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newGroupWithLocalVolumes(t)
			c.lose(w)
			w.report.Authority.Notes.LostCommitHolders = []string{"shop-2"}
			w.expect("keeps its PVCs, because it may have commits", true, c.left...)

			if sc := w.pass(); !sc.MustNotCreateClaim("shop-2", v1alpha1.VolumeData) ||
				!sc.MustNotCreateClaim("shop-2", v1alpha1.VolumeLog) {
				t.Error("an empty volume is created beside the other one")
			}

			w.report.Authority.Notes.LostCommitHolders = nil
			w.group.Annotations = map[string]string{v1alpha1.AnnotationPaused: "true"}
			w.expect("", false, c.left...)
			w.group.Annotations = nil
			w.expect("is replacing", false, "tempdb")

			if w.pass().MustNotCreateClaim("shop-2", v1alpha1.VolumeData) {
				t.Error("the replica gets no new volumes")
			}
		})
	}
}

func TestALostTempDBVolumeCostsNoCopy(t *testing.T) {
	t.Parallel()
	w := newGroupWithLocalVolumes(t)
	w.unbind("tempdb-shop-2")

	w.mayDeleteClaims = false
	if sc := w.pass(); len(sc.Problems) != 1 ||
		!strings.Contains(sc.Problems[0].String(), "kubectl delete pvc tempdb-shop-2 -n sales") {
		t.Errorf("without the right: %v", sc.Problems)
	}

	w.mayDeleteClaims = true
	w.clock.SetTime(statustest.Now.Add(forbiddenRetryDelay))
	w.expect("nothing is lost", false, "data", "log")
}

func TestAnEmptyVolumeIsWithheld(t *testing.T) {
	t.Parallel()

	for name, change := range map[string]func(*groupWithLocalVolumes){
		"from the last replica": func(w *groupWithLocalVolumes) { w.deleteClaims("data-shop-0", "log-shop-1") },
		"while the last copy is in a pod that stops": func(w *groupWithLocalVolumes) {
			w.deleteClaims("data-shop-0", "data-shop-1")
			pod := &corev1.Pod{ObjectMeta: w.meta("shop-0"), Spec: corev1.PodSpec{NodeName: "node-shop-0"}}
			pod.Finalizers = []string{"example.com/slow"}
			pod.OwnerReferences = []metav1.OwnerReference{{UID: w.group.UID, Controller: new(true)}}
			w.must(errors.Join(w.Create(w.t.Context(), pod), w.Delete(w.t.Context(), pod)))
		},
		"while its old server is connected": func(w *groupWithLocalVolumes) {
			w.group.Status.ReplicaStatuses = []v1alpha1.ReplicaStatus{{Name: "shop-2", Connected: true}}
		},
	} {
		w := newGroupWithLocalVolumes(t)
		w.mayDeleteClaims = false
		w.deleteClaims("data-shop-2", "log-shop-2")

		if w.pass().MustNotCreateClaim("shop-2", v1alpha1.VolumeData) {
			t.Fatal("withheld without a cause")
		}

		if change(w); !w.pass().MustNotCreateClaim("shop-2", v1alpha1.VolumeData) {
			t.Errorf("not withheld %s", name)
		}
	}
}
