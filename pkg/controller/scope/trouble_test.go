package scope

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestAddTrouble_AdvisesNoNewPodWhileThePVCIsBeingDeleted(t *testing.T) {
	t.Parallel()

	deleting := &LostVolume{LostVolume: v1alpha1.LostVolume{Cause: string(ag.VolumeDeleting)}}
	s := &Scope{}
	s.Lost = map[string]*LostVolume{"shop-0": deleting}
	trouble := &diagnosis.Finding{
		Reason:      v1alpha1.ReasonServerDoesNotStart,
		Explanation: advice.Say("the start is delayed", advice.Do("Delete the pod", "delete")),
	}

	s.AddTrouble("shop-0", trouble)
	s.AddTrouble("shop-1", trouble)

	if len(s.Problems) != 2 || len(s.Problems[0].Steps) != 0 || len(s.Problems[1].Steps) != 1 {
		t.Errorf("got %+v, want the step only for shop-1", s.Problems)
	}
}
