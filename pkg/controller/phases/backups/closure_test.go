package backups

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestAClosureIsUndecidedWithoutTheWordOfThePrimary(t *testing.T) {
	t.Parallel()

	for _, reach := range []ag.Reach{ag.ReachRefused, ag.ReachOK} {
		primary := ag.Replica{Name: "shop-0", Manager: ag.ManagerStatus{Reach: reach}}
		observed := facts{View: View{Primary: primary.Name, Replicas: []ag.Replica{primary}}}

		if refusal, isDecided := observed.judgeClosure("a"); isDecided {
			t.Errorf("%v: decided, with the refusal %q", reach, refusal)
		}
	}
}
