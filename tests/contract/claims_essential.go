//go:build !windows

package contract

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// essentialClaims returns the claims on which all others depend.
func essentialClaims() []Claim {
	return []Claim{
		{
			ID:     "create-rights",
			Says:   "May a login that is no sysadmin, with the product's rights, run CREATE AVAILABILITY GROUP?",
			Source: "FG 1.8",
			Readings: []Choice{
				{Reading: "yes", Setting: "GroupNeedsSysadmin=false"},
				{Reading: "only a sysadmin", Setting: "GroupNeedsSysadmin=true"},
			},
			Try: func(b *Bench) Answer {
				create := tsql.CreateGroup(tsql.Group{
					Name:                  b.UniqueName("ag"),
					IsClusterTypeExternal: true,
					Lease:                 15 * time.Second,
					First:                 b.Replica(0, ag.ModeSynchronous),
				}, time.Time{})

				r := b.TryAs(0, productLogin, productPassword, create)
				if r.OK() {
					return answerWith("yes", "%v", r)
				}

				b.Do(0, create)

				return answerWith("only a sysadmin", "%v; sa: accepted", r)
			},
		},
		{
			ID:      "join-rights",
			Says:    "May such a login run JOIN?",
			Source:  "FG 1.8",
			Servers: 2,
			Readings: []Choice{
				{Reading: "yes", Setting: "GroupNeedsSysadmin=false"},
				{Reading: "only a sysadmin", Setting: "GroupNeedsSysadmin=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 1})
				group.AddReplica(1)
				var r Reply
				b.WaitUntil("JOIN is decided", func() bool {
					r = b.TryAs(1, productLogin, productPassword, tsql.Join(group.Name, clusterTypeExternal))
					return r.OK() || !r.Err.NotReadyYet()
				})

				if r.OK() {
					return answerWith("yes", "%v", r)
				}

				group.Join(1, clusterTypeExternal)

				return answerWith("only a sysadmin", "%v; sa: accepted", r)
			},
		},
		{
			ID:     "lease-10",
			Says:   "A group can be made with a write lease of 10 s, the shortest that the product uses",
			Source: "FG 11 no. 3",
			Try: func(b *Bench) Answer {
				r := b.Try(0, tsql.CreateGroup(tsql.Group{
					Name:                  b.UniqueName("ag"),
					IsClusterTypeExternal: true,
					Lease:                 10 * time.Second,
					First:                 b.Replica(0, ag.ModeSynchronous),
				}, time.Time{}))

				return holdsIf(r.OK(), "%v", r)
			},
		},
		{
			ID:     "lease-unit",
			Says:   "In which unit does write_lease_remaining_ticks count?",
			Source: "FG 11 no. 5",
			Readings: []Choice{
				{Reading: "milliseconds", Setting: "LeaseIn100ns=false"},
				{Reading: "seconds", Setting: ""},
				{Reading: "100 ns", Setting: "LeaseIn100ns=true"},
				{Reading: "microseconds", Setting: ""},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 1, Lease: 10 * time.Second})
				const lease = 100 * time.Second
				b.MustAccept("renew", group.RenewLease(0, lease))

				left := group.RemainingLease(0)
				for _, u := range []struct {
					name string
					unit time.Duration
				}{
					{name: "milliseconds", unit: time.Millisecond},
					{name: "seconds", unit: time.Second},
					{name: "100 ns", unit: 100},
					{name: "microseconds", unit: time.Microsecond},
				} {
					if full := int64(lease / u.unit); left <= full && left > full/2 {
						return answerWith(u.name, "up to %d after a renewal of 100 s", full)
					}
				}

				return answerWith("", "%d after a renewal of 100 s", left)
			},
		},
		{
			ID:      "lease-end",
			Says:    "What is a primary whose write lease has run out?",
			Source:  "FG 11 no. 4; " + kuberic + "docs/design.md",
			Servers: 3,
			Readings: []Choice{
				{Reading: "still PRIMARY, its databases are closed", Setting: "LapseResolves=false"},
				{Reading: "RESOLVING", Setting: "LapseResolves=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Lease: setupLease, Databases: 1})
				r := group.WaitForRefusedInsert(0)
				b.Eventually(2*time.Second, func() bool { return group.Role(0) != "PRIMARY" })

				role := group.Role(0)
				if role == "PRIMARY" {
					return answerWith("still PRIMARY, its databases are closed", "%v", r)
				}

				return answerWith(role, "%v", group.Insert(0))
			},
		},
		{
			ID:      "lease-end-sessions",
			Says:    "May a session that was there before the write lease ran out go on writing?",
			Source:  noSource,
			Servers: 3,
			Readings: []Choice{
				{Reading: "no", Setting: "LapseSparesSessions=false"},
				{Reading: "yes", Setting: "LapseSparesSessions=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Lease: setupLease, Databases: 1})
				s := b.LoginAsSA(0)
				b.MustAccept("the old session", s.Try(tsql.Open(group.Databases[0]), group.insertSQL()))

				group.WaitForRefusedInsert(0)
				var r Reply
				// The old session may end a moment after new ones are refused.
				if b.Eventually(3*time.Second, func() bool {
					r = s.TryFor(5*time.Second, group.insertSQL())
					return !r.OK()
				}) {
					return answerWith("no", "a new session and the old one are refused")
				}

				return answerWith("yes", "%v for 3 s after new sessions were refused", r)
			},
		},
		{
			ID:      "lease-end-transaction",
			Says:    "May a transaction be committed that was open when the write lease ran out?",
			Source:  noSource,
			Servers: 3,
			Readings: []Choice{
				{Reading: "no", Setting: "LapseSparesSessions=false"},
				{Reading: "yes", Setting: "LapseSparesSessions=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Lease: setupLease, Databases: 1})
				s := b.LoginAsSA(0)
				b.MustAccept("the transaction",
					s.Try(tsql.Open(group.Databases[0]), "BEGIN TRANSACTION", group.insertSQL()))

				group.WaitForRefusedInsert(0)
				b.Sleep(time.Second) // Old sessions may end a moment later.

				if r := s.TryFor(5*time.Second, "COMMIT"); !r.OK() {
					return answerWith("no", "")
				}

				return answerWith("yes", "")
			},
		},
		{
			ID:       "lease-renewed-late",
			Says:     "After a write lease has run out, a renewal opens the databases again, without FAILOVER",
			Source:   noSource,
			Servers:  3,
			Readings: []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: "LapseResolves=true"}},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Lease: setupLease, Databases: 1})
				group.WaitForRefusedInsert(0)

				r := group.RenewLease(0, time.Minute)
				if b.Eventually(5*time.Second, func() bool { return group.Insert(0).OK() }) {
					return answerWith("yes", "renewal: %v, then writes: accepted", r)
				}

				return answerWith("no", "renewal: %v, then writes: %v", r, group.Insert(0))
			},
		},
		{
			ID: "lease-late-renewal",
			Says: "Can a renewal of the write lease wait inside the server and take effect after its " +
				"client has gone?",
			Source:  noSource,
			Servers: 3,
			Readings: []Choice{
				{Reading: "renewals do not wait", Setting: "RenewalsQueue=false"},
				{Reading: "yes, it takes effect late", Setting: "RenewalsQueue=true"},
				{Reading: "it waits and is dropped with its client", Setting: ""},
			},
			Try: func(b *Bench) Answer {
				const lease = 25 * time.Second

				group := b.NewGroup(Group{Lease: lease, Databases: 1})
				b.Freeze(1)
				b.Freeze(2)

				change := b.tryInBackground(0, stepTimeout, tsql.SetCommitRule(tsql.Guard{Group: group.Name}, 1))
				b.WaitUntil("a change of the configuration is pending", func() bool {
					return group.LocalState(0, "current_configuration_commit_start_time_utc") != "NULL"
				})

				r := b.LoginAsSA(0).TryFor(2*time.Second, tsql.RenewWriteLease(tsql.Guard{Group: group.Name}, 4*lease))
				if r.OK() {
					return answerWith("renewals do not wait", "%v while a change of the configuration was pending", r)
				}

				before := group.RemainingLease(0)

				b.Thaw(1)
				b.Thaw(2)

				<-change

				if b.Eventually(3*time.Second, func() bool { return group.RemainingLease(0) > before }) {
					return answerWith("yes, it takes effect late", "%v; longer once the change was committed", r)
				}

				return answerWith("it waits and is dropped with its client", "%v; not longer later", r)
			},
		},
		{
			ID: "offline-hardened",
			Says: "Once a primary without clients is OFFLINE, is a target that lacks nothing behind it in " +
				"last_hardened_lsn?",
			Source:  noSource,
			Servers: 3,
			Readings: []Choice{
				{Reading: "no, equal", Setting: "OfflineWrites=false"},
				{Reading: "yes", Setting: "OfflineWrites=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.MustAccept("write", group.Insert(0))

				group.WaitForSync()

				b.MustAccept("OFFLINE", group.Offline(0))

				group.WaitForRole(0, "RESOLVING")
				own := func(i int) string { return group.CopyState(i, i, "last_hardened_lsn") }
				// The view can lag, so it is enough if the positions become equal.
				if b.Eventually(2*time.Second, func() bool { return own(0) == own(1) }) {
					return answerWith("no, equal", "")
				}

				return answerWith("yes", "the old primary's own position is another one than the target's")
			},
		},
		{
			ID:      "failover-not-synchronized",
			Says:    "Is FAILOVER refused on a copy that the configuration does not call synchronized?",
			Source:  "FG 1.11",
			Servers: 3,
			Readings: []Choice{
				{Reading: "yes", Setting: "FailoverIgnoresSyncMark=false"},
				{Reading: "no", Setting: "FailoverIgnoresSyncMark=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Do(1, tsql.SuspendDatabase(group.Databases[0]))
				b.WaitUntil("the primary sees it", func() bool { return group.IsNotSynchronizing(0, 1) })

				b.MustAccept("write without that copy", group.Insert(0))

				b.Kill(0)

				if r := group.Failover(1); r.OK() {
					return answerWith("no", "%v", r)
				} else if r.HasError(41142) {
					return answerWith("yes", "error 41142")
				} else {
					return answerWith("", "%v", r)
				}
			},
		},
		{
			ID:      "failover-without-database",
			Says:    "FAILOVER is refused (41142) on a replica that lacks one of the group's databases",
			Source:  "FG 1.11",
			Servers: 3,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				// This sets SEEDING_MODE = MANUAL, so server 1 gets no new copies.
				b.Do(0, tsql.RetrySeeding(group.Name, b.Servers[1].Name())[0])
				second := group.AddDatabase()
				b.WaitUntil("the other secondary has it", func() bool {
					b.TryInSession(0, tsql.Checkpoint(second))

					return b.TryGet(2,
						"SELECT state_desc FROM sys.databases WHERE replica_id IS NOT NULL AND name = "+
							tsql.Literal(second)) == "ONLINE"
				})
				b.Kill(0)

				return holdsIfRefused(group.Failover(1), 41142)
			},
		},
		{
			ID:      "failover-after-offline",
			Says:    "May a synchronized secondary that was taken OFFLINE become primary?",
			Source:  "docs/concepts/failover.md#what-a-safe-failover-assumes",
			Servers: 3,
			Readings: []Choice{
				{Reading: "yes", Setting: "OfflineClearsSyncMark=false"},
				{Reading: "no", Setting: "OfflineClearsSyncMark=true"},
			},
			Try: func(b *Bench) Answer { return tryFailoverAfter(b, func(a *AG) Reply { return a.Offline(1) }) },
		},
		{
			ID:       "failover-after-stopped-endpoint",
			Says:     "May one whose endpoint was stopped?",
			Source:   noSource,
			Servers:  3,
			Readings: []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				return tryFailoverAfter(b, func(*AG) Reply { return b.Try(1, tsql.StopEndpoint("mirroring")) })
			},
		},
		{
			ID:      "mark-without-primary",
			Says:    "Does a secondary keep is_failover_ready = 1 after its primary's death, OFFLINE and a restart?",
			Source:  "FG 3.7",
			Servers: 3,
			Readings: []Choice{
				{Reading: "yes", Setting: "MarkShownOnlyWithPrimary=false"},
				{Reading: "no", Setting: "MarkShownOnlyWithPrimary=true"},
			},
			Try: tryFailoverReadyWithoutPrimary,
		},
	}
}

