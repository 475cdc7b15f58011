//go:build !windows

package contract

import (
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// viewClaims returns the claims about what system views show.
func viewClaims() []Claim {
	return []Claim{
		{
			ID:     "cluster-type",
			Says:   "cluster_type is 2 and cluster_type_desc reads external, in lower case",
			Source: kuberic + "docs/convergence.md",
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 1})
				where := " FROM sys.availability_groups WHERE name = " + tsql.Literal(group.Name)
				n := b.Get(0, "SELECT cluster_type"+where)
				text := b.Get(0, "SELECT cluster_type_desc"+where)

				return holdsIf(n == "2" && text == "external", "%s, %s", n, text)
			},
		},
		{
			ID: "replica-numbers",
			Says: "The numbers behind the words: failover mode EXTERNAL 2, seeding AUTOMATIC 0, " +
				"mode SYNCHRONOUS_COMMIT 1, readers ALL 2",
			Source: "FG 3.3; FG 11 no. 11",
			Try: func(b *Bench) Answer {
				b.NewGroup(Group{Replicas: 1})
				got := b.Get(0,
					"SELECT CONCAT(failover_mode, N' ', seeding_mode, N' ', availability_mode, N' ', "+
						"secondary_role_allow_connections) FROM sys.availability_replicas")

				return holdsIf(got == "2 0 1 2", "%s", got)
			},
		},
		{
			ID:     "words",
			Says:   "Other descriptions than that of the cluster type are in capitals, such as ALL and STARTED",
			Source: noSource,
			Try: func(b *Bench) Answer {
				b.NewGroup(Group{Replicas: 1})
				readers := b.Get(0, "SELECT secondary_role_allow_connections_desc FROM sys.availability_replicas")
				endpoint := b.Get(0, "SELECT state_desc FROM sys.database_mirroring_endpoints")

				return holdsIf(readers == "ALL" && endpoint == "STARTED", "%s, %s", readers, endpoint)
			},
		},
		{
			ID:      "rows-on-secondary",
			Says:    "Does a secondary show the roles of other replicas?",
			Source:  "FG 11 no. 10",
			Servers: 3,
			Readings: []Choice{
				{Reading: "no", Setting: "AllReplicaRowsOnSecondary=false"},
				{Reading: "yes", Setting: "AllReplicaRowsOnSecondary=true"},
			},
			Try: func(b *Bench) Answer {
				if v := b.NewGroup(Group{Databases: 1}).ReplicaState(1, 0, "role_desc"); v != "NULL" && v != noRow {
					return answerWith("yes", "%s", v)
				}

				return answerWith("no", "")
			},
		},
		{
			ID:      "own-connection",
			Says:    "What is connected_state in a replica's own row?",
			Source:  noSource,
			Servers: 2,
			Readings: []Choice{
				{Reading: "1", Setting: "OwnConnectionUnknown=false"},
				{Reading: "NULL", Setting: "OwnConnectionUnknown=true"},
			},
			Try: func(b *Bench) Answer {
				return answerWith(b.NewGroup(Group{Replicas: 2}).LocalState(0, "connected_state"), "")
			},
		},
		{
			ID:      "unknown-primary",
			Says:    "A secondary whose primary has died names none: primary_replica is NULL or empty",
			Source:  noSource,
			Servers: 3,
			Try: func(b *Bench) Answer {
				b.NewGroup(Group{Databases: 1})
				b.Kill(0)
				got := ""
				gone := b.Eventually(12*time.Second, func() bool {
					got = b.Get(1, "SELECT primary_replica FROM sys.dm_hadr_availability_group_states")
					return got == "NULL" || got == ""
				})

				return holdsIf(gone, "%s", got)
			},
		},
		{
			ID:      "resolving-databases",
			Says:    "How do databases of a replica read that has no role after a restart?",
			Source:  "FG 11 no. 20",
			Servers: 3,
			Readings: []Choice{
				{Reading: "RECOVERY_PENDING", Setting: "ResolvingDatabasesRestoring=false"},
				{Reading: "RESTORING", Setting: "ResolvingDatabasesRestoring=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Restart(0)
				group.WaitForRole(0, "RESOLVING")

				return answerWith(b.databaseState(0, group.Databases[0]), "")
			},
		},
		{
			ID:      "fresh-primary",
			Says:    "Do databases of a new primary read RECOVERY_PENDING for a moment?",
			Source:  "https://github.com/microsoft/mssql-server-ha/blob/HEAD/go/src/mssqlcommon/lib.go",
			Servers: 3,
			Env:     []string{"MSSQLSIM_TIMINGS=Recovery=2s"},
			Readings: []Choice{
				{Reading: "no", Setting: "FreshPrimaryPending=false"},
				{Reading: "yes", Setting: "FreshPrimaryPending=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.newGroupAfterFailover()
				pending := false
				b.WaitUntil("the database is ONLINE", func() bool {
					s := b.databaseState(1, group.Databases[0])
					pending = pending || s == "RECOVERY_PENDING"

					return s == "ONLINE"
				})

				if pending {
					return answerWith("yes", "")
				}

				return answerWith("no", "")
			},
		},
		{
			ID:      "removed-copy",
			Says:    "How does a copy read on a secondary after REMOVE DATABASE?",
			Source:  "https://github.com/radix29/gossms",
			Servers: 2,
			Readings: []Choice{
				{Reading: "ONLINE", Setting: "RemovedRestoring=false"},
				{Reading: "RESTORING", Setting: "RemovedRestoring=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1})
				b.Do(0, tsql.RemoveDatabase(group.Name, group.Databases[0]))
				b.WaitUntil("the copy has left", func() bool {
					return b.TryGet(1, "SELECT COUNT(*) FROM sys.databases WHERE replica_id IS NOT NULL") == "0"
				})

				return answerWith(b.databaseState(1, group.Databases[0]), "%v", b.TryInSession(1, group.insertSQL()))
			},
		},
		{
			ID:        "remove-damaged",
			Says:      "Does REMOVE DATABASE take a database out of its group that is damaged on the primary?",
			Source:    "Microsoft's KB 2857849",
			Dedicated: true,
			Readings: []Choice{
				{Reading: "yes", Setting: "DamagedStaysInGroup=false"},
				{Reading: "no", Setting: "DamagedStaysInGroup=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1, ClusterTypeNone: true})
				b.damageDatabase(group.Databases[0])
				group.WaitForRole(0, "PRIMARY")

				r := b.Try(0, tsql.RemoveDatabase(group.Name, group.Databases[0]))
				if !r.OK() {
					return answerWith("no", "%v", r)
				}

				return answerWith("yes", "DROP DATABASE: %v", b.Try(0, "DROP DATABASE "+group.Databases[0]))
			},
		},
		{
			ID:     "names-collate",
			Says:   "Names of databases are compared as the server's collation says: case does not count by default",
			Source: "FG 13",
			Try: func(b *Bench) Answer {
				db := b.NewDatabase(0)
				found := b.Get(0, tsql.SpelledName(strings.ToUpper(db)))

				return holdsIf(found == db, "%s",
					map[bool]string{true: "found in other letters", false: found}[found == db])
			},
		},
		{
			ID:      "suspended-lag",
			Says:    "What is secondary_lag_seconds of a suspended copy?",
			Source:  "https://github.com/erikdarlingdata/PerformanceMonitor/pull/1707",
			Servers: 2,
			Readings: []Choice{
				{Reading: "0", Setting: ""},
				{Reading: "NULL", Setting: ""},
				{Reading: "it grows", Setting: ""},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1})
				b.Do(1, tsql.SuspendDatabase(group.Databases[0]))
				b.WaitUntil("the primary sees it", func() bool { return group.IsSuspended(0, 1) })
				group.WaitForInsert(0)

				if b.Eventually(3*time.Second, func() bool {
					v := group.CopyState(0, 1, "secondary_lag_seconds")
					return v != "0" && v != "NULL"
				}) {
					return answerWith("it grows", "")
				}

				return answerWith(group.CopyState(0, 1, "secondary_lag_seconds"), "")
			},
		},
		{
			ID:      "disconnected-queue",
			Says:    "The queues of a copy that is not connected are NULL",
			Source:  "https://github.com/DocteurAtomic/sqlserver-hadr",
			Servers: 3,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Kill(1)
				b.WaitUntil("the primary sees it", func() bool { return group.IsDisconnected(0, 1) })
				send := group.CopyState(0, 1, "log_send_queue_size")
				redo := group.CopyState(0, 1, "redo_queue_size")

				return holdsIf(send == "NULL" && redo == "NULL", "%s, %s", send, redo)
			},
		},
		{
			ID:      "primary-hardened",
			Says:    "Does last_hardened_lsn of a primary run ahead of a suspended copy?",
			Source:  hadrLab + "demos/module_04/03-suspend.sh",
			Servers: 3,
			Readings: []Choice{
				{Reading: "yes", Setting: "HardenedIsLeast=false"},
				{Reading: "no, it is that of the slowest", Setting: "HardenedIsLeast=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Do(1, tsql.SuspendDatabase(group.Databases[0]))
				b.WaitUntil("the primary sees it", func() bool { return group.IsSuspended(0, 1) })
				behind := group.CopyState(1, 1, "last_hardened_lsn")
				group.WaitForInsert(0)

				if b.Eventually(3*time.Second, func() bool {
					return group.CopyState(0, 0, "last_hardened_lsn") != behind
				}) {
					return answerWith("yes", "")
				}

				return answerWith("no, it is that of the slowest", "")
			},
		},
		{
			ID:      "seeding-rows",
			Says:    "Does a promotion leave rows without an end in sys.dm_hadr_automatic_seeding?",
			Source:  hadrLab + "setup/ag-failover.sh",
			Servers: 3,
			Readings: []Choice{
				{Reading: "yes", Setting: "SeedingChecksEnd=false"},
				{Reading: "no", Setting: "SeedingChecksEnd=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.newGroupAfterFailover()
				group.WaitForInsert(1)

				open := "SELECT MIN(current_state) FROM sys.dm_hadr_automatic_seeding WHERE completion_time IS NULL"
				if b.Eventually(10*time.Second, func() bool { return b.Get(1, open) == "NULL" }) {
					return answerWith("no", "")
				}

				return answerWith("yes", "%s", b.Get(1, open))
			},
		},
		{
			ID:      "none-copies",
			Says:    "With CLUSTER_TYPE = NONE, does sys.dm_hadr_database_replica_cluster_states show copies?",
			Source:  "Microsoft's notes on CU10 of SQL Server 2022, known issues",
			Servers: 2,
			Readings: []Choice{
				{Reading: "yes", Setting: "HidesCopies=false"},
				{Reading: "no", Setting: "HidesCopies=true"},
			},
			Try: func(b *Bench) Answer {
				b.NewGroup(Group{Replicas: 2, Databases: 1, ClusterTypeNone: true})

				if b.Get(0, "SELECT COUNT(*) FROM sys.dm_hadr_database_replica_cluster_states") == "0" {
					return answerWith("no", "")
				}

				return answerWith("yes", "")
			},
		},
		{
			ID:      "force-holds",
			Says:    "After FORCE, which server calls the other copies suspended?",
			Source:  evariops + "docs/architecture/availability.md",
			Servers: 3,
			Readings: []Choice{
				{Reading: "their own", Setting: "HeldAfterForce=false"},
				{Reading: "only the new primary", Setting: "HeldAfterForce=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Kill(0)

				b.MustAccept("FORCE", group.ForceFailover(1))

				group.WaitForRole(1, "PRIMARY")
				own := func() bool { return group.IsSuspended(2, 2) }
				b.WaitUntil("the copy is held back", func() bool {
					if !group.IsConnected(1, 2) {
						group.SetSecondary(2)
						return false
					}

					return own() || group.IsSuspended(1, 2)
				})

				if b.Eventually(3*time.Second, own) {
					return answerWith("their own", "")
				}

				return answerWith("only the new primary", "")
			},
		},
		{
			ID:      "force-remembered",
			Says:    "Is a copy that has missed a FORCE suspended, if the primary's last promotion was a FAILOVER?",
			Source:  "FG 4.9",
			Servers: 3,
			Readings: []Choice{
				{Reading: "yes", Setting: "OnlyForceSuspends=false"},
				{Reading: "no, it follows", Setting: "OnlyForceSuspends=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Do(2, tsql.StopEndpoint("mirroring"))
				group.switchOver(0, 1, withForce)
				b.WaitUntil("the old primary follows", func() bool {
					group.SetSecondary(0)
					return group.IsConnected(1, 0)
				})
				group.switchOver(1, 1, withoutForce)
				b.Do(2, tsql.StartEndpoint("mirroring"))
				suspended := func() bool {
					return group.IsSuspended(2, 2) || group.IsSuspended(1, 2)
				}
				b.WaitUntil("the copy is suspended or follows", func() bool {
					if !group.IsConnected(1, 2) {
						group.SetSecondary(2)
						return false
					}

					state := group.CopyState(1, 2, "synchronization_state")

					return suspended() || state == "1" || state == "2"
				})

				if b.Eventually(3*time.Second, suspended) {
					return answerWith("yes", "")
				}

				return answerWith("no, it follows", "")
			},
		},
		{
			ID:      "fork-by-force",
			Says:    "FORCE changes a database's recovery_fork_guid, and FAILOVER does not",
			Source:  "FG 4.9",
			Servers: 3,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				first := group.recoveryForkGUID(0)
				group.switchOver(0, 1, withoutForce)
				second := group.recoveryForkGUID(1)
				group.switchOver(1, 2, withForce)
				third := group.recoveryForkGUID(2)

				return holdsIf(len(first) == len(third) && first == second && second != third,
					"changed by FAILOVER: %t, by FORCE: %t", first != second, second != third)
			},
		},
		{
			ID:       "offline-hears",
			Says:     "Does a secondary that was taken OFFLINE receive the configuration of the next promotion?",
			Source:   noSource,
			Servers:  3,
			Readings: []Choice{{Reading: "no", Setting: ""}, {Reading: "yes", Setting: ""}},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Kill(0)

				b.MustAccept("OFFLINE", group.Offline(2))

				group.WaitForRole(2, "RESOLVING")

				before := group.Sequence(2)
				b.MustAccept("FAILOVER", group.Failover(1))

				group.WaitForRole(1, "PRIMARY")

				if b.Eventually(5*time.Second, func() bool { return group.Sequence(2) > before }) {
					return answerWith("yes", "")
				}

				return answerWith("no", "")
			},
		},
		{
			ID:      "idle-copy",
			Says:    "Does the copy of an idle database become SYNCHRONIZED after its server has restarted?",
			Source:  hadrLab + "setup/lib.sh",
			Servers: 3,
			Readings: []Choice{
				{Reading: "yes", Setting: "IdleStaysSynchronizing=false"},
				{Reading: "not before something is written", Setting: "IdleStaysSynchronizing=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Restart(1)
				b.WaitUntil("it is connected", func() bool { return group.tryReconnect(1) })

				if b.Eventually(10*time.Second, func() bool { return group.IsSynchronized(0, 1) }) {
					return answerWith("yes", "")
				}

				group.WaitForSync()

				return answerWith("not before something is written", "")
			},
		},
		{
			ID:      "idle-required-copy",
			Says:    "A restarted secondary that commits require becomes SYNCHRONIZED, at the latest after CHECKPOINT",
			Source:  "Microsoft's page on Msg 988 says that the database refuses access until then",
			Servers: 3,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Do(0, tsql.SetCommitRule(tsql.Guard{Group: group.Name}, 2))
				b.Restart(1)
				b.WaitUntil("it is connected", func() bool { return group.tryReconnect(1) })

				var checkpoint Reply

				isSynchronized := b.Eventually(15*time.Second, func() bool {
					checkpoint = b.TryInSession(0, tsql.Checkpoint(group.Databases[0]))
					return checkpoint.OK() && group.IsSynchronized(0, 1)
				})

				return holdsIf(isSynchronized, "CHECKPOINT: %v", checkpoint)
			},
		},
		{
			ID:      "add-under-rule",
			Says:    "What does ADD DATABASE say where the commit rule wants a secondary and none has a copy yet?",
			Source:  docsPage + "*MSSQLSERVER_988*",
			Servers: 3,
			Readings: []Choice{
				{Reading: "accepted", Setting: "AddIs988=false"},
				{Reading: "error 988", Setting: "AddIs988=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1, RequiredSecondaries: 1})

				r := b.Try(0, tsql.AddDatabase(group.Name, b.NewDatabase(0)))
				if r.HasError(988) {
					return answerWith("error 988", "")
				}

				return answerWith(r.String(), "")
			},
		},
		{
			ID: "join-without-link",
			Says: "JOIN is refused for a moment, not for good, while no link to the primary is up (35250, " +
				"41158 or 41160)",
			Source:  "https://github.com/youyuanwu/kuberic-mssql",
			Servers: 2,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 1})
				b.Do(
					0,
					tsql.AddReplica(
						tsql.Guard{Group: group.Name},
						clusterTypeExternal,
						b.Replica(1, ag.ModeSynchronous),
					),
					tsql.StopEndpoint("mirroring"),
				)
				r := b.Try(1, tsql.Join(group.Name, clusterTypeExternal))
				b.Do(0, tsql.StartEndpoint("mirroring"))
				isTemporary := r.Err != nil && r.Err.NotReadyYet()
				group.Join(1, clusterTypeExternal)

				return holdsIf(isTemporary, "%v, then accepted", r)
			},
		},
		{
			ID:     "batch-goes-on",
			Says:   "A batch continues after a refused change of the write lease",
			Source: "FG 13",
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 1})
				login := b.UniqueName("after")
				r := b.Try(0,
					tsql.RenewWriteLease(tsql.Guard{Group: group.Name}, time.Minute)+"\nCREATE LOGIN "+login+
						" WITH PASSWORD = N'"+productPassword+"';")
				continued := b.Get(0,
					"SELECT COUNT(*) FROM sys.server_principals WHERE name = "+tsql.Literal(login)) == "1"

				return holdsIf(
					r.HasError(msgLeaseRenewalRefused) && continued,
					"%v; the next statement was carried out",
					r,
				)
			},
		},
		{
			ID:      "name-in-the-way",
			Says:    "A database of the same name on a secondary is in the way of seeding, and is left alone",
			Source:  evariops + "docs/failure-modes.md",
			Servers: 2,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2})
				db := b.NewDatabase(0)
				b.Do(1, "CREATE DATABASE "+db, "CREATE TABLE "+db+".dbo.mine (v int)")
				b.Do(0, tsql.AddDatabase(group.Name, db))
				failed := b.Eventually(stepTimeout, func() bool {
					const query = "SELECT COUNT(*) FROM sys.dm_hadr_automatic_seeding WHERE current_state = N'FAILED'"
					return b.TryGet(0, query) != "0" || b.TryGet(1, query) != "0"
				})
				left := b.Get(1, "SELECT COUNT(*) FROM "+db+".dbo.mine")

				return holdsIf(failed && left == "0", "the seeding failed, the database is there")
			},
		},
		{
			ID:      "none-restart",
			Says:    "With CLUSTER_TYPE = NONE a primary comes back from a crash as PRIMARY",
			Source:  "FG 4.1",
			Servers: 2,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1, ClusterTypeNone: true})
				b.Restart(0)
				back := b.Eventually(20*time.Second, func() bool { return group.Role(0) == "PRIMARY" })

				return holdsIf(back, "%s", group.Role(0))
			},
		},
		{
			ID:     "volume",
			Says:   "master and the error log lie on the volume where the image puts them",
			Source: "FG 7.8",
			Try: func(b *Bench) Answer {
				data, err := b.Servers[0].Files(b.ctx, "data")
				b.Must("list data", err)
				logs, err := b.Servers[0].Files(b.ctx, "log")
				b.Must("list log", err)
				has := func(names []string, name string) bool {
					return strings.Contains(" "+strings.Join(names, " ")+" ", " "+name+" ")
				}

				return holdsIf(has(data, "master.mdf") && has(logs, "errorlog"), "data/master.mdf, log/errorlog")
			},
		},
	}
}

