package change

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestAnOperatorThatDoesNotKnowTheKindIsRecognized(t *testing.T) {
	t.Parallel()
	q := &v1alpha1.Request{ID: "b1", Kind: v1alpha1.RequestBackup}
	configured := func(message string) []metav1.Condition {
		return []metav1.Condition{{Type: v1alpha1.ConditionConfigured, Status: metav1.ConditionFalse, Message: message}}
	}
	refused := func(reason string) *v1alpha1.LastRequestStatus {
		return &v1alpha1.LastRequestStatus{ID: "b1", Result: v1alpha1.RequestRefused, Reason: reason}
	}

	if !isUnknownKind(q, nil, configured(
		`annotation kubectl-mssql.io/request has a request of the kind "backup", which this operator does not support`,
	)) {
		t.Error("the answer for a group is not recognized")
	}

	if !isUnknownKind(q, refused(v1alpha1.ReasonInvalidAnnotation), nil) {
		t.Error("the answer for an instance is not recognized")
	}

	if isUnknownKind(q, nil, configured(`Secret "backup" does not exist`)) ||
		isUnknownKind(q, refused(v1alpha1.ReasonBackupsNotManaged), nil) {
		t.Error("another problem is taken for an old operator")
	}
}
