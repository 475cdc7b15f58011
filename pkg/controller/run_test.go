package controller

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/leader"
)

func TestTheLossOfTheActingControllerIsNoticedBeforeAPrimaryCanBeReplaced(t *testing.T) {
	t.Parallel()
	// client-go waits for the lock's duration and looks again after a jittered period.
	takeover := leader.Duration + time.Duration(1.2*float64(leader.RetryPeriod))
	for _, p := range []v1alpha1.TimingProfile{v1alpha1.TimingFast, v1alpha1.TimingBalanced, v1alpha1.TimingTolerant} {
		spec := v1alpha1.TimingSpec{Profile: p}
		e := spec.Effective()
		if takeover >= e.A+e.L {
			t.Errorf("%s: another controller acts after %s, later than A + L = %s", p, takeover, e.A+e.L)
		}
	}
}
