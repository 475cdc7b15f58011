package resize

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

// addDemand adds what the PVCs ask for in addition when they grow to size. It reports whether one of them grows.
func addDemand(demand change.Demand, claims []claim, size resource.Quantity) (grows bool) {
	for _, c := range claims {
		more := size.DeepCopy()
		if more.Sub(c.requested); more.Sign() > 0 {
			grows = true
			demand.AddStorage(more, c.className())
		}
	}

	return grows
}

// checkQuota refuses a demand that exceeds a quota of the namespace. Otherwise some volumes would grow,
// and the others not.
func (o *Options) checkQuota(ctx context.Context, p *change.Plan, demand change.Demand) error {
	s, err := o.Shortage(ctx, p, demand)
	if s == nil {
		return err
	}

	return exit.Errorf(exit.Refused,
		fmt.Sprintf("ask for less, or have %s of that quota raised to %s", s.Name, &s.Total),
		"cannot resize: the volumes need %s more, and ResourceQuota %s allows %s, of which %s are used",
		&s.Need, s.Quota, &s.Hard, &s.Used)
}
