package v1alpha1_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// entries turns "a b -" into replicas with these names. "-" has no name, and "w" is a witness without one.
func entries(list string) (out []v1alpha1.AGReplicaSpec) {
	for name := range strings.FieldsSeq(list) {
		r := v1alpha1.AGReplicaSpec{AvailabilityMode: v1alpha1.SynchronousCommit}
		switch name {
		case "w":
			r.AvailabilityMode = v1alpha1.ConfigurationOnly
		case "-":
		default:
			r.Name = name
		}

		out = append(out, r)
	}

	return out
}

func TestReplicas_AreThoseThatTheGroupHas(t *testing.T) {
	t.Parallel()
	consent := func(n, generation int, uid string) string {
		return fmt.Sprintf(`{"replicas":%d,"generation":%d,"uid":%q}`, n, generation, uid)
	}
	// The spec has generation 7, and the recorded replicas were last listed in 5.
	for name, c := range map[string]struct {
		recorded, spec, consent string
		allowed                 bool
		want, leaving           string
		reordered               bool
	}{
		"nothing recorded": {spec: "a b", want: "a b"},
		"more":             {recorded: "a b", spec: "a b c", want: "a b c"},
		"an old manifest":  {recorded: "a b c", spec: "a", want: "a b c"},
		"allowed":          {recorded: "a b c", spec: "a", allowed: true, want: "a b c", leaving: "12"},
		"confirmed": {
			recorded: "a b c",
			spec:     "a",
			consent:  consent(1, 7, "u"),
			want:     "a b c",
			leaving:  "12",
		},
		"another change since": {
			recorded: "a b c",
			spec:     "a",
			consent:  consent(1, 6, "u"),
			want:     "a b c",
			leaving:  "12",
		},
		"fewer than were confirmed": {
			recorded: "a b c",
			spec:     "a",
			consent:  consent(2, 6, "u"),
			want:     "a b c",
			leaving:  "2",
		},
		"listed since the confirmation": {recorded: "a b c", spec: "a", consent: consent(1, 4, "u"), want: "a b c"},
		"confirmed for another group":   {recorded: "a b c", spec: "a", consent: consent(1, 7, "other"), want: "a b c"},
		"confirmed in advance":          {recorded: "a b c", spec: "a", consent: consent(1, 99, "u"), want: "a b c"},
		"an unreadable confirmation":    {recorded: "a b c", spec: "a", consent: "yes", want: "a b c"},
		"renamed":                       {recorded: "a b c", spec: "a x c", want: "a x c"},
		"the same name twice":           {recorded: "a - c", spec: "a a c", want: "a a c"},
		"taken from the middle": {
			recorded:  "a b c",
			spec:      "a c",
			allowed:   true,
			want:      "a b c",
			reordered: true,
		},
		"exchanged": {recorded: "a b c", spec: "a c b", want: "a b c", reordered: true},
		"the witness moves up": {
			recorded:  "- - w",
			spec:      "- w",
			allowed:   true,
			want:      "- - w",
			reordered: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := &v1alpha1.SQLServerAvailabilityGroup{}
			g.Name = "g"
			g.UID = "u"
			g.Generation = 7
			g.Annotations = map[string]string{v1alpha1.AnnotationScaleDown: c.consent}

			g.Spec.Replicas = entries(c.spec)
			g.Status.Memory = &v1alpha1.MemoryStatus{}
			if c.allowed {
				g.Spec.ScaleDown = v1alpha1.ScaleDownAllowed
			}

			for _, r := range entries(c.recorded) {
				g.Status.Memory.Replicas = append(g.Status.Memory.Replicas, v1alpha1.KnownReplica{
					DisplayName:      r.Name,
					AvailabilityMode: r.AvailabilityMode,
					Generation:       5,
				})
			}

			leaving := ""
			for i := range g.ReplicaNames() {
				if g.Leaves(i) {
					leaving += fmt.Sprint(i)
				}
			}

			if got := g.Replicas(); fmt.Sprint(got) != fmt.Sprint(entries(c.want)) ||
				leaving != c.leaving ||
				(g.Reordered() != "") != c.reordered {
				t.Errorf("replicas %v, leaving %q, reordered %q", got, leaving, g.Reordered())
			}
		})
	}
}

func TestVolumesOf_KnowsAReplicaThatTheSpecNoLongerLists(t *testing.T) {
	t.Parallel()
	g := &v1alpha1.SQLServerAvailabilityGroup{}

	g.Name, g.Spec.Replicas = "g", entries("a")
	g.Status.Memory = &v1alpha1.MemoryStatus{Replicas: make([]v1alpha1.KnownReplica, 2)}
	if got := g.VolumesOf("g-1"); len(got) != 1 {
		t.Errorf("volumes %v", got)
	}
}
