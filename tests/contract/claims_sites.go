//go:build !windows

package contract

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const lacksDistributed = "distributed groups"

// contained are claims about groups that have logins and jobs of their own.
func contained() []Claim {
	return []Claim{
		{
			ID:     "contained-inside",
			Says:   "Who logs in with the database GROUP_master is inside: its name is master there, and its number 1",
			Source: "field guide 2, row 59; field guide, open point 25",
			From:   16,
			Try: func(b *Bench) Answer {
				a := b.contained(1)
				seen, r := b.Enter(0, a.inside(), "sa", saPassword,
					"SELECT CONCAT(DB_NAME(), N' ', DB_ID(), N' ', (SELECT physical_database_name FROM sys.databases "+
						"WHERE database_id = DB_ID()))")

				return either(seen == "master 1 "+a.inside(), "%v; %s", r, strings.ReplaceAll(seen, a.Name, "GROUP"))
			},
		},
		{
			ID:      "contained-login",
			Says:    "A login that is made inside is valid inside on the secondary, and unknown outside",
			Source:  "field guide 2, row 60",
			Servers: 2,
			From:    16,
			Try: func(b *Bench) Answer {
				a := b.contained(2)
				u := b.Unique("person")
				a.inner(0, "CREATE LOGIN "+u+" WITH PASSWORD = N'"+productPassword+"'")
				var r Reply
				b.Soon(10*time.Second, func() bool {
					_, r = b.Enter(1, a.inside(), u, productPassword, "SELECT 1")
					return r.OK()
				})
				outside := b.Get(1, "SELECT COUNT(*) FROM sys.server_principals WHERE name = N'"+u+"'")

				return either(r.OK() && outside == "0", "inside: %v; outside: %s", r, outside)
			},
		},
		{
			ID:     "contained-shuts-out",
			Says:   "A database that joins a contained group is closed to the logins of the instance",
			Source: "field guide 2, row 61",
			From:   16,
			Try: func(b *Bench) Answer {
				a := b.contained(1)
				u := b.Unique("person")
				d := b.NewDatabase(0)
				b.Do(0, "CREATE LOGIN "+u+" WITH PASSWORD = N'"+productPassword+"'",
					tsql.Open(d)+"\nCREATE USER "+u+";\nUSE master;")
				_, before := b.Enter(0, d, u, productPassword, "SELECT 1")
				b.Do(0, tsql.AddDatabase(a.Name, d))
				_, after := b.Enter(0, d, u, productPassword, "SELECT 1")

				return either(before.OK() && !after.OK() && !after.Silent(), "before: %v; after it: %v", before, after)
			},
		},
		{
			ID: "contained-again",
			Says: "A contained group cannot be made again over what DROP has left of it (47142), " +
				"unless with REUSE_SYSTEM_DATABASES",
			Source: "field guide 2, row 62",
			From:   16,
			Try: func(b *Bench) Answer {
				a := b.contained(1)
				b.Do(0, tsql.DropGroup(a.Name))
				plain := b.Try(0, a.create("CONTAINED"))
				reuse := b.Try(0, a.create("CONTAINED, REUSE_SYSTEM_DATABASES"))

				return either(plain.Has(47142) && reuse.OK(), "%v; with it: %v", plain, reuse)
			},
		},
		{
			ID:      "contained-job",
			Says:    "Who is no administrator cannot start a contained job on a secondary (47149)",
			Source:  "field guide 2, row 63",
			Servers: 2,
			From:    16,
			Env:     []string{"MSSQL_AGENT_ENABLED=true"},
			Try: func(b *Bench) Answer {
				a := b.contained(2)
				u := b.Unique("person")
				a.inner(0, "CREATE LOGIN "+u+" WITH PASSWORD = N'"+productPassword+"'")
				a.inner(0, "USE msdb; CREATE USER "+u+"; ALTER ROLE SQLAgentUserRole ADD MEMBER "+u)
				a.inner(0, "EXEC msdb.dbo.sp_add_job @job_name = N'j', @owner_login_name = N'"+u+"';"+
					" EXEC msdb.dbo.sp_add_jobstep @job_name = N'j', @step_name = N's', @command = N'SELECT 1';"+
					" EXEC msdb.dbo.sp_add_jobserver @job_name = N'j'")
				var r Reply
				b.Until("the secondary knows the job", func() bool {
					_, r = b.Enter(1, a.inside(), u, productPassword, "EXEC msdb.dbo.sp_start_job @job_name = N'j'")
					return !r.Has(18456) && !r.Has(14262)
				})

				return refused(r, 47149)
			},
		},
		{
			ID:     "contained-neighbor",
			Says:   "May an ordinary group be made on a server that has a contained one?",
			Source: "field guide 2, open point 39",
			From:   16,
			Readings: []Choice{
				{Reading: "yes", Setting: "ContainedAlone=false"},
				{Reading: "no", Setting: "ContainedAlone=true"},
			},
			Try: func(b *Bench) Answer {
				b.contained(1)

				r := b.Try(0, tsql.CreateGroup(tsql.Group{
					Name:                  b.Unique("ag"),
					IsClusterTypeExternal: true,
					First:                 b.Replica(0, ag.ModeSynchronous),
				}, time.Time{}))
				if r.OK() {
					return reads("yes", "")
				}

				return reads("no", "%v", r)
			},
		},
	}
}

