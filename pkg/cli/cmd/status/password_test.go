package status

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestProblems_NameTheMarkedPasswordOfALoginBesideThatOfSA(t *testing.T) {
	t.Parallel()

	marked := func(conditionType, message string) metav1.Condition {
		return metav1.Condition{Type: conditionType, Status: "True", Reason: "InvisibleCharacter", Message: message}
	}

	for _, v := range bothKinds() {
		meta.SetStatusCondition(v.StatusFields().Conditions, marked(v1alpha1.ConditionConfigured, "sa has a mark"))

		login := &v1alpha1.SQLServerLogin{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "web"}}
		login.Spec.ServerRef.Name = v.Meta().Name
		login.Status.Conditions = []metav1.Condition{marked(v1alpha1.ConditionReady, "web has a mark")}

		screens := shown(t, v, login)
		wantOn(t, screens, "sa has a mark", "status", "check")
		wantOn(t, screens, "web has a mark", "status", "check")
	}
}
