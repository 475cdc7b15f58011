package secrets

import (
	"bytes"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

func TestEnsureMachineKey(t *testing.T) {
	t.Parallel()

	saved := newMachineKey()
	for name, c := range map[string]struct {
		ordinary, used bool
		key            []byte
		login          string
		// complete: the Secret has a key and a password afterwards.
		complete, fatal bool
		reason          string
	}{
		"an ordinary group":          {ordinary: true},
		"a new group":                {complete: true},
		"lost after the first start": {used: true, reason: v1alpha1.ReasonSecretMissing},
		"put back by a person":       {used: true, key: saved, complete: true},
		"a key in base64":            {key: []byte("AQAAAA=="), fatal: true, reason: v1alpha1.ReasonSecretKeyMissing},
		"the Secret of a login":      {key: saved, login: "web", fatal: true, reason: v1alpha1.ReasonNameTaken},
	} {
		g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "sales", Name: "shop"}}
		g.Spec.Contained = !c.ordinary
		g.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 2)

		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "sales", Name: "shop-machine-key"}}
		b := fake.NewClientBuilder().WithReturnManagedFields()
		if c.key != nil {
			secret.Annotations = map[string]string{v1alpha1.AnnotationLogin: c.login}
			secret.Data = map[string][]byte{"key": c.key}
			b.WithObjects(secret)
		}

		api := b.Build()
		sc := scope.New(desired.For(g), g)
		sc.HasPassword = c.used

		err := (&Reconciler{Client: &kube.Client{Client: api, Live: api}}).EnsureMachineKey(t.Context(), sc)
		reason := ""
		if len(sc.Problems) > 0 {
			reason = sc.Problems[0].Reason
		}

		_ = api.Get(t.Context(), client.ObjectKeyFromObject(secret), secret)
		for _, f := range secret.ManagedFields { // Flux removes what such a manager adds to a Secret from Git
			if c.key != nil && strings.HasPrefix(f.Manager, "kubectl") {
				t.Errorf("%s: %s has written %s", name, f.Manager, f.FieldsV1)
			}
		}

		key := secret.Data["key"]
		complete := len(key) == 44 &&
			bytes.HasPrefix(key, []byte("\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00")) &&
			len(secret.Data["password"]) > 0

		if err != nil {
			t.Errorf("%s: EnsureMachineKey fails: %v", name, err)
		}

		if sc.BlocksPodCreation != c.fatal {
			t.Errorf("%s: pods are held back: %v, want %v", name, sc.BlocksPodCreation, c.fatal)
		}

		if reason != c.reason {
			t.Errorf("%s: the reason is %q, want %q: %+v", name, reason, c.reason, sc.Problems)
		}

		if complete != c.complete {
			t.Errorf("%s: the Secret is complete: %v, want %v", name, complete, c.complete)
		}

		if c.key != nil && !bytes.Equal(key, c.key) {
			t.Errorf("%s: the existing key was changed", name)
		}

		if len(secret.OwnerReferences) > 0 {
			t.Errorf("%s: the Secret has owners: %+v", name, secret.OwnerReferences)
		}
	}
}
