package cli_test

import (
	"encoding/json"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
)

// operator makes the API server answer requests as an operator does: `done`,
// `refused TEXT`, `failed TEXT`, `running`; and `healthy` brings up what is created.
func operator(ts *testscript.TestScript, a *clitest.API, how, message string) {
	switch how {
	case "healthy":
		a.React(func(verb string, u *unstructured.Unstructured) {
			phase := map[string]v1alpha1.Phase{
				"SQLServerAvailabilityGroup": v1alpha1.PhaseHealthy,
				"SQLServerInstance":          v1alpha1.PhaseRunning,
			}[u.GetKind()]
			if phase != "" && verb == "create" {
				_ = unstructured.SetNestedField(u.Object, string(phase), "status", "phase") // a map of JSON can be set
			}
		})
	case "done", "refused", "failed", "running":
		result := map[string]string{
			"done":    v1alpha1.RequestDone,
			"refused": v1alpha1.RequestRefused,
			"failed":  v1alpha1.RequestFailed,
			"running": v1alpha1.RequestRunning,
		}[how]
		a.React(func(_ string, u *unstructured.Unstructured) { answerRequest(u, result, message) })
	default:
		ts.Fatalf("unknown: api operator %s", how)
	}
}

func answerRequest(u *unstructured.Unstructured, result, message string) {
	text, has := u.GetAnnotations()[v1alpha1.AnnotationRequest]
	if !has {
		return
	}

	req, err := v1alpha1.ParseRequest(text)
	if err != nil || req == nil {
		return
	}

	last := map[string]any{
		"id":      req.ID,
		"kind":    string(req.Kind),
		"target":  req.Target,
		"result":  result,
		"message": message,
	}
	_ = unstructured.SetNestedMap(u.Object, last, "status", "lastRequest") // a map of JSON can be set
	if result == v1alpha1.RequestDone && req.Target != "" {
		_ = unstructured.SetNestedField(u.Object, req.Target, "status", "primaryReplica")
		assignRoles(u, req.Target)
	}
}

// assignRoles makes one replica the primary, and the old primary a secondary that can take over.
func assignRoles(u *unstructured.Unstructured, primary string) {
	field, _, _ := unstructured.NestedFieldNoCopy(u.Object, "status", "replicaStatuses")
	replicas, _ := field.([]any)

	for _, entry := range replicas {
		switch replica, _ := entry.(map[string]any); {
		case replica["name"] == primary:
			replica["role"] = "PRIMARY"
			replica["failoverReady"] = false
		case replica["role"] == "PRIMARY":
			replica["role"] = "SECONDARY"
			replica["failoverReady"] = true
		}
	}
}

// set changes one field of a stored object: set RESOURCE NS/NAME a.b.c VALUE (YAML).
func set(ts *testscript.TestScript, a *clitest.API, args []string) {
	ns, name, _ := strings.Cut(args[1], "/")
	var value any
	ts.Check(yaml.Unmarshal([]byte(args[3]), &value))

	ok := a.Change(args[0], ns, name, func(u *unstructured.Unstructured) {
		path := strings.Split(args[2], ".")

		if list, ok := value.([]any); ok {
			b, err := json.Marshal(list)
			ts.Check(err)
			var plain []any
			ts.Check(json.Unmarshal(b, &plain))
			value = plain
		}

		ts.Check(unstructured.SetNestedField(u.Object, value, path...))
	})
	if !ok {
		ts.Fatalf("there is no %s %s", args[0], args[1])
	}
}
