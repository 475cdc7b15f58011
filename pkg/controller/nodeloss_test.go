package controller

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/standalone"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// instanceOnThreeNodes is a running instance with two attached volumes, on the first of three nodes. As a client, it
// hides the nodes of other tests.
type instanceOnThreeNodes struct {
	client.Client
	t           *testing.T
	a           apiServer
	r           *standalone.Reconciler
	clock       *clocktesting.FakeClock
	ns, class   string
	nodes       []string
	old         types.UID
	attachments []*storagev1.VolumeAttachment
	silent      bool
	refusal     error // of each read of a VolumeAttachment
}

func (s *instanceOnThreeNodes) List(ctx context.Context, list client.ObjectList, o ...client.ListOption) error {
	err := s.Client.List(ctx, list, o...)
	if all, ok := list.(*corev1.NodeList); ok {
		all.Items = slices.DeleteFunc(all.Items, func(n corev1.Node) bool { return !slices.Contains(s.nodes, n.Name) })
	}

	return err
}

func (s *instanceOnThreeNodes) Get(
	ctx context.Context,
	key client.ObjectKey,
	obj client.Object,
	o ...client.GetOption,
) error {
	if _, ok := obj.(*storagev1.VolumeAttachment); ok && s.refusal != nil {
		return s.refusal
	}

	return s.Client.Get(ctx, key, obj, o...)
}

func (s *instanceOnThreeNodes) must(err error) {
	s.t.Helper()

	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *instanceOnThreeNodes) patch(o client.Object, name, text string) {
	s.t.Helper()
	o.SetNamespace(s.ns)
	o.SetName(name)
	s.must(s.Patch(s.t.Context(), o, client.RawPatch(types.MergePatchType, []byte(text))))
}

func newInstanceOnThreeNodes(t *testing.T) *instanceOnThreeNodes {
	t.Parallel()
	a := needAPIServer(t)
	s := &instanceOnThreeNodes{
		Client: a.cli,
		t:      t,
		a:      a,
		ns:     a.namespace(t),
		clock:  clocktesting.NewFakeClock(time.Now().Add(time.Hour)),
	}
	s.class = s.ns
	s.must(s.Create(t.Context(), &storagev1.StorageClass{
		ObjectMeta:  metav1.ObjectMeta{Name: s.class},
		Provisioner: "example.com",
	}))
	s.vouch(true)

	for i := range 3 {
		s.nodes = append(s.nodes, a.node(t, "boot", true))
		s.patch(
			&corev1.Node{},
			s.nodes[i],
			`{"metadata":{"labels":{"kubernetes.io/arch":"amd64"}}}`,
		) // its taint stays, or the groups of other tests would see a free node
	}

	s.must(s.Create(t.Context(), object(t, `kind: SQLServerInstance
metadata: {name: db}
spec: {acceptEula: "Y", tolerations: [{operator: Exists}], nodeLoss: {action: Move, afterSeconds: 30}, storage: {storageClassName: `+s.class+`, volumes: {log: {size: 1Gi}}}}`,
		s.ns)))
	s.restartController()
	s.after(0)

	for _, name := range []string{"data-db-0", "log-db-0"} {
		a.bind(t, s.ns, name)
		var claim corev1.PersistentVolumeClaim
		s.must(s.Get(t.Context(), client.ObjectKey{Namespace: s.ns, Name: name}, &claim))
		va := &storagev1.VolumeAttachment{Spec: storagev1.VolumeAttachmentSpec{
			Attacher: "example.com",
			NodeName: s.nodes[0],
			Source:   storagev1.VolumeAttachmentSource{PersistentVolumeName: &claim.Spec.VolumeName},
		}}
		va.Name = fmt.Sprintf("csi-%x", sha256.Sum256([]byte(string(claim.UID)+"example.com"+s.nodes[0])))
		va.Finalizers = []string{"external-attacher/example-com"}
		s.must(s.Create(t.Context(), va))
		va.Status.Attached = true
		s.must(s.Status().Update(t.Context(), va))
		s.attachments = append(s.attachments, va)
	}

	a.run(t, s.ns, "db-0", s.nodes[0])
	a.podStatus(t, s.pod(), func(p *corev1.PodStatus) { p.PodIP = "127.0.0.1" })
	s.old = s.pod().UID
	s.after(0)
	s.says(v1alpha1.ConditionMoveReady, "moves to another")

	return s
}

func (s *instanceOnThreeNodes) restartController() {
	s.r, _ = instanceReconciler(s, s)
	s.r.Clock = s.clock
	s.r.Manager = func(_ context.Context, _ ag.Key, _ string, p ag.Pod) (ag.ManagerStatus, error) {
		if s.silent {
			return ag.ManagerStatus{}, context.DeadlineExceeded
		}

		return ag.ManagerStatus{Reach: ag.ReachOK, Level: ag.ManagerLevel, PodUID: p.UID}, nil
	}
}

// after runs a pass now and every 15 seconds for that time.
func (s *instanceOnThreeNodes) after(seconds int) {
	s.t.Helper()

	for pass(s.t, s.r, s.ns, "db", 1); seconds > 0; seconds -= 15 {
		s.clock.Step(15 * time.Second)
		pass(s.t, s.r, s.ns, "db", 1)
	}
}

func (s *instanceOnThreeNodes) vouch(yes bool) {
	s.patch(&storagev1.StorageClass{}, s.class,
		fmt.Sprintf(`{"metadata":{"annotations":{%q:"%t"}}}`, v1alpha1.AnnotationDetachFences, yes))
}

