package repair

import (
	"strings"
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

func TestACopyThatNeedsAPersonIsReportedBesideOneThatDoesNot(t *testing.T) {
	t.Parallel()

	for _, names := range [][]string{{"app", "crm"}, {"crm", "app"}} {
		g := group(func(r *Replica) {
			template := r.Local.Databases[0]
			template.Suspended = true
			template.SuspendReason = ag.SuspendedByUser

			r.Local.Databases = nil
			for _, name := range names {
				template.Name = name
				r.Local.Databases = append(r.Local.Databases, template)
			}
		})
		g.Primary.Local.Databases = []ag.Database{
			{Name: "app", State: ag.DatabaseOnline},
			{Name: "crm", State: ag.DatabaseRecovering},
		}
		g.Memory = ill(ag.SymptomSuspended, 0, 0)

		plan := Next(g)
		if len(plan.Actions) > 0 || len(plan.Blocks) != 1 {
			t.Fatalf("%v: actions %v and blocks %v, want only one block", names, plan.Actions, plan.Blocks)
		}

		want := []ag.ManualResume{{
			BlockedReplica: "mssql-1",
			Resume:         ag.ResumeDatabase{Replica: "mssql-1", Database: "app"},
		}}
		if diff := cmp.Diff(want, plan.ManualResumes); diff != "" {
			t.Errorf("%v (-want +got):\n%s", names, diff)
		}

		message := plan.Blocks[0].Message
		if !strings.HasPrefix(message, "database app ") || !strings.HasSuffix(message, " crm") {
			t.Errorf("%v: the block must describe app and name crm: %s", names, message)
		}
	}
}

func TestACopyThatAForcedPrimaryHasNeverSeenWaitsForAPerson(t *testing.T) {
	t.Parallel()

	g := group(func(r *Replica) {
		r.MayHoldLostCommits = true
		r.Local.Databases[0].Sync = ag.SyncNotSynchronizing
		r.SeenByPrimary.Databases[0] = ag.Database{Name: "app"}
	})
	g.Memory = ill(ag.SymptomSuspended, 0, 0)

	if plan := Next(g); len(plan.Actions) > 0 || len(plan.ManualResumes) != 1 {
		t.Errorf("actions %v and commands %v, want only one command", plan.Actions, plan.ManualResumes)
	}
}
