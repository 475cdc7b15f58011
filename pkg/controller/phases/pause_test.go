package phases

import (
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

func TestManagersAreToldThatTheirGroupIsPausedAndNothingElse(t *testing.T) {
	t.Parallel()
	g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Name: "shop", Namespace: "sales", UID: "u"}}
	g.Spec.AcceptEula = "Y"
	g.Spec.Edition = "Developer"
	g.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 3)
	c := fake.NewClientBuilder().Build()
	s := New(&kube.Client{Client: c, Live: c, Scheme: c.Scheme()}, Settings{})
	// pass runs those of the two phases that may run, and returns the managers' file.
	pass := func() string {
		t.Helper()

		sc := scope.New(desired.For(g), g)
		if err := scope.LoadGroupConfig(g, sc); err != nil {
			t.Fatal(err)
		}

		for _, p := range s.orderedPhases() {
			if (p.name == "configuration" || p.name == "pause") && (p.runsWhilePaused || !sc.Paused) {
				if err := p.run(t.Context(), sc); err != nil {
					t.Fatal(err)
				}
			}
		}

		var m corev1.ConfigMap

		err := c.Get(t.Context(), client.ObjectKey{Namespace: "sales", Name: v1alpha1.ConfigMapName("shop")}, &m)
		if client.IgnoreNotFound(err) != nil {
			t.Fatal(err)
		}

		return m.Data[configKey]
	}

	g.Annotations = map[string]string{v1alpha1.AnnotationPaused: "true"}

	if text := pass(); text != "" {
		t.Errorf("a group that was created paused has the file %s", text)
	}

	g.Annotations = nil
	before := pass()
	g.Annotations = map[string]string{v1alpha1.AnnotationPaused: "true"}

	g.Spec.MSSQLConf = map[string]string{"sqlagent.enabled": "true"}
	for range 2 { // the second pass finds what the first has written
		text := pass()
		if now, err := config.Parse([]byte(text)); err != nil ||
			!strings.Contains(text, `"paused": true`) ||
			len(now.MSSQLConf) > 0 {
			t.Errorf("while paused: %v\n%s", err, text)
		}
	}

	g.Annotations = nil
	g.Spec.MSSQLConf = nil

	if text := pass(); text != before {
		t.Errorf("after the pause:\n%s\nwant\n%s", text, before)
	}
}

func TestAPausedInstanceIsToldSoThatItKillsAndEncryptsNothing(t *testing.T) {
	t.Parallel()
	i := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Name: "shop", Namespace: "sales", UID: "u"}}
	i.Spec.AcceptEula = "Y"
	i.Spec.Edition = "Developer"
	c := fake.NewClientBuilder().Build()
	s := New(&kube.Client{Client: c, Live: c, Scheme: c.Scheme()}, Settings{})
	sc := scope.New(desired.For(i), i)
	err := errors.Join(scope.LoadInstanceConfig(i, sc), s.phaseConfiguration(t.Context(), sc))
	sc.Paused = true

	var m corev1.ConfigMap
	err = errors.Join(err, s.phasePause(t.Context(), sc),
		c.Get(t.Context(), client.ObjectKey{Namespace: "sales", Name: v1alpha1.ConfigMapName("shop")}, &m))
	if err != nil || !strings.Contains(m.Data[configKey], `"paused": true`) {
		t.Errorf("%v\n%s", err, m.Data[configKey])
	}
}
