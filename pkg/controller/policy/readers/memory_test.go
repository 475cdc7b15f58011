package readers

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// readingGroup has shop-0 as primary and two readable secondaries, all of them ready.
type readingGroup struct {
	group v1alpha1.SQLServerAvailabilityGroup
	pods  map[string]*corev1.Pod
	snap  ag.Snapshot
}

func newReadingGroup() *readingGroup {
	g := &readingGroup{pods: map[string]*corev1.Pod{}}
	g.group.UID = "g"
	for i, role := range []string{v1alpha1.RolePrimary, v1alpha1.RoleSecondary, v1alpha1.RoleSecondary} {
		name := fmt.Sprintf("shop-%d", i)
		p := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{
				Name:   name,
				UID:    types.UID(name),
				Labels: map[string]string{v1alpha1.LabelRole: role},
			},
		}

		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		r := ag.Replica{Name: name, Readable: true}
		if role == v1alpha1.RoleSecondary {
			p.Labels[v1alpha1.LabelReadable] = "true"
			r.SeenByPrimary = &ag.Remote{Connected: true}
		}

		g.pods[name] = p
		g.snap.Replicas = append(g.snap.Replicas, r)
	}

	return g
}

// lead carries out what the memory says, and tells it.
func (g *readingGroup) lead(m *Memory, now time.Time) string {
	var done []string
	for _, mark := range m.PlanLabels(&g.group, g.pods, g.snap, now) {
		text := "-" + mark.Replica
		delete(g.pods[mark.Replica].Labels, v1alpha1.LabelServesReads)

		if mark.On {
			text = "+" + mark.Replica
			g.pods[mark.Replica].Labels[v1alpha1.LabelServesReads] = "true"
		}

		done = append(done, text)
	}

	m.NoteLabelsApplied(g.group.UID, now)

	return strings.Join(done, " ")
}

func TestNewReadersComeBeforeTheOldOnesGo(t *testing.T) {
	t.Parallel()
	g := newReadingGroup()
	m := &Memory{}

	begin := time.Date(2026, 4, 5, 6, 7, 8, 0, time.UTC)
	for _, c := range []struct {
		at      time.Duration
		connect bool
		want    string
	}{
		{at: 0, connect: true, want: "+shop-1 +shop-2"},
		{at: time.Second, connect: true, want: ""},
		{at: 2 * time.Second, connect: false, want: "+shop-0 -shop-1 -shop-2"},
		{at: 3 * time.Second, connect: true, want: ""},
		{at: 2*time.Second + ReturnsAfter, connect: true, want: "+shop-1 +shop-2 -shop-0"},
	} {
		for _, r := range g.snap.Replicas[1:] {
			r.SeenByPrimary.Connected = c.connect
		}

		if got := g.lead(m, begin.Add(c.at)); got != c.want {
			t.Errorf("after %s: %q, want %q", c.at, got, c.want)
		}
	}
}

func TestASecondaryWithADamagedCopyGetsNoReaders(t *testing.T) {
	t.Parallel()

	for _, state := range []ag.DatabaseState{ag.DatabaseSuspect, ag.DatabaseRecoveryPending} {
		g := newReadingGroup()
		g.group.Spec.ReadOnlyListener.Fallback = v1alpha1.ReadFallbackNone
		m := &Memory{}
		now := time.Date(2026, 4, 5, 6, 7, 8, 0, time.UTC)
		g.lead(m, now)

		for _, i := range []int{1, 2} {
			secondary := &g.snap.Replicas[i]
			secondary.Local.Role = ag.RoleSecondary
			secondary.Local.Databases = []ag.Database{{Name: "orders", State: state}}

			if got := g.lead(m, now); got != "-"+secondary.Name {
				t.Errorf("with a copy that is %s on %s: %q", state, secondary.Name, got)
			}
		}
	}
}

func TestASecondaryWithDamagedPagesGetsNoReaders(t *testing.T) {
	t.Parallel()
	g := newReadingGroup()
	m := &Memory{}
	now := time.Date(2026, 4, 5, 6, 7, 8, 0, time.UTC)
	g.lead(m, now)

	secondary := &g.snap.Replicas[1]
	secondary.Local.Databases = []ag.Database{{Name: "orders", State: ag.DatabaseOnline}}
	secondary.Manager.DamagedDatabases = []ag.DamagedDatabase{{Name: "orders"}}

	if got := g.lead(m, now); got != "-shop-1" {
		t.Errorf("the labels change by %q", got)
	}
}

func TestServicesSelectByTheLabelOnceThePodsHaveHadItForAWhile(t *testing.T) {
	t.Parallel()
	g := newReadingGroup()
	m := &Memory{}
	now := time.Date(2026, 4, 5, 6, 7, 8, 0, time.UTC)
	m.PlanLabels(&g.group, g.pods, g.snap, now)

	if m.Settled("g", now.Add(time.Hour)) {
		t.Error("settled, although the labels were never written")
	}

	g.lead(m, now)
	g.lead(m, now.Add(time.Second)) // changes nothing

	if m.Settled("g", now.Add(LabelsSettle-1)) || !m.Settled("g", now.Add(LabelsSettle)) {
		t.Error("it does not count from the first time that all pods had their label")
	}

	m.Forget("g")

	if m.Settled("g", now.Add(time.Hour)) {
		t.Error("a group that is gone is remembered")
	}
}
