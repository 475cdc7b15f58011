package restart_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

func TestRestart_NamesUnencryptedSessionsBeforeItForcesEncryption(t *testing.T) {
	t.Parallel()

	if testing.Short() {
		t.Skip("starts servers")
	}

	group := verbtest.Sales()
	group.Status.ClientEncryption = v1alpha1.ClientEncryptionPending
	secretName, key := group.Spec.SAPasswordSecret(group.Name)

	a := clitest.Start(t)
	a.Add(t, group, &corev1.Secret{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"},
		ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: secretName},
		Data:       map[string][]byte{key: []byte(simserver.SAPassword)},
	})

	nodes := simserver.StartCluster(t, 2, simserver.ClusterOptions{}).Nodes
	for i, node := range nodes {
		a.Forward(group.ReplicaName(i), fmt.Sprintf("127.0.0.1:%d", node.Port))
	}

	for program, encrypt := range map[string]string{"plain": "disable", "login only": "false", "modern": "true"} {
		options := url.Values{"app name": {program}, "encrypt": {encrypt}, "workstation id": {"web-1"}}
		if err := nodes[1].Open(t, options).PingContext(t.Context()); err != nil {
			t.Fatal(err)
		}
	}

	text := verbtest.OneLine(verbtest.Run(t, a, "restart", "sales", "--dry-run").String())
	for _, want := range []string{
		"sales-0: no session",
		`sales-1: 1 session of login "sa", host "web-1", program "plain"`,
		`program "login only"`,
		"sales-2: unknown",
	} {
		if !strings.Contains(text, want) || strings.Contains(text, "modern") {
			t.Errorf("want %q, and not the encrypted session, in %s", want, text)
		}
	}
}

func TestRestart_ForcesEncryptionOnlyOnAllReplicasOfAServerThatWaitsForIt(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		state  v1alpha1.ClientEncryption
		args   string
		forces bool
	}{
		{state: v1alpha1.ClientEncryptionPending, args: "sales", forces: true},
		{state: v1alpha1.ClientEncryptionPending, args: "reports", forces: true},
		{state: v1alpha1.ClientEncryptionPending, args: "reports reports-0", forces: true},
		{state: v1alpha1.ClientEncryptionPending, args: "sales sales-2"},
		{state: v1alpha1.ClientEncryptionOptional, args: "sales"},
		{state: v1alpha1.ClientEncryptionForced, args: "sales"},
	} {
		group, instance := verbtest.Sales(), verbtest.ReportsInstance()
		group.Status.ClientEncryption, instance.Status.ClientEncryption = c.state, c.state

		a := clitest.Start(t)
		a.Add(t, group, instance)

		r := verbtest.Run(t, a, strings.Fields("restart --dry-run -o json "+c.args)...)
		text := r.String()

		// Without the password of sa, the sessions are unknown.
		if strings.Contains(text, `"forceEncryption": true`) != c.forces ||
			strings.Contains(text, "unknown: read the password") != c.forces {
			t.Errorf("%+v: %s", c, r)
		}
	}
}
