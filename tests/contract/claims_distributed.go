//go:build !windows

package contract

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const lacksDistributed = "distributed groups"

// distributedGroupClaims returns the claims about a group whose replicas are two groups.
func distributedGroupClaims() []Claim {
	return []Claim{
		{
			ID: "distributed-address",
			Says: "Does a distributed group work over groups that have no listener, " +
				"by the address of each primary's endpoint?",
			Source:      noSource,
			Servers:     2,
			Unsimulated: lacksDistributed,
			Readings:    []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				if b.newDistributedGroup(1).becomesSynchronized() {
					return answerWith("yes", "")
				}

				return answerWith("no", "the copy is never SYNCHRONIZED")
			},
		},
		{
			ID:          "distributed-failover",
			Says:        "FAILOVER of a distributed group is refused: FORCE_FAILOVER_ALLOW_DATA_LOSS is its only verb",
			Source:      docsPage + "*Configure a distributed availability group*",
			Servers:     2,
			Unsimulated: lacksDistributed,
			Try: func(b *Bench) Answer {
				dag := b.newSynchronizedDistributedGroup(1)
				r := b.TryInSession(dag.forwarder, setClusterKeySQL, bareFailoverSQL(dag.name))

				return holdsIf(r.Refused(), "%v", r)
			},
		},
		{
			ID: "distributed-swap",
			Says: "SET (ROLE = SECONDARY), then FORCE on the other side: the sides change places, " +
				"neither takes writes between, and no data is lost",
			Source:      docsPage + "*Configure a distributed availability group*",
			Servers:     2,
			Unsimulated: lacksDistributed,
			Try: func(b *Bench) Answer {
				dag := b.newSynchronizedDistributedGroup(1)
				b.Do(0, "ALTER AVAILABILITY GROUP "+dag.name+" SET (ROLE = SECONDARY)")
				written := int64(0)

				bothRefuseWrites := b.Eventually(10*time.Second, func() bool {
					if !dag.first.Insert(0).OK() {
						return true
					}

					written++ // The role changes only after the statement has returned.

					return false
				}) && !dag.first.Insert(dag.forwarder).OK()
				if r := b.TryInSession(dag.forwarder, setClusterKeySQL, dag.forceFailoverSQL()); !r.OK() {
					return holdsIf(false, "FORCE: %v", r)
				}

				dag.first.WaitForInsert(dag.forwarder)
				lost := written + 1 - b.GetInt(dag.forwarder, "SELECT COUNT(*) FROM "+dag.first.Databases[0]+".dbo.t")

				return holdsIf(bothRefuseWrites && lost == 0 && !dag.first.Insert(0).OK(),
					"closed between: %t; rows lost: %d", bothRefuseWrites, lost)
			},
		},
		{
			ID:          "distributed-key",
			Says:        "Does FORCE of a distributed group over groups of type EXTERNAL need the session key?",
			Source:      noSource,
			Servers:     2,
			Unsimulated: lacksDistributed,
			Readings:    []Choice{{Reading: "no", Setting: ""}, {Reading: "yes", Setting: ""}},
			Try: func(b *Bench) Answer {
				dag := b.newSynchronizedDistributedGroup(1)
				b.Do(0, "ALTER AVAILABILITY GROUP "+dag.name+" SET (ROLE = SECONDARY)")

				switch r := b.TryInSession(dag.forwarder, dag.forceFailoverSQL()); {
				case r.OK():
					return answerWith("no", "")
				case r.HasError(msgExternalKeyMissing):
					return answerWith("yes", "%v", r)
				default:
					return answerWith("", "%v", r)
				}
			},
		},
		{
			ID:          "distributed-lag",
			Says:        "Only the global primary shows how far the other side is behind",
			Source:      "https://github.com/aachaemenes/pgvigil, in its documentation",
			Servers:     2,
			Unsimulated: lacksDistributed,
			Try: func(b *Bench) Answer {
				dag := b.newSynchronizedDistributedGroup(1)
				near := b.Get(0, dag.countForwarderCopiesSQL("1 = 1"))
				far := b.Get(dag.forwarder, dag.countForwarderCopiesSQL("1 = 1"))

				return holdsIf(near == "1" && far == "0", "rows there: %s; on the other side: %s", near, far)
			},
		},
		{
			ID: "distributed-local-failover",
			Says: "After a failover inside the first group the link comes back, once LISTENER_URL leads to " +
				"the new primary",
			Source:      docsPage + "*Configure a distributed availability group*",
			Servers:     3,
			Unsimulated: lacksDistributed,
			Try: func(b *Bench) Answer {
				dag := b.newSynchronizedDistributedGroup(2)
				b.MustAccept("OFFLINE", dag.first.Offline(0))

				b.MustAccept("FAILOVER", dag.first.Failover(1))

				dag.first.WaitForRole(1, "PRIMARY")
				dag.first.SetSecondary(0)

				dag.primary = 1
				for _, i := range []int{dag.primary, dag.forwarder} {
					b.Do(i, fmt.Sprintf(
						"ALTER AVAILABILITY GROUP %s MODIFY AVAILABILITY GROUP ON N'%s' WITH (LISTENER_URL = N'%s')",
						dag.name, dag.first.Name, b.Servers[dag.primary].URL(),
					))
				}

				dag.first.WaitForInsert(dag.primary)

				return holdsIf(dag.becomesSynchronized(), "SYNCHRONIZED again")
			},
		},
	}
}

