package desired

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// podSettings has one example of each field that needs new pods.
var podSettings = map[string]string{
	"schedulerName":          `volcano`,
	"runtimeClassName":       `kata`,
	"dnsPolicy":              `None`,
	"dnsConfig":              `{nameservers: [10.0.0.53], searches: [corp.example]}`,
	"hostAliases":            `[{ip: 10.0.0.7, hostnames: [dc.corp.example]}]`,
	"envFrom":                `[{configMapRef: {name: settings}}, {prefix: MSSQL_, secretRef: {name: more}}]`,
	"podSecurityContext":     `{runAsUser: 2000, supplementalGroups: [3000]}`,
	"securityContext":        `{readOnlyRootFilesystem: false, capabilities: {drop: [NET_BIND_SERVICE]}}`,
	"additionalVolumes":      `[{name: keytab, secret: {secretName: keytab}}, {name: share, persistentVolumeClaim: {claimName: share}}]`,
	"additionalVolumeMounts": `[{name: keytab, mountPath: /etc/keytab, subPath: a, readOnly: true}]`,
	"productKeySecretRef":    `{name: license, key: pid}`,
}

func set(t *testing.T, s Server, field, value string) Server {
	t.Helper()

	if err := yaml.UnmarshalStrict([]byte(field+": "+value), s.Spec); err != nil {
		t.Fatal(err)
	}

	return s
}

func TestPodSettings_EachChangesDigestAndPod(t *testing.T) {
	t.Parallel()

	plain := instance(t).Pod("a-0", podOptions())
	for field, value := range podSettings {
		pod := set(t, instance(t), field, value).Pod("a-0", podOptions())
		if cmp.Equal(pod.Spec, plain.Spec) || cmp.Equal(pod.Annotations, plain.Annotations) {
			t.Errorf("%s leaves the pod or its digest unchanged", field)
		}
	}
}

func TestPodSettings_GiveTheGoldenPod(t *testing.T) {
	t.Parallel()

	s := set(t, instance(t), "serviceAccount",
		`{annotations: {eks.amazonaws.com/role-arn: a, "not valid": b}, labels: {app: not-mine, team: a, bad: "a b"}}`)
	for field, value := range podSettings {
		set(t, s, field, value)
	}

	got, err := yaml.Marshal([]any{s.ServiceAccount(), s.Pod(s.Replicas[0], podOptions())})
	if err != nil {
		t.Fatal(err)
	}

	file := filepath.Join("testdata", "pod-settings.yaml")
	if *update {
		if err := os.WriteFile(file, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}

	want, err := os.ReadFile(file)
	if diff := cmp.Diff(string(want), string(got)); diff != "" {
		t.Errorf("run go test -update and read the difference (%v; -want +got):\n%s", err, diff)
	}
}

func TestPod_AccountAndPlatformRestartNothing(t *testing.T) {
	t.Parallel()
	o := podOptions()
	want := instance(t).Pod("a-0", o).Annotations[v1alpha1.AnnotationDigest]
	o.PlatformUser = true

	pod := set(t, instance(t), "serviceAccount", `{annotations: {eks.amazonaws.com/role-arn: a}}`).Pod("a-0", o)
	if got := pod.Annotations[v1alpha1.AnnotationDigest]; got != want {
		t.Errorf("the digest changed from %s to %s", want, got)
	}
}

func TestPod_ThePlatformChoosesTheUserUnlessTheSpecDoes(t *testing.T) {
	t.Parallel()

	c := instance(t).BasePodSpec(true).SecurityContext
	if c.RunAsUser != nil || c.FSGroup != nil || !*c.RunAsNonRoot {
		t.Errorf("the pod names a user or a group, or allows root: %v", c)
	}

	for _, field := range []string{"podSecurityContext", "securityContext"} {
		c := set(t, instance(t), field, "{runAsUser: 2000}").BasePodSpec(true).SecurityContext
		switch {
		case c.RunAsUser == nil:
			t.Fatalf("no user: %s.runAsUser gives %v", field, c)
		case *c.RunAsUser != 2000:
			t.Errorf("wrong user: %s.runAsUser gives %v", field, c)
		case c.FSGroup == nil:
			t.Errorf("no fsGroup: %s.runAsUser gives %v", field, c)
		case *c.FSGroupChangePolicy != "Always":
			t.Errorf("wrong fsGroupChangePolicy: %s.runAsUser gives %v", field, c)
		}
	}
}
