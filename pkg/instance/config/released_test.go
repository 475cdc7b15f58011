package config

import (
	"encoding/json"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

// The certificate of the group ledger was rotated once.
func TestReleased_TheInstanceManagersGetTheSameEncryptionPolicy(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.4.0", "encryption", func(t *testing.T, r *released.Release) {
		const kind = "SQLServerAvailabilityGroup"
		group := released.Object[v1alpha1.SQLServerAvailabilityGroup](r, "objects/resources.yaml", kind, "ledger")
		configMap := released.Object[corev1.ConfigMap](r, "objects/children.yaml", "ConfigMap", "ledger-config")

		var then struct {
			Encryption json.RawMessage `json:"encryption"`
		}
		if err := json.Unmarshal([]byte(configMap.Data["instance.json"]), &then); err != nil {
			t.Fatal(err)
		}

		r.KeepRead("policy", then.Encryption, EncryptionOf(server.Of(group)), nil)
	})
}
