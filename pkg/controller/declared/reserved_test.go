package declared_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared/declaredtest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

func reservedBy(t *testing.T, kind, spec string) declared.Reserved {
	t.Helper()

	server := &unstructured.Unstructured{}
	text := fmt.Sprintf(
		`{"apiVersion":"kubectl-mssql.io/v1alpha1","kind":%q,"metadata":{"namespace":"data","name":"other"},"spec":%s}`,
		kind,
		spec,
	)
	if err := json.Unmarshal([]byte(text), server); err != nil {
		t.Fatal(err)
	}

	r, err := declared.ReservedIn(t.Context(), declaredtest.Client(t, server), "data")
	if err != nil {
		t.Fatal(err)
	}

	return r
}

// namingASecret returns, for each place in a schema that can name a Secret, a document that names the Secret x there.
func namingASecret(s apiextensionsv1.JSONSchemaProps, path string) (documents []string) {
	if lower := strings.ToLower(path); s.Type == "string" &&
		strings.HasSuffix(lower, "name") &&
		(strings.Contains(lower, "secret") || strings.Contains(s.Description, "of the Secret")) {
		return []string{`"x"`}
	}

	if s.Items != nil {
		for _, d := range namingASecret(*s.Items.Schema, path) {
			documents = append(documents, "["+d+"]")
		}
	}

	for name, property := range s.Properties {
		for _, d := range namingASecret(property, path+"."+name) {
			documents = append(documents, fmt.Sprintf("{%q:%s}", name, d))
		}
	}

	return documents
}

func TestReserved_HasEverySecretThatTheCRDsLetAServerName(t *testing.T) {
	t.Parallel()

	all, err := manifests.CRDs()
	if err != nil {
		t.Fatal(err)
	}

	places := 0
	for _, u := range all {
		var crd apiextensionsv1.CustomResourceDefinition
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &crd); err != nil {
			t.Fatal(err)
		}

		if kind := crd.Spec.Names.Kind; kind == "SQLServerInstance" || kind == "SQLServerAvailabilityGroup" {
			for _, spec := range namingASecret(crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"], "") {
				if places++; reservedBy(t, kind, spec).Owner("x", "") != "other" {
					t.Errorf("a login can use the Secret of the %s %s", kind, spec)
				}
			}
		}
	}

	if places < 30 {
		t.Errorf("only %d places name a Secret", places)
	}
}

func TestReserved_LeavesOtherKeysFree(t *testing.T) {
	t.Parallel()

	for spec, want := range map[string]string{
		`{"envFrom":[{"secretRef":{"name":"x"}}]}`:                                        "key AZURE_STORAGE_SAS_TOKEN app",
		`{"additionalEnvVars":[{"valueFrom":{"secretKeyRef":{"name":"x","key":"key"}}}]}`: "key",
		`{"additionalVolumes":[{"secret":{"secretName":"x","items":[{"key":"key"}]}}]}`:   "key",
		`{"monitoringLogin":{"passwordSecretRef":{"name":"x","key":"key"}}}`:              "key AZURE_STORAGE_SAS_TOKEN app",
		`{"encryption":{"certificateSecretRef":{"name":"x"}}}`:                            "key AZURE_STORAGE_SAS_TOKEN app",
		`{"restoreFrom":{"recoveryKeySecretRef":{"name":"x"}}}`:                           "key",
		`{"restoreFrom":{"store":{"azure":{"credentialsSecretRef":{"name":"x"}}}}}`:       "AZURE_STORAGE_SAS_TOKEN",
		`{"envFrom":[{"configMapRef":{"name":"x"}}],"nodeSelector":{"Secret":"x"}}`:       "",
	} {
		r := reservedBy(t, "SQLServerInstance", spec)
		for _, key := range []string{"key", "AZURE_STORAGE_SAS_TOKEN", "app"} {
			if got := r.Owner("x", key) != ""; got != strings.Contains(want, key) {
				t.Errorf("%s: the key %s is reserved: %t", spec, key, got)
			}
		}
	}
}
