package repair

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestASuspendedCopyNamesWhereAPersonResumesIt(t *testing.T) {
	t.Parallel()

	resumeOn := func(replica string) []ag.ManualResume {
		return []ag.ManualResume{{
			BlockedReplica: "mssql-1",
			Resume:         ag.ResumeDatabase{Replica: replica, Database: "app"},
		}}
	}

	for name, tt := range map[string]struct {
		onPrimary ag.Database
		want      []ag.ManualResume
	}{
		"the primary sends": {
			onPrimary: ag.Database{Name: "app", State: ag.DatabaseOnline},
			want:      resumeOn("mssql-1"),
		},
		"the primary's copy is suspended too": {
			onPrimary: ag.Database{Name: "app", State: ag.DatabaseOnline, Suspended: true},
			want:      resumeOn("mssql-0"),
		},
		"the primary's copy is not open": {onPrimary: ag.Database{Name: "app", State: ag.DatabaseSuspect}},
	} {
		g := group(func(r *Replica) {
			r.Local.Databases[0].Suspended = true
			r.Local.Databases[0].SuspendReason = ag.SuspendedByUser
		})
		g.Primary.Local.Databases[0] = tt.onPrimary
		g.Memory = ill(ag.SymptomSuspended, 0, 0)

		if diff := cmp.Diff(tt.want, Next(g).ManualResumes); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
