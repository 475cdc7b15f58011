package secrets

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// The author of a login can name its connection Secret like the operator's Secret of a group that does not exist yet.
func TestTheSecretOfALoginDoesNotBecomeTheOperatorsOwn(t *testing.T) {
	t.Parallel()
	group := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "sales", Name: "shop"}}
	c := fake.NewClientBuilder().WithObjects(&corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace:   "sales",
			Name:        v1alpha1.OperatorSecretName("shop"),
			Annotations: map[string]string{v1alpha1.AnnotationLogin: "web"},
		},
		Data: map[string][]byte{desired.KeyPassword: []byte("Known-to-the-author-1")},
	}).Build()

	s, sc := &Reconciler{Client: &kube.Client{Client: c, Live: c}}, scope.New(desired.For(group), group)
	if err := s.ensureOperatorSecret(t.Context(), sc); err != nil {
		t.Fatal(err)
	}

	if !sc.BlocksPodCreation {
		t.Error("pods are not held back")
	}

	if len(sc.Problems) != 1 {
		t.Fatalf("want one problem, got %+v", sc.Problems)
	}

	if reason := sc.Problems[0].Reason; reason != v1alpha1.ReasonNameTaken {
		t.Errorf("the reason is %q, want %q", reason, v1alpha1.ReasonNameTaken)
	}
}