// databaseState returns state_desc from sys.databases on server i.
func (b *Bench) databaseState(i int, database string) string {
	return b.TryGet(i, "SELECT state_desc FROM sys.databases WHERE name = "+tsql.Literal(database))
}

// switchOver takes the primary offline and promotes a replica.
func (a *AG) switchOver(from, to int, force bool) {
	a.b.MustAccept("OFFLINE", a.Offline(from))

	a.WaitForRole(from, "RESOLVING")

	a.b.MustAccept("the promotion", a.sendFailover(to, force))

	a.WaitForRole(to, "PRIMARY")
}

// recoveryForkGUID is the recovery fork of the first database on a primary, once that accepts writes.
func (a *AG) recoveryForkGUID(i int) string {
	a.WaitForInsert(i)

	return a.b.TryGet(i,
		"SELECT CONVERT(nvarchar(36), recovery_fork_guid) FROM sys.database_recovery_status WHERE database_id = DB_ID("+
			tsql.Literal(a.Databases[0])+")")
}

// tryReconnect re-seats a restarted secondary if it needs that, and reports whether it is connected to server 0.
func (a *AG) tryReconnect(i int) bool {
	if a.Role(i) == "RESOLVING" {
		a.SetSecondary(i)
	}

	return a.Role(i) == "SECONDARY" && a.IsConnected(0, i)
}

// damageDatabase keeps a database of server 0 from starting. On a real server it overwrites the data file.
func (b *Bench) damageDatabase(database string) {
	if !b.Try(0, "EXEC mssqlsim.fault @kind = N'pending', @database = N'"+database+"'").OK() {
		b.Must("overwrite the data file", b.Servers[0].Write(b.ctx, "data/"+database+".mdf", []byte("damaged")))
		b.Restart(0)
	}

	b.WaitUntil("the database is damaged", func() bool {
		state := b.databaseState(0, database)
		return state == "RECOVERY_PENDING" || state == "SUSPECT"
	})
}