// contained makes a contained group whose primary is server 0.
func (b *Bench) contained(replicas int) *AG {
	a := &AG{b: b, Name: b.Unique("ag"), n: replicas}
	if r := b.Try(0, a.create("CONTAINED")); !r.OK() {
		b.Stop("make a contained group: %v", r)
	}

	for i := 1; i < replicas; i++ {
		b.Do(0, tsql.AddReplica(tsql.Guard{Group: a.Name}, true, b.Replica(i, ag.ModeSynchronous)))
		a.Join(i, true)
		a.owned(i)
	}

	a.Databases = []string{a.inside()}
	a.InStep()

	return a
}

// create is the product's statement with more options.
func (a *AG) create(options string) string {
	group := tsql.Group{Name: a.Name, IsClusterTypeExternal: true, First: a.b.Replica(0, ag.ModeSynchronous)}

	return strings.Replace(
		withoutGuard(tsql.CreateGroup(group, time.Time{}), "CREATE AVAILABILITY"), "WITH (", "WITH ("+options+", ", 1,
	)
}

// inside is the database with which logins get into a contained group.
func (a *AG) inside() string { return a.Name + "_master" }

// inner runs a batch there as sa.
func (a *AG) inner(i int, batch string) {
	if _, r := a.b.Enter(i, a.inside(), "sa", saPassword, batch); !r.OK() {
		a.b.Stop("inside the group: %v in %q", r, firstLine(batch))
	}
}

// distributed are claims about a group whose replicas are two groups.
func distributed() []Claim {
	return []Claim{
		{
			ID: "distributed-address",
			Says: "Does a distributed group work over groups that have no listener, " +
				"by the address of each primary's endpoint?",
			Source:      "field guide 2, open point 48",
			Servers:     2,
			Unsimulated: lacksDistributed,
			Readings:    []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				if b.span(1).linked() {
					return reads("yes", "")
				}

				return reads("no", "the copy is never SYNCHRONIZED")
			},
		},
		{
			ID:          "distributed-failover",
			Says:        "FAILOVER of a distributed group is refused: FORCE_FAILOVER_ALLOW_DATA_LOSS is its only verb",
			Source:      "field guide 2, row 65 and open point 35",
			Servers:     2,
			Unsimulated: lacksDistributed,
			Try: func(b *Bench) Answer {
				s := b.spanning(1)
				r := b.Alone(s.far, key, failover(s.name))

				return either(!r.OK() && !r.Silent(), "%v", r)
			},
		},
		{
			ID: "distributed-swap",
			Says: "SET (ROLE = SECONDARY), then FORCE on the other side: the sides change places, " +
				"neither takes writes between, and no data is lost",
			Source:      "field guide 2, row 64",
			Servers:     2,
			Unsimulated: lacksDistributed,
			Try: func(b *Bench) Answer {
				s := b.spanning(1)
				b.Do(0, "ALTER AVAILABILITY GROUP "+s.name+" SET (ROLE = SECONDARY)")
				written := int64(0)

				shut := b.Soon(10*time.Second, func() bool {
					if !s.a.Insert(0).OK() {
						return true
					}

					written++ // the role changes after the answer

					return false
				}) && !s.a.Insert(s.far).OK()
				if r := b.Alone(s.far, key, s.force()); !r.OK() {
					return either(false, "FORCE: %v", r)
				}

				s.a.Writes(s.far)
				lost := written + 1 - b.Number(s.far, "SELECT COUNT(*) FROM "+s.a.Databases[0]+".dbo.t")

				return either(shut && lost == 0 && !s.a.Insert(0).OK(), "closed between: %t; rows lost: %d", shut, lost)
			},
		},
		{
			ID:          "distributed-key",
			Says:        "Does FORCE of a distributed group over groups of type EXTERNAL need the session key?",
			Source:      "field guide 2, open point 47",
			Servers:     2,
			Unsimulated: lacksDistributed,
			Readings:    []Choice{{Reading: "no", Setting: ""}, {Reading: "yes", Setting: ""}},
			Try: func(b *Bench) Answer {
				s := b.spanning(1)
				b.Do(0, "ALTER AVAILABILITY GROUP "+s.name+" SET (ROLE = SECONDARY)")

				switch r := b.Alone(s.far, s.force()); {
				case r.OK():
					return reads("no", "")
				case r.Has(47104):
					return reads("yes", "%v", r)
				default:
					return reads("", "%v", r)
				}
			},
		},
		{
			ID:          "distributed-lag",
			Says:        "Only the global primary shows how far the other side is behind",
			Source:      "field guide 2, row 66",
			Servers:     2,
			Unsimulated: lacksDistributed,
			Try: func(b *Bench) Answer {
				s := b.spanning(1)
				near := b.Get(0, s.behind("1 = 1"))
				far := b.Get(s.far, s.behind("1 = 1"))

				return either(near == "1" && far == "0", "rows there: %s; on the other side: %s", near, far)
			},
		},
		{
			ID: "distributed-local-failover",
			Says: "After a failover inside the first group the link comes back, once LISTENER_URL leads to " +
				"the new primary",
			Source:      "field guide 2, row 67",
			Servers:     3,
			Unsimulated: lacksDistributed,
			Try: func(b *Bench) Answer {
				s := b.spanning(2)
				if r := s.a.Offline(0); !r.OK() {
					b.Stop("OFFLINE: %v", r)
				}

				if r := s.a.Failover(1, false); !r.OK() {
					b.Stop("FAILOVER: %v", r)
				}

				s.a.Becomes(1, "PRIMARY")
				s.a.Seat(0)

				s.near = 1
				for _, i := range []int{s.near, s.far} {
					b.Do(i, fmt.Sprintf(
						"ALTER AVAILABILITY GROUP %s MODIFY AVAILABILITY GROUP ON N'%s' WITH (LISTENER_URL = N'%s')",
						s.name, s.a.Name, b.Servers[s.near].URL(),
					))
				}

				s.a.Writes(s.near)

				return either(s.linked(), "SYNCHRONIZED again")
			},
		},
	}
}

