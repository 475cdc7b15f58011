package backups

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestRestoreSeconds_NeedsAMeasurementThatTells(t *testing.T) {
	t.Parallel()
	large, tiny := &v1alpha1.RestoreRate{Bytes: 10 << 30, Seconds: 100}, &v1alpha1.RestoreRate{Bytes: 16 << 20, Seconds: 2}
	for _, c := range []struct {
		rate     *v1alpha1.RestoreRate
		database string
		want     int64
	}{{nil, "", 0}, {large, "", 20580}, {large, "ledger", 20480}, {large, "new", 0}, {tiny, "ledger", 0}, {tiny, "tiny", 2}} {
		got := RestoreSeconds(&v1alpha1.RestoreTestStatus{Rate: c.rate, Databases: []v1alpha1.ProvenDatabase{
			{Name: "ledger", Bytes: 2 << 40}, {Name: "hr", Bytes: 10 << 30}, {Name: "tiny", Bytes: 16 << 20},
		}}, c.database)
		if (got == nil) != (c.want == 0) || got != nil && *got != c.want {
			t.Errorf("%+v: %s", c, RestoreTime(got))
		}
	}
}