// distributedGroup is a distributed availability group over two groups. The first has a database, and its replicas
// start at server 0. The second has one replica, on the next server.
type distributedGroup struct {
	first            *AG
	name, secondName string
	// primary and forwarder are the indexes of the primaries of the first and the second group.
	primary, forwarder int
}

// newDistributedGroup creates a distributed group whose first group has this many replicas. It does not wait for
// synchronization.
func (b *Bench) newDistributedGroup(replicas int) *distributedGroup {
	// A distributed group must be dropped before its members. resetServers drops groups in alphabetical order, and
	// "across" sorts before "ag".
	dag := &distributedGroup{name: b.UniqueName("across"), secondName: b.UniqueName("ag"), forwarder: replicas}
	dag.first = b.NewGroup(Group{Replicas: replicas, Databases: 1})
	b.Do(dag.forwarder, tsql.CreateGroup(tsql.Group{
		Name:                  dag.secondName,
		IsClusterTypeExternal: true,
		First:                 b.Replica(dag.forwarder, ag.ModeSynchronous),
	}, time.Time{}))
	member := func(group string, i int) string {
		return fmt.Sprintf("N'%s' WITH (LISTENER_URL = N'%s', AVAILABILITY_MODE = SYNCHRONOUS_COMMIT, "+
			"FAILOVER_MODE = MANUAL, SEEDING_MODE = AUTOMATIC)", group, b.Servers[i].URL())
	}

	members := " AVAILABILITY GROUP ON " + member(dag.first.Name, 0) + ", " + member(dag.secondName, dag.forwarder)
	b.MustAccept("make a distributed group",
		b.Try(0, "CREATE AVAILABILITY GROUP "+dag.name+" WITH (DISTRIBUTED)"+members))

	if r := b.Try(dag.forwarder, "ALTER AVAILABILITY GROUP "+dag.name+" JOIN"+members,
		tsql.GrantCreateAnyDatabase(dag.secondName)); !r.OK() {
		b.Abort("join it: %v", r)
	}

	return dag
}

// newSynchronizedDistributedGroup is like newDistributedGroup, and waits until the second group is synchronized.
func (b *Bench) newSynchronizedDistributedGroup(replicas int) *distributedGroup {
	dag := b.newDistributedGroup(replicas)
	if !dag.becomesSynchronized() {
		b.Abort("the two groups are not linked")
	}

	return dag
}

// countForwarderCopiesSQL returns a query that counts the second group's rows in sys.dm_hadr_database_replica_states
// that meet a condition.
func (dag *distributedGroup) countForwarderCopiesSQL(where string) string {
	return "SELECT COUNT(*) FROM sys.dm_hadr_database_replica_states s JOIN sys.availability_replicas r ON " +
		"r.replica_id = s.replica_id" +
		" WHERE r.replica_server_name = N'" + dag.secondName + "' AND " + where
}

// becomesSynchronized reports whether the second group's copy becomes SYNCHRONIZED in time. It runs CHECKPOINT
// meanwhile, because an idle database may need new log for that.
func (dag *distributedGroup) becomesSynchronized() bool {
	b := dag.first.b

	return b.Eventually(stepTimeout, func() bool {
		b.TryInSession(dag.primary, tsql.Checkpoint(dag.first.Databases[0]))
		return b.TryGet(dag.primary, dag.countForwarderCopiesSQL("s.synchronization_state = 2")) == "1"
	})
}

func (dag *distributedGroup) forceFailoverSQL() string {
	return "ALTER AVAILABILITY GROUP " + dag.name + " FORCE_FAILOVER_ALLOW_DATA_LOSS"
}
