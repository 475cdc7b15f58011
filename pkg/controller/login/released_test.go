package login

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

// The Secret proves that the operator has created the login, also after the login's resource was created again.
func TestReleased_AConnectionSecretProvesItsWindowsLogin(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.4.0", "windows logins", func(_ *testing.T, r *released.Release) {
		connection := released.Object[corev1.Secret](r, "objects/windows-login.yaml", "Secret", "ann-connection")
		var server declared.Server
		server.Key.Name = "demo"

		if (passwordState{connection: connection}).publishedSID(login("ann", windows), server) == "" {
			r.Broken("annotation login-server", "the login counts as that of someone else")
		}
	})
}
