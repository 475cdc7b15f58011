package v1alpha1

import (
	"strings"
	"testing"
)

// Volumes are found by these names, so no release may change one.
func TestGroupReplicaName_NeverChanges(t *testing.T) {
	t.Parallel()

	for group, want := range map[string]string{
		"demo":                        "demo-8",
		"abcdefghijklm":               "abcdefghijklm-8",
		"cluster-sample":              "cluste-mvhbqh-8",
		"payments-db-prod":            "paymen-lhkvfc-8",
		"sales-db-production":         "sales-bsqx3a-8",
		strings.Repeat("a", 50):       "aaaaaa-cyfu4q-8",
		strings.Repeat("a", 49) + "b": "aaaaaa-n642qc-8",
	} {
		if got := GroupReplicaName(group, 8); got != want {
			t.Errorf("the last replica of %s is %s, want %s", group, got, want)
		}
	}
}
