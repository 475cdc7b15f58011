package group

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

func TestARotationIsProgressingFromItsFirstStatusToItsLast(t *testing.T) {
	t.Parallel()

	f := threeInStep()
	for i, rotation := range []*v1alpha1.PasswordRotationStatus{nil, {WaitingFor: []string{"shop-1"}}, nil} {
		f.Scope.Password = scope.PasswordReport{Known: true, Rotation: rotation}
		fillStatus(f, f.Group)

		isProgressing := meta.IsStatusConditionTrue(f.Group.Status.Conditions, v1alpha1.ConditionProgressing)
		if isProgressing != (rotation != nil) {
			t.Errorf("pass %d: Progressing is %t", i, isProgressing)
		}

		f.Now = f.Now.Add(time.Second)
		next := f.Group.DeepCopy()
		fillStatus(f, next)

		if diff := cmp.Diff(f.Group.Status, next.Status); diff != "" {
			t.Errorf("pass %d: a pass without news writes:\n%s", i, diff)
		}
	}
}
