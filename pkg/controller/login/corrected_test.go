package login

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

func TestReleased_APasswordComesFromAnyKeyOfAUsersSecret(t *testing.T) {
	t.Parallel()
	released.Check(t, "login passwords", func(t *testing.T, r *released.Release) {
		if !r.Since("0.3.0") {
			return
		}

		for thing, key := range map[string]string{
			"a key that no server uses": "app",
			"a key that a server uses":  "product",
		} {
			server := &v1alpha1.SQLServerInstance{}
			server.Namespace = "data"
			server.Name = "third"
			server.Spec.ProductKeySecretRef = &v1alpha1.SecretKeyRef{Name: "keys", Key: "product"}
			web := login("web")
			web.Spec.PasswordSecretRef = ref("keys", key)

			w := newWorld(t, server, web, secret("keys", map[string]string{key: "Y0urs;Only"}))
			if w.pass("web"); w.read("web-connection")["password"] != "Y0urs;Only" {
				r.Broken(thing, "it is refused")
			}
		}
	})
}