func (s *instanceOnThreeNodes) returnNode(boot string) {
	text := fmt.Sprintf(
		`{"status":{"nodeInfo":{"bootID":%q},"conditions":[{"type":"Ready","status":"True","lastTransitionTime":%q}]}}`,
		boot,
		s.clock.Now().Format(time.RFC3339),
	)
	s.must(s.Status().Patch(
		s.t.Context(),
		&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: s.nodes[0]}},
		client.RawPatch(types.MergePatchType, []byte(text)),
	))
}

func (s *instanceOnThreeNodes) loseNode() {
	s.silent = true
	s.a.nodeStatus(s.t, s.nodes[0], "boot", false)
}

func (s *instanceOnThreeNodes) detach(attachments ...*storagev1.VolumeAttachment) {
	for _, va := range attachments {
		s.must(s.Delete(s.t.Context(), va))
		s.patch(&storagev1.VolumeAttachment{}, va.Name, `{"metadata":{"finalizers":null}}`)
	}
}

func (s *instanceOnThreeNodes) pod() *corev1.Pod { return s.a.pod(s.t, s.ns, "db-0") }

func (s *instanceOnThreeNodes) has(want string) {
	s.t.Helper()

	got := "a free pod"
	switch p := s.pod(); {
	case p == nil:
		got = "no pod"
	case p.UID == s.old:
		got = "the old pod"
	case workload.PinnedTo(p) == s.nodes[0]:
		got = "a pod on the old node"
	case strings.Contains(p.Spec.Affinity.String(), "NotIn,Values:["+s.nodes[0]+"]"):
		got = "a pod that avoids the old node"
	}

	if got != want {
		s.t.Fatalf("the instance has %s, want %s: %s", got, want, s.a.instance(s.t, s.ns, "db").Status.Reason)
	}
}

func (s *instanceOnThreeNodes) says(condition, text string) {
	s.t.Helper()

	if c := status.FindCondition(
		s.a.instance(s.t, s.ns, "db").Status.Conditions, condition,
	); !strings.Contains(c.Message, text) {
		s.t.Fatalf("%s says %q, want %q", condition, c.Message, text)
	}
}

func TestNodeLoss_MovesWhenAllVolumesAreDetached(t *testing.T) {
	s := newInstanceOnThreeNodes(t)
	s.loseNode()
	s.after(15)
	s.clock.Step(time.Minute) // without reads, the time does not count
	s.after(15)
	s.has("the old pod")
	s.after(15)
	s.has("no pod")

	s.restartController()
	s.detach(s.attachments[0])
	s.after(15)
	s.says(v1alpha1.ConditionAvailable, "waiting for Kubernetes to detach")
	s.must(s.Delete(t.Context(), s.attachments[1]))
	s.after(15)
	s.says(v1alpha1.ConditionAvailable, "the storage driver is detaching")
	s.has("no pod")
	s.detach(s.attachments[1])
	s.after(0)
	s.restartController()
	s.after(0)
	s.has("a pod that avoids the old node")

	s.returnNode("boot")
	s.a.deletePod(t, s.ns, "db-0", 0)
	s.after(15)
	s.has("a pod that avoids the old node")
	s.returnNode("next boot")
	s.after(15)
	s.has("a free pod")
}

func TestNodeLoss_ANodeThatReturnsGetsNoPodUntilItReboots(t *testing.T) {
	s := newInstanceOnThreeNodes(t)
	s.loseNode()
	s.after(30)
	s.returnNode("boot")
	s.after(15)
	s.has("no pod")
	s.patch(&v1alpha1.SQLServerInstance{}, "db", `{"spec":{"nodeLoss":null}}`)
	s.after(15)
	s.has("no pod")
	s.returnNode("next boot")
	s.after(15)
	s.has("a free pod")
}

func TestNodeLoss_ACleanStopAvoidsNoNode(t *testing.T) {
	s := newInstanceOnThreeNodes(t)
	s.a.deletePod(t, s.ns, "db-0", 30)
	s.a.replaced(t, s.r, s.ns, "db-0", s.nodes[0])
	s.has("a free pod")
}

func TestNodeLoss_WaitsAndSaysWhy(t *testing.T) {
	s := newInstanceOnThreeNodes(t)
	s.loseNode()
	waits := func(has, condition, why string, set func(bool)) {
		t.Helper()
		set(true)
		s.after(30)
		s.has(has)
		s.says(condition, why)
		set(false)
	}
	const ready = v1alpha1.ConditionMoveReady
	unvouch := func(on bool) { s.vouch(!on) }
	refuse := func(err error) func(bool) {
		return func(on bool) { s.refusal = map[bool]error{true: err}[on] }
	}
	resource := storagev1.Resource("volumeattachments")
	forbid := refuse(apierrors.NewForbidden(resource, "", errors.New("no right")))
	waits("the old pod", ready, "has not confirmed", unvouch)
	waits("the old pod", ready, "forbidden", forbid)
	waits("the old pod", ready, "most nodes", func(on bool) { s.a.nodeStatus(t, s.nodes[1], "boot", !on) })
	waits("the old pod", v1alpha1.ConditionAvailable, "responds", func(on bool) { s.silent = !on })
	waits("the old pod", ready, "paused", func(on bool) {
		s.patch(&v1alpha1.SQLServerInstance{}, "db",
			fmt.Sprintf(`{"metadata":{"annotations":{%q:"%t"}}}`, v1alpha1.AnnotationPaused, on))
	})
	s.after(0)
	s.detach(s.attachments...)
	waits("no pod", ready, "has not confirmed", unvouch)
	waits("no pod", ready, "forbidden", forbid)
	waits("no pod", ready, "cannot check",
		refuse(apierrors.NewGenericServerResponse(404, "GET", resource, "", "a proxy's page", 0, true)))
	s.after(15)
	s.has("a pod that avoids the old node")
}