// span is a distributed group. Its first group has a database and begins on server 0, its second one is
// the server behind that group's replicas.
type span struct {
	a               *AG
	name, other     string
	near, far, size int
}

// span makes one over a first group of so many replicas. It is not linked yet.
func (b *Bench) span(replicas int) *span {
	// Its name comes first in the order of names: it has to be dropped before its members.
	s := &span{name: b.Unique("across"), other: b.Unique("ag"), far: replicas, size: replicas + 1}
	s.a = b.Make(Group{Replicas: replicas, Databases: 1})
	b.Do(s.far, tsql.CreateGroup(tsql.Group{
		Name:                  s.other,
		IsClusterTypeExternal: true,
		First:                 b.Replica(s.far, ag.ModeSynchronous),
	}, time.Time{}))
	member := func(group string, i int) string {
		return fmt.Sprintf("N'%s' WITH (LISTENER_URL = N'%s', AVAILABILITY_MODE = SYNCHRONOUS_COMMIT, "+
			"FAILOVER_MODE = MANUAL, SEEDING_MODE = AUTOMATIC)", group, b.Servers[i].URL())
	}

	members := " AVAILABILITY GROUP ON " + member(s.a.Name, 0) + ", " + member(s.other, s.far)
	if r := b.Try(0, "CREATE AVAILABILITY GROUP "+s.name+" WITH (DISTRIBUTED)"+members); !r.OK() {
		b.Stop("make a distributed group: %v", r)
	}

	if r := b.Try(s.far, "ALTER AVAILABILITY GROUP "+s.name+" JOIN"+members,
		tsql.GrantCreateAnyDatabase(s.other)); !r.OK() {
		b.Stop("join it: %v", r)
	}

	return s
}

// spanning is span with the second group in step.
func (b *Bench) spanning(replicas int) *span {
	s := b.span(replicas)
	if !s.linked() {
		b.Stop("the two groups are not linked")
	}

	return s
}

// behind counts the databases of the second group as the link's views show them.
func (s *span) behind(where string) string {
	return "SELECT COUNT(*) FROM sys.dm_hadr_database_replica_states s JOIN sys.availability_replicas r ON " +
		"r.replica_id = s.replica_id" +
		" WHERE r.replica_server_name = N'" + s.other + "' AND " + where
}

// linked waits until the second group's copy is SYNCHRONIZED. An idle database needs log for that.
func (s *span) linked() bool {
	b := s.a.b

	return b.Soon(patience, func() bool {
		b.Alone(s.near, tsql.Checkpoint(s.a.Databases[0]))
		return b.Peek(s.near, s.behind("s.synchronization_state = 2")) == "1"
	})
}

func (s *span) force() string {
	return "ALTER AVAILABILITY GROUP " + s.name + " FORCE_FAILOVER_ALLOW_DATA_LOSS"
}
