package restoretest

import (
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/karpenter"
)

func TestInstance_InheritsPodOptionsButNoSharedStorage(t *testing.T) {
	t.Parallel()

	g := group("shop")
	if err := yaml.UnmarshalStrict([]byte(`
podSecurityContext: {runAsUser: 2000}
serviceAccount: {annotations: {a: b}}
envFrom: [{configMapRef: {name: a}}]
additionalVolumes: [{name: share, persistentVolumeClaim: {claimName: a}}, {name: smb, csi: {driver: a}}, {name: keytab, secret: {secretName: a}}]
additionalVolumeMounts: [{name: share, mountPath: /a}, {name: keytab, mountPath: /b}]
`), &g.Spec.PodSettings); err != nil {
		t.Fatal(err)
	}

	g.Spec.ProductKeySecretRef = &v1alpha1.SecretKeyRef{Name: "a", Key: "b"}
	spec := sourceOf(g).buildInstance(&v1alpha1.RestoreTestRun{}, "low").Spec
	for what, holds := range map[string]bool{
		"user and identity": *spec.PodSecurityContext.RunAsUser == 2000 && spec.ServiceAccount.Annotations["a"] == "b",
		"volumes": len(spec.AdditionalVolumes) == 1 &&
			len(spec.AdditionalVolumeMounts) == 1 &&
			spec.AdditionalVolumeMounts[0].Name == "keytab",
		"no agent":         len(spec.AdditionalEnvVars) == 1 && spec.AdditionalEnvVars[0].Value == "false",
		"no product key":   spec.ProductKeySecretRef == nil,
		"source unchanged": g.Spec.AdditionalVolumes[0].Name == "share",
	} {
		if !holds {
			t.Errorf("%s: %+v", what, spec.PodSettings)
		}
	}
}

func TestInstance_GetsNoKeytab(t *testing.T) {
	t.Parallel()

	g := group("shop")
	if err := yaml.UnmarshalStrict([]byte(`
activeDirectory: {realm: CORP.TEST, account: sqluser, keytabSecretRef: {name: keytab, key: file}}
envFrom: [{secretRef: {name: keytab}}]
additionalVolumes: [{name: a, secret: {secretName: keytab}}, {name: b, projected: {sources: [{secret: {name: keytab}}]}}, {name: c, secret: {secretName: other}}]
`), &g.Spec.ServerSpec); err != nil {
		t.Fatal(err)
	}

	if spec := sourceOf(g).buildInstance(&v1alpha1.RestoreTestRun{}, "low").Spec; spec.ActiveDirectory != nil ||
		len(spec.EnvFrom) > 0 ||
		len(spec.AdditionalVolumes) != 1 {
		t.Errorf("%+v", spec)
	}
}

func TestInstance_HasTheChosenServiceAccount(t *testing.T) {
	t.Parallel()

	for field, want := range map[string]string{
		"":                  instanceName() + "-mssql",
		"demo-restore-test": "demo-restore-test",
		"admin":             instanceName() + "-mssql",
	} {
		g := group("demo")

		g.Spec.Backup.RestoreTest = &v1alpha1.RestoreTestSpec{ServiceAccountName: field}
		s := desired.For(sourceOf(g).buildInstance(&v1alpha1.RestoreTestRun{}, "low"))
		for what, got := range map[string]string{
			"account": s.ServiceAccount().Name,
			"binding": s.RoleBinding().Subjects[0].Name,
			"pod":     s.Pod("x", desired.PodOptions{}).Spec.ServiceAccountName,
			"probe":   s.ProbePod("x", desired.PodOptions{}).Spec.ServiceAccountName,
		} {
			if got != want {
				t.Errorf("with %q, the %s has %s", field, what, got)
			}
		}
	}
}

func TestInstance_IsProtectedFromAutoscalersUnlessItsSourceSaysOtherwise(t *testing.T) {
	t.Parallel()
	g := group("demo")
	g.Spec.PodAnnotations = map[string]string{"karpenter.sh/do-not-disrupt": "false", "other": "x"}

	got := desired.For(sourceOf(g).buildInstance(
		&v1alpha1.RestoreTestRun{}, "low",
	)).Pod("x", desired.PodOptions{}).Annotations
	if got["karpenter.sh/do-not-disrupt"] != "false" ||
		got["cluster-autoscaler.kubernetes.io/safe-to-evict"] != "false" ||
		got["other"] != "" {
		t.Error(got)
	}
}

func TestInstance_GetsANodeFromKarpenter(t *testing.T) {
	t.Parallel()

	test := desired.For(sourceOf(group("demo")).buildInstance(&v1alpha1.RestoreTestRun{}, "low"))

	if err := karpenter.Check(test.Pod("x", desired.PodOptions{})); err != nil {
		t.Error(err)
	}
}
