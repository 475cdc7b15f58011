package agops

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestPlan_AGroupIsCreatedOrAdoptedOnlyIfItCanBeContainedAsTheSpecSays(t *testing.T) {
	t.Parallel()

	own := []ag.Database{{Name: "app"}, {Name: "shop_master"}, {Name: "shop_msdb"}}
	for name, c := range map[string]struct {
		contained bool
		local     ag.Local
		want      string
	}{
		"on 2019": {
			contained: true,
			local:     ag.Local{Role: ag.RoleNone, Version: "15.0.4430.1"},
			want:      "needs SQL Server 2022",
		},
		"an ordinary group on 2019": {
			contained: false,
			local:     ag.Local{Role: ag.RoleNone, Version: "15.0.4430.1"},
			want:      "",
		},
		"on 2022": {
			contained: true,
			local:     ag.Local{Role: ag.RoleNone, Version: "16.0.4195.2"},
			want:      "",
		},
		"the field was forgotten": {
			contained: false,
			local:     ag.Local{Role: ag.RoleResolving, Databases: own},
			want:      "again with spec.contained",
		},
		"the field was added": {
			contained: true,
			local:     ag.Local{Role: ag.RoleResolving, Databases: own[:2]},
			want:      "again without spec.contained",
		},
		"the same again": {
			contained: true,
			local:     ag.Local{Role: ag.RoleResolving, Databases: own},
			want:      "",
		},
	} {
		c.local.Reach = ag.ReachOK
		c.local.ServerName = "shop-0"
		c.local.HADR = true
		snap := ag.Snapshot{Replicas: []ag.Replica{{Name: "shop-0", Local: c.local}}}

		plan := (&Setup{}).Plan(
			ag.Policy{GroupName: "shop", Contained: c.contained}, ag.Memory{}, snap, ag.Authority{}, nil, time.Time{},
		)
		blocks := plan.Report.Blocks
		switch {
		case c.want == "":
			if len(blocks) > 0 {
				t.Errorf("%s: got blocks %+v, want none", name, blocks)
			}
		case plan.Step != nil:
			t.Errorf("%s: step %q is planned, want none", name, plan.Step)
		case len(blocks) != 1:
			t.Errorf("%s: got blocks %+v, want one", name, blocks)
		case !strings.Contains(blocks[0].Message, c.want):
			t.Errorf("%s: the block says %q, want %q in it", name, blocks[0].Message, c.want)
		}
	}
}

func TestPlan_TheCopyOfTheGroupsMasterJoinsFirst(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		contained, joined bool
		want              string
	}{
		{contained: true, joined: false, want: "shop_master"},
		{contained: true, joined: true, want: "app"},
		{contained: false, joined: false, want: "app shop_master"},
	} {
		secondary := ag.Replica{
			Name: "shop-1",
			SeenByPrimary: &ag.Remote{
				Connected: true,
				Databases: []ag.Database{{Name: "shop_master", Joined: c.joined}},
			},
		}
		secondary.Local = ag.Local{
			Role: ag.RoleSecondary,
			UserDatabases: []ag.UserDatabase{
				{Name: "app", State: ag.DatabaseRestoring},
				{Name: "shop_master", State: ag.DatabaseRestoring, InGroup: c.joined},
			},
		}
		snap := ag.Snapshot{
			Replicas: []ag.Replica{
				{Name: "shop-0", Local: ag.Local{Databases: []ag.Database{{Name: "app"}, {Name: "shop_master"}}}},
				secondary,
			},
		}
		d := &draftPlan{}
		planDatabases(
			d,
			ag.Policy{GroupName: "shop", Contained: c.contained},
			ag.Memory{},
			snap,
			&snap.Replicas[0],
			nil,
			time.Time{},
		)

		var got []string
		for _, s := range d.steps {
			got = append(got, s.database)
		}

		if strings.Join(got, " ") != c.want {
			t.Errorf("%+v: %v", c, d.steps)
		}
	}
}
