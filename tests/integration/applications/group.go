package applications

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
)

// Web is the login of [StartGroup]. Its values have characters that a connection string must escape.
var Web = Login{Name: "we]b;😀", Password: ` p"}';😀`, Database: "or]de'rs;"}

// StartGroup runs two servers behind a fake API server, as the group demo in the namespace data. demo-0 is the primary,
// demo-1 is a readable secondary, and [Web] has its connection Secret.
func StartGroup(t *testing.T) (*clitest.API, []connstr.Target) {
	t.Helper()

	servers := Start(t, 2, Web)
	ca, err := os.ReadFile(filepath.Join(servers[0].Dir, connstr.FileCA))
	if err != nil {
		t.Fatal(err)
	}

	a := clitest.Start(t)
	g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "demo"}}
	g.Spec.Replicas = []v1alpha1.AGReplicaSpec{{ReadableSecondary: true}, {ReadableSecondary: true}}
	g.Status.PrimaryReplica = "demo-0"
	l := &v1alpha1.SQLServerLogin{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "web"}}
	l.Spec = v1alpha1.SQLServerLoginSpec{ServerRef: v1alpha1.ServerReference{Name: "demo"}, Name: Web.Name}
	a.Add(t, g, l, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "web-connection"},
		Data: map[string][]byte{
			"host":         []byte(Host),
			"port":         []byte("1433"),
			"ro-host":      []byte(ReadOnlyHost),
			"ro-port":      []byte("1433"),
			"username":     []byte(Web.Name),
			"password":     []byte(Web.Password),
			"database":     []byte(Web.Database),
			connstr.FileCA: ca,
		},
	})

	for i, role := range []string{v1alpha1.RolePrimary, v1alpha1.RoleSecondary} {
		name := fmt.Sprintf("demo-%d", i)
		a.Add(t, &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: "data",
				Name:      name,
				Labels:    map[string]string{v1alpha1.LabelRole: role},
			},
			Status: corev1.PodStatus{
				Phase:      corev1.PodRunning,
				Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}},
			},
		})
		a.Forward(name, fmt.Sprintf("127.0.0.1:%d", servers[i].Port))
	}

	for name, role := range map[string]string{"demo-rw": v1alpha1.RolePrimary, "demo-ro": v1alpha1.RoleSecondary} {
		s := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: name}}
		s.Spec.Selector = map[string]string{v1alpha1.LabelRole: role}
		s.Spec.Ports = []corev1.ServicePort{{Port: 1433}}
		a.Add(t, s)
	}

	return a, servers
}
