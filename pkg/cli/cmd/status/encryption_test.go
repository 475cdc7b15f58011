package status

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestEncryption_HasOneRow(t *testing.T) {
	t.Parallel()

	for want, c := range map[string]metav1.Condition{
		"Encryption as said": {Status: "True", ObservedGeneration: 99},
		"Encryption unknown: the reported state may be out of date": {Status: "True", ObservedGeneration: -1},
		"Encryption in progress: as said": {
			Status: "False",
			Reason: v1alpha1.ReasonEncrypting,
		},
		"Cause as said": {
			Status: "False",
			Reason: v1alpha1.ReasonRecoveryKeyNotSaved,
		},
		"Encryption unknown: as said":                       {Status: "Unknown"},
		"Encryption unknown: the operator has not reported": {},
	} {
		for _, v := range bothKinds() {
			if screen := shown(t, v)["status"]; strings.Contains(screen, "Encryption") {
				t.Errorf("without encryption:\n%s", screen)
			}

			v.ServerSpec().Encryption = &v1alpha1.EncryptionSpec{Databases: []string{"*"}}

			c.Type = v1alpha1.ConditionEncrypted
			c.Message = "as said"
			if c.Status != "" {
				meta.SetStatusCondition(v.StatusFields().Conditions, c)
			}

			if screen := shown(t, v)["status"]; !strings.Contains(strings.Join(strings.Fields(screen), " "), want) ||
				strings.Count(screen, "as said") > 1 {
				t.Errorf("want %q once in\n%s", want, screen)
			}
		}
	}
}