// tryFailoverReadyWithoutPrimary reads a secondary's own is_failover_ready after each event that can precede an
// election.
func tryFailoverReadyWithoutPrimary(b *Bench) Answer {
	group := b.NewGroup(Group{Databases: 1})

	isFailoverReady := func() bool {
		return b.TryGet(1, "SELECT CONVERT(int, s.is_failover_ready) "+
			"FROM sys.dm_hadr_database_replica_cluster_states s "+
			"JOIN sys.availability_replicas r ON r.replica_id = s.replica_id "+
			"WHERE r.replica_server_name = @@SERVERNAME AND s.database_name = "+tsql.Literal(group.Databases[0])) == "1"
	}
	b.WaitUntil("the secondary has the mark", isFailoverReady)

	b.Kill(0)
	b.WaitUntil("the secondary is disconnected", func() bool { return group.LocalState(1, "connected_state") != "1" })

	if !isFailoverReady() {
		return answerWith("no", "not after the primary's death")
	}

	group.Offline(1)
	group.WaitForRole(1, "RESOLVING")

	if !isFailoverReady() {
		return answerWith("no", "not after OFFLINE")
	}

	b.Restart(1)

	if !b.Eventually(10*time.Second, isFailoverReady) {
		return answerWith("no", "not after a restart")
	}

	return answerWith("yes", "")
}

// tryFailoverAfter kills the primary of a new group and runs step. It answers whether server 1, a synchronized
// secondary, then accepts FAILOVER.
func tryFailoverAfter(b *Bench, step func(*AG) Reply) Answer {
	group := b.NewGroup(Group{Databases: 1})
	b.Kill(0)

	b.MustAccept("on the secondary", step(group))

	r := group.Failover(1)
	if r.OK() {
		group.WaitForRole(1, "PRIMARY")
		return answerWith("yes", "%v", r)
	}

	return answerWith("no", "%v", r)
}
