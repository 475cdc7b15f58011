package login

import (
	"maps"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
	"software.sslmate.com/src/go-pkcs12"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	resource "github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
)

// mounted are the paths of the files that the first container of a pod gets from a Secret and from ConfigMaps.
func mounted(pod corev1.PodSpec, secret string, keys []string) []string {
	var out []string
	for _, m := range pod.Containers[0].VolumeMounts {
		var names []string
		for _, v := range pod.Volumes {
			if v.Name == m.Name && v.Secret != nil && v.Secret.SecretName == secret {
				names = keys
			}

			if v.Name != m.Name || v.Projected == nil {
				continue
			}

			for _, s := range v.Projected.Sources {
				if s.Secret != nil && s.Secret.Name == secret {
					names = append(names, keys...)
				}

				if s.ConfigMap != nil {
					for _, item := range s.ConfigMap.Items {
						names = append(names, item.Path)
					}
				}
			}
		}

		for _, name := range names {
			out = append(out, path.Join(m.MountPath, name))
		}
	}

	return out
}

// The strings name files. Every example of the manual that uses the Secret must put these files there.
func TestBinding_TheDocumentedPodsHaveTheFilesThatTheStringsName(t *testing.T) {
	t.Parallel()
	const name = "web-connection"
	w := newWorld(t, login("web"))
	w.pass("web")
	data := w.read(name)
	keys := slices.Collect(maps.Keys(data))

	uri, err := url.Parse(data["uri"])
	if err != nil {
		t.Fatal(err)
	}

	certificate := uri.Query().Get("certificate")
	trustStore := regexp.MustCompile(`trustStore=([^;]*)`).FindStringSubmatch(data["jdbc-url"])[1]

	page, err := os.ReadFile("../../../docs/tasks/connect-applications.md")
	if err != nil {
		t.Fatal(err)
	}

	pods := 0

	forJava := 0
	bindings := 0
	for _, m := range regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(string(page), -1) {
		text := m[1]
		if strings.Contains(text, "kind: ServiceBinding") {
			bindings++

			var b struct{ Spec struct{ Name string } }
			if err := yaml.Unmarshal([]byte(text), &b); err != nil ||
				path.Join("/bindings", b.Spec.Name) != path.Dir(certificate) {
				t.Errorf("this binding does not mount the Secret at %s (%v):\n%s", path.Dir(certificate), err, text)
			}

			continue
		}

		if !strings.Contains(text, name) {
			continue
		}

		var pod corev1.Pod
		if err := yaml.UnmarshalStrict([]byte(text), &pod); err != nil || len(pod.Spec.Containers) == 0 {
			t.Errorf("this is not a whole pod (%v):\n%s", err, text)
			continue
		}

		pods++

		files := mounted(pod.Spec, name, keys)
		needed := []string{certificate}
		for _, e := range pod.Spec.Containers[0].Env {
			if e.Name == "SSL_CERT_FILE" {
				needed = append(needed, e.Value)
			}

			if from := e.ValueFrom; from != nil && data[from.SecretKeyRef.Key] == "" {
				t.Errorf("the Secret has no key %s", from.SecretKeyRef.Key)
			}
		}

		for _, file := range needed {
			if !slices.Contains(files, file) {
				t.Errorf("this pod lacks %s:\n%s", file, text)
			}
		}

		if slices.Contains(files, trustStore) {
			forJava++
		}
	}

	if pods == 0 || forJava == 0 || bindings == 0 {
		t.Errorf("the page has %d pods, %d with %s, and %d bindings", pods, forJava, trustStore, bindings)
	}
}

func TestBinding_ReadersDeclareTheirIntentUnlessThePrimaryWouldEndThem(t *testing.T) {
	t.Parallel()

	type replicas = []v1alpha1.AGReplicaSpec

	readable := v1alpha1.AGReplicaSpec{ReadableSecondary: true}
	witness := v1alpha1.AGReplicaSpec{AvailabilityMode: v1alpha1.ConfigurationOnly}

	for name, tc := range map[string]struct {
		replicas                            replicas
		noFallback, needsIntent, wantIntent bool
	}{
		"Standard":                       {replicas: replicas{{}, {}, witness}},
		"no secondary needs the intent":  {replicas: replicas{{}, {}}, needsIntent: true},
		"one of a pair is readable":      {replicas: replicas{{}, readable}},
		"both of a pair are readable":    {replicas: replicas{readable, readable, witness}, wantIntent: true},
		"the secondary needs the intent": {replicas: replicas{{}, readable}, needsIntent: true, wantIntent: true},
		"readers never reach a primary":  {replicas: replicas{{}, readable}, noFallback: true, wantIntent: true},
		"two secondaries":                {replicas: replicas{{}, {}, {}}, wantIntent: true},
	} {
		group := &v1alpha1.SQLServerAvailabilityGroup{}
		group.Spec.Replicas = tc.replicas

		if tc.noFallback {
			group.Spec.ReadOnlyListener.Fallback = v1alpha1.ReadFallbackNone
		}

		if tc.needsIntent {
			group.Spec.SecondaryConnections = v1alpha1.SecondaryConnectionsReadOnlyIntent
		}

		data, err := connectionSecretData(login("web"), declared.Server{View: resource.Of(group)}, "Passw0rd", nil)
		if err != nil {
			t.Fatal(err)
		}

		for _, key := range []string{"ro-uri", "ro-dotnet", "ro-jdbc-url", "ro-odbc", "ro-python"} {
			if text := string(data[key]); text == "" || strings.Contains(text, "=ReadOnly") != tc.wantIntent {
				t.Errorf("%s: %s is %q", name, key, text)
			}
		}
	}
}

func TestBinding_HasTheTrustStoreOnlyOnRequest(t *testing.T) {
	t.Parallel()

	ca, _, err := certs.NewAuthority("demo", time.Now())
	if err != nil {
		t.Fatal(err)
	}

	web, server := login("web"), declared.Server{View: resource.Of(&v1alpha1.SQLServerInstance{})}

	for _, web.Spec.Connection.TrustStore = range []bool{false, true} {
		data, err := connectionSecretData(web, server, "Passw0rd", ca)
		if err != nil {
			t.Fatal(err)
		}

		trusted, _ := pkcs12.DecodeTrustStore(data[connstr.FileTrustStore], "")
		if (len(trusted) == 1) != web.Spec.Connection.TrustStore {
			t.Errorf("trustStore: %t gives %d certificates", web.Spec.Connection.TrustStore, len(trusted))
		}
	}
}
