package failover

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

func TestPlan_NamesTheDatabasesThatDoNotOpenOnAForcedTarget(t *testing.T) {
	t.Parallel()

	r := agops.Report{}
	r.Memory.Certificates = ag.Certificates{
		{
			CertificateNeed: ag.CertificateNeed{
				Thumbprint:     "AA",
				Database:       "crm",
				OtherDatabases: []string{"orders"},
				InGroup:        true,
			},
			Holders: []string{"a-0", "a-2"},
		},
		{CertificateNeed: ag.CertificateNeed{Thumbprint: "BB"}, Holders: []string{"a-0"}},
	}
	for to, named := range map[string]bool{"a-1": true, "a-2": false} {
		o := &Options{To: to, maxLossSeconds: -1}
		o.Group = &v1alpha1.SQLServerAvailabilityGroup{}
		overwriteStatus(o.Group, r)

		text := fmt.Sprint(o.buildPlan(t.Context()).Lines)
		if strings.Contains(text, "crm, orders will not open on "+to+" without certificate 0xAA") != named ||
			strings.Contains(text, "BB") {
			t.Errorf("--to %s: %s", to, text)
		}
	}
}
