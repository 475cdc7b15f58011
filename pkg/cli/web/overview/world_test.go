package overview

import (
	"context"
	"errors"
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// fakeCluster is an API server and instance managers without a network, so that tests can use virtual time.
type fakeCluster struct {
	client.Client

	mu       sync.Mutex
	groups   []v1alpha1.SQLServerAvailabilityGroup
	database string
	lag      int64
	backlog  *ag.Backlog
	// failures and calls are by request: "get", "list", "probe", "watch", "nodes", "reports" or the name of a pod.
	failures map[string]error
	calls    map[string]int
	watching *watch.RaceFreeFakeWatcher
}

var (
	errForbidden = apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no"))
	// errHangs makes an instance manager wait for the deadline.
	errHangs = errors.New("hangs")
)

func newFakeCluster(groups int) *fakeCluster {
	w := &fakeCluster{database: "orders", failures: map[string]error{}, calls: map[string]int{}}
	for i := range groups {
		w.groups = append(w.groups, healthy(fmt.Sprintf("g%03d", i)))
	}

	return w
}

func healthy(name string) (g v1alpha1.SQLServerAvailabilityGroup) {
	g.Namespace = "prod"
	g.Name = name
	g.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 3)
	g.Spec.Backup = &v1alpha1.BackupSpec{Mode: v1alpha1.BackupManaged}
	s := &g.Status
	s.Phase = v1alpha1.PhaseHealthy
	s.PrimaryReplica = name + "-0"
	s.Elected = name + "-2"

	s.InitializationComplete = true
	s.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionAvailable, Status: "True"},
		{Type: v1alpha1.ConditionFailoverReady, Status: "True"},
	}
	for i, replica := range g.ReplicaNames() {
		s.ReplicaStatuses = append(s.ReplicaStatuses, v1alpha1.ReplicaStatus{
			Name:          replica,
			Role:          "SECONDARY",
			State:         "synchronized",
			Ready:         true,
			Reachable:     true,
			Connected:     true,
			FailoverReady: i > 0,
			Node:          fmt.Sprint("node", i),
			Volume:        &v1alpha1.VolumeStatus{UsedPercent: new(int32(10 + 5*i))},
		})
	}

	s.ReplicaStatuses[0].Role, s.ReplicaStatuses[0].State = "PRIMARY", "online"

	return g
}

func (w *fakeCluster) collector() *status.Collector {
	return &status.Collector{Client: w, Asker: w, Source: clockOnly{}}
}

func target(name string) web.Target {
	return web.Target{Namespace: "prod", Name: name, Self: cmdline.Program{Name: "kubectl mssql", Namespace: "prod"}}
}

type clockOnly struct{ status.Source }

func (clockOnly) Clock() clock.WithTicker { return clock.RealClock{} }

func (w *fakeCluster) do(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

func (w *fakeCluster) fail(request string, err error) { w.do(func() { w.failures[request] = err }) }

func (w *fakeCluster) count(request string) (n int) {
	w.do(func() { n = w.calls[request] })
	return n
}

func (w *fakeCluster) call(request string) (err error) {
	w.do(func() { w.calls[request]++; err = w.failures[request] })
	return err
}

// change edits a group, and tells the watch.
func (w *fakeCluster) change(i int, edit func(*v1alpha1.SQLServerAvailabilityGroup)) {
	w.do(func() {
		g := w.groups[i].DeepCopy()
		edit(g)

		w.groups[i] = *g
		if w.watching != nil {
			w.watching.Modify(g.DeepCopy())
		}
	})
}

func (w *fakeCluster) Get(_ context.Context, _ client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
	g, ok := obj.(*v1alpha1.SQLServerAvailabilityGroup)
	if !ok {
		return apierrors.NewNotFound(schema.GroupResource{}, "")
	}

	w.do(func() { *g = w.groups[0] })

	return w.call("get")
}

func (w *fakeCluster) List(_ context.Context, list client.ObjectList, opts ...client.ListOption) error {
	o := (&client.ListOptions{}).ApplyOptions(opts)
	switch l := list.(type) {
	case *corev1.NodeList:
		name, _ := o.FieldSelector.RequiresExactMatch("metadata.name")
		l.Items = []corev1.Node{{
			ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{corev1.LabelTopologyZone: "of-" + name}},
		}}

		return w.call("nodes")
	case *v1alpha1.SQLServerAvailabilityGroupList:
		if o.Limit == 1 {
			return w.call("probe")
		}

		w.do(func() { l.Items = slices.Clone(w.groups) })

		return w.call("list")
	}

	return nil
}

func (w *fakeCluster) watch(
	_ context.Context,
	list client.ObjectList,
	_ ...client.ListOption,
) (watch.Interface, error) {
	opened := watch.NewRaceFreeFake()
	if _, groups := list.(*v1alpha1.SQLServerAvailabilityGroupList); !groups {
		return opened, nil
	}

	w.do(func() { w.watching = opened })

	return opened, w.call("watch")
}

func (w *fakeCluster) Report(ctx context.Context, _, pod string) (managerapi.Report, error) {
	if err := errors.Join(w.call("reports"), w.call(pod)); errors.Is(err, errHangs) {
		<-ctx.Done()
		return managerapi.Report{}, ctx.Err()
	} else if err != nil {
		return managerapi.Report{}, err
	}

	r := managerapi.Report{Replica: pod, Role: ag.RoleSecondary, MeasuredAgoSeconds: new(0.0)}
	if name, primary := strings.CutSuffix(pod, "-0"); primary {
		r.Role = ag.RolePrimary
		r.Backups = &backup.Summary{Mode: backup.ModeManaged, Known: true, Databases: 1}
		from, saved := time.Date(1999, 3, 4, 12, 0, 0, 0, time.Local), time.Now().Add(-40*time.Minute-time.Second)
		r.Restorable = []backup.Restorable{{Database: "orders", From: from, Until: saved, SavedUntil: saved}}
		w.do(func() {
			r.Backlog = w.backlog
			for i := range int64(3) {
				r.Copies = append(r.Copies, managerapi.Copy{
					Replica:    fmt.Sprint(name, "-", i),
					Database:   w.database,
					Sync:       ag.SyncSynchronized,
					LagSeconds: new(w.lag * i),
				})
			}
		})
	}

	return r, nil
}

var tags = regexp.MustCompile(`<[^>]*>`)

// read looks once, and returns the words of the page.
func read(t *testing.T, look web.Look) string {
	t.Helper()

	v, err := look(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	text := html.UnescapeString(tags.ReplaceAllString(string(v.Body), " ")) + strings.Join(v.Unseen, " ")

	return strings.Join(strings.Fields(text), " ")
}

func expect(t *testing.T, page string, all ...string) {
	t.Helper()

	for _, want := range all {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q:\n%.1500s", want, page)
		}
	}
}
