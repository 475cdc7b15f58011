package podcheck

import (
	"context"
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
)

func TestSpec_RefusesWhatIsMissingOrReserved(t *testing.T) {
	t.Parallel()
	const key = "aaaaa-bbbbb-ccccc-ddddd-eeeee"
	named := func(name, manager string) metav1.ObjectMeta {
		return metav1.ObjectMeta{
			Namespace: "ns",
			Name:      name,
			Labels:    map[string]string{v1alpha1.LabelManagedBy: manager},
		}
	}
	claim := func(m metav1.ObjectMeta, mode corev1.PersistentVolumeAccessMode) client.Object {
		return &corev1.PersistentVolumeClaim{
			ObjectMeta: m,
			Spec:       corev1.PersistentVolumeClaimSpec{AccessModes: []corev1.PersistentVolumeAccessMode{mode}},
		}
	}

	api := fake.NewClientBuilder().WithObjects(
		&corev1.Secret{
			ObjectMeta: named("mine", "helm"),
			Data:       map[string][]byte{"pid": []byte(key + "\n"), "short": []byte(key[1:])},
		},
		&corev1.Secret{ObjectMeta: named("other-ca", v1alpha1.ManagedBy)}, &corev1.Secret{
			ObjectMeta: named("shop-ca", ""),
		},
		&corev1.ConfigMap{ObjectMeta: named("shop-ca", v1alpha1.ManagedBy), Data: map[string]string{"ca.crt": ""}},
		&corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: "ns",
				Name:      "company",
				Labels:    map[string]string{v1alpha1.LabelUsable: v1alpha1.UsableAsAuthority},
			},
		},
		claim(named("share", ""), corev1.ReadWriteMany), claim(named("disk", ""), corev1.ReadWriteOnce),
		claim(named("log-other-0", v1alpha1.ManagedBy), corev1.ReadWriteMany),
	).Build()
	volume := func(source string) string { return "additionalVolumes: [{name: a, " + source + "}]" }
	for spec, says := range map[string]string{
		"productKeySecretRef: {name: mine, key: pid}":                            "",
		"productKeySecretRef: {name: mine, key: short}":                          "is not a product key",
		"productKeySecretRef: {name: mine, key: " + key + "}":                    "does not have the key",
		"productKeySecretRef: {name: " + strings.ToUpper(key) + ", key: a}":      "valid name",
		"envFrom: [{secretRef: {name: gone, optional: true}}]":                   "",
		"envFrom: [{secretRef: {name: later-ca, optional: true}}]":               "reserved",
		"envFrom: [{configMapRef: {name: gone}}]":                                "ConfigMap gone of spec.envFrom does not exist",
		"podSecurityContext: {sysctls: [{name: kernel.msgmax, value: '1'}]}":     "needs privileges",
		volume("secret: {secretName: company}"):                                  "reserved",
		"tls: {authoritySecretName: mine}\nenvFrom: [{secretRef: {name: mine}}]": "reserved",
		volume("secret: {secretName: shop-ca}"):                                  "reserved",
		volume("projected: {sources: [{secret: {name: other-ca}}]}"):             "reserved",
		volume("csi: {driver: a, nodePublishSecretRef: {name: other-ca}}"):       "reserved",
		volume("configMap: {name: shop-ca, items: [{key: ca.crt, path: a}]}"):    "",
		volume("configMap: {name: shop-ca, items: [{key: other, path: a}]}"):     "does not have the key other",
		volume("persistentVolumeClaim: {claimName: share}"):                      "",
		volume("persistentVolumeClaim: {claimName: disk}"):                       "ReadWriteMany",
		volume("persistentVolumeClaim: {claimName: data-shop-1}"):                "reserved",
		volume("persistentVolumeClaim: {claimName: log-other-0}"):                "reserved",
	} {
		g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: named("shop", "")}
		if err := yaml.UnmarshalStrict([]byte("replicas: [{}, {}]\n"+spec), &g.Spec); err != nil {
			t.Fatal(err)
		}

		p, err := CheckSpec(t.Context(), api, desired.For(g))
		if err != nil {
			t.Errorf("%s: the check fails: %v", spec, err)
		}

		if (p == nil) != (says == "") {
			t.Errorf("%s: the problem is %+v, want %q", spec, p, says)
		}

		if p != nil && !strings.Contains(p.String(), says) {
			t.Errorf("%s: the message lacks %q: %s", spec, says, p.String())
		}

		if p != nil && strings.Contains(strings.ToLower(p.String()), "bbbbb") {
			t.Errorf("%s: the message quotes the product key: %s", spec, p.String())
		}
	}
}

func TestPlatformChoosesUser_WithoutTheRightToReadNamespaces(t *testing.T) {
	t.Parallel()

	for _, openShift := range []bool{false, true} {
		security := schema.GroupVersion{Group: "security.openshift.io", Version: "v1"}
		kinds := meta.NewDefaultRESTMapper([]schema.GroupVersion{security})
		if openShift {
			kinds.Add(security.WithKind("SecurityContextConstraints"), meta.RESTScopeRoot)
		}

		api := fake.NewClientBuilder().WithRESTMapper(kinds).WithInterceptorFuncs(interceptor.Funcs{
			Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
				return apierrors.NewForbidden(corev1.Resource("namespaces"), "ns", errors.New("no"))
			},
		}).Build()
		if got, err := PlatformChoosesUser(t.Context(), &kube.Client{Client: api, Live: api}, "ns"); got != openShift ||
			err != nil {
			t.Errorf("OpenShift %v: got %v, %v", openShift, got, err)
		}
	}
}
