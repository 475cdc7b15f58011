//go:build !windows

package contract

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// longerThanReturn is more than any replica was seen to need for its return.
const longerThanReturn = 90 * time.Second

// bringBack makes a restarted replica a SECONDARY. Its copies may get no log yet.
func (a *AG) bringBack(i int) {
	a.b.WaitUntil("the replica is a secondary again", func() bool {
		return a.Role(i) == "SECONDARY" || (a.SetSecondary(i).OK() && a.Role(i) == "SECONDARY")
	})
}

// rejoinQuestion asks whether a replica becomes a SECONDARY without a statement, after leave has made it RESOLVING.
func rejoinQuestion(id, says, reading string, leave func(*Bench, *AG)) Claim {
	return Claim{
		ID:       id,
		Says:     says,
		Source:   "FG 17.8",
		Servers:  3,
		Timeout:  4 * time.Minute,
		Env:      observed(""),
		Readings: []Choice{{Reading: "no", Setting: reading + "=0s"}, {Reading: "yes", Setting: reading + "=69s"}},
		Try: func(b *Bench) Answer {
			group := b.NewGroup(Group{Databases: 1})
			leave(b, group)
			group.WaitForRole(2, "RESOLVING")

			return answerIf(b.Eventually(longerThanReturn, func() bool { return group.Role(2) == "SECONDARY" }))
		},
	}
}

// returningClaims returns the claims about replicas that come back.
func returningClaims() []Claim {
	return []Claim{
		{
			ID:       "slow-return",
			Says:     "Is this restarted secondary connected for more than half a minute before it synchronizes?",
			Source:   "FG 17.6",
			Servers:  3,
			Timeout:  4 * time.Minute,
			Env:      observed("SlowReturns=100"),
			Readings: yesOrNo,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Restart(2)
				group.bringBack(2)

				return answerIf(
					b.timeUntil("it follows", func() bool { return group.IsSynchronized(0, 2) }) > 30*time.Second,
				)
			},
		},
		askWith(Claim{
			ID:       "re-seat-restarts-return",
			Says:     "Does SET (ROLE = SECONDARY) make a slow return start over?",
			Source:   "FG 17.6",
			Servers:  3,
			Timeout:  4 * time.Minute,
			Env:      observed("SlowReturns=100"),
			Readings: noOrYes("ReseatRestartsReturn"),
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				follows := func() bool { return group.IsSynchronized(0, 2) }
				b.Restart(2)
				group.bringBack(2)

				if b.Eventually(40*time.Second, follows) {
					b.Abort("the return was quick")
				}

				b.MustAccept("SET ROLE", group.SetSecondary(2))

				return answerIf(b.timeUntil("it follows", follows) > 50*time.Second)
			},
		}),
		{
			ID:       "early-return-latches",
			Says:     "Does an early return of a former primary get 41104 until OFFLINE and two endpoint restarts?",
			Source:   "FG 17.7",
			Servers:  3,
			Timeout:  4 * time.Minute,
			Env:      observed("LatchedReturns=100"),
			Readings: yesOrNo,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Restart(0)
				b.WaitUntil("the old primary is lost", func() bool { return group.IsDisconnected(1, 1) })
				b.MustAccept("FAILOVER", group.Failover(1))
				group.WaitForRole(1, "PRIMARY")

				if b.Eventually(40*time.Second, func() bool { return group.SetSecondary(0).OK() }) {
					return answerIf(false)
				}

				b.MustAccept("OFFLINE", group.Offline(0))
				b.restartEndpoint(0)
				b.restartEndpoint(1)
				group.bringBack(0)

				return answerIf(true)
			},
		},
		rejoinQuestion("rejoins-by-itself", "Does a restarted replica become a SECONDARY by itself?", "RejoinsAfter",
			func(b *Bench, _ *AG) { b.Restart(2) }),
		rejoinQuestion(
			"offline-rejoins",
			"Does an offline replica become a SECONDARY by itself?",
			"OfflineRejoinsAfter",
			func(b *Bench, group *AG) { b.MustAccept("OFFLINE", group.Offline(2)) },
		),
		{
			ID:       "catch-up-row",
			Says:     "Does the primary list this restarted secondary in CATCHUP after its copy is synchronized?",
			Source:   "FG 17.10",
			Servers:  3,
			Timeout:  4 * time.Minute,
			Env:      observed("IdleCatchUps=100"),
			Readings: yesOrNo,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Restart(2)
				group.bringBack(2)
				group.WaitForSync()

				return answerIf(b.GetInt(0, "SELECT COUNT(*) FROM sys.dm_hadr_automatic_seeding "+
					"WHERE current_state = 'CATCHUP' AND completion_time IS NULL") > 0)
			},
		},
		{
			ID:       "clean-stop-suspends",
			Says:     "Is a copy that was not suspended before SHUTDOWN suspended after it?",
			Source:   "FG 17.13",
			Servers:  3,
			Env:      observed(""),
			Readings: noOrYes("CleanStopSuspends"),
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.TryInSession(2, "SHUTDOWN")
				b.WaitUntil("the server has ended", func() bool { return group.Role(2) == "" })
				b.Restart(2)
				group.bringBack(2)

				return answerIf(b.Eventually(settleTime, func() bool { return group.IsSuspended(2, 2) }))
			},
		},
		{
			ID:       "reverting-is-seen",
			Says:     "Is a former primary with one commit more than its successor seen REVERTING?",
			Source:   "FG 17.14",
			Servers:  3,
			Timeout:  4 * time.Minute,
			Env:      observed(""),
			Readings: yesOrNo,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Do(0, tsql.StopEndpoint(endpointName))
				group.InsertWithin(0, time.Second)
				b.MustAccept("OFFLINE", group.Offline(0))
				b.MustAccept("FAILOVER", group.Failover(1))
				group.WaitForRole(1, "PRIMARY")
				b.Do(0, tsql.StartEndpoint(endpointName))
				group.bringBack(0)

				return answerIf(b.Eventually(settleTime, func() bool {
					return group.CopyState(0, 0, "synchronization_state_desc") == "REVERTING"
				}))
			},
		},
		{
			ID:       "slow-start",
			Says:     "Does a killed server need more than five seconds until it accepts a login?",
			Source:   "FG 17.17",
			Env:      observed("", "MSSQLSIM_START_SECONDS="),
			Readings: yesOrNo,
			Try: func(b *Bench) Answer {
				began := time.Now()
				b.Restart(0)

				return answerIf(time.Since(began) > 5*time.Second)
			},
		},
	}
}

// interruptionClaims returns the claims about what a lost server leaves behind, and about the ends of servers.
func interruptionClaims() []Claim {
	return []Claim{
		{
			ID: "partial-copy",
			Says: "A restart during a seeding leaves a RESTORING database outside of the group. After DROP DATABASE " +
				"and a change of SEEDING_MODE, the seeding begins again",
			Source:  "FG 17.11",
			Servers: 3,
			Timeout: 4 * time.Minute,
			Env:     observed("", slowSeeding...),
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{})
				db := group.StartSeeding(2)
				b.Restart(2)
				group.bringBack(2)
				b.Sleep(settleTime)

				state := b.TryGet(2, "SELECT state_desc FROM sys.databases WHERE replica_id IS NULL AND name = "+
					tsql.Literal(db))
				if state != "RESTORING" {
					return holdsIf(false, "no partial copy is left")
				}

				b.Do(2, "DROP DATABASE "+tsql.Ident(db))
				b.Do(0, tsql.RetrySeeding(group.Name, b.Servers[2].Name())...)
				b.WaitUntil("the copy is there", func() bool { return group.hasCopy(2, db) })

				return holdsIf(true, "")
			},
		},
		{
			ID:      "seeding-memory",
			Says:    "A server with 1 GiB beyond its memory limit ends while 3 GB are seeded to it",
			Source:  "FG 17.12",
			Servers: 2,
			Timeout: 10 * time.Minute,
			Env: observed(
				"",
				"MSSQLSIM_MEMORY_MB=3072",
				"MSSQL_MEMORY_LIMIT_MB=2000",
				"MSSQLSIM_TIMINGS=SeedGigabyte=1s",
			),
			Try: func(b *Bench) Answer {
				if _, isUnlimited := b.Servers[0].(*container); isUnlimited {
					b.Must("limit the memory", ErrNotHere)
				}

				group := b.NewGroup(Group{})
				db := b.NewDatabase(0)
				b.fillWithGigabytes(db)
				b.Do(0, tsql.AddDatabase(group.Name, db))

				hasEnded := false
				b.Eventually(5*time.Minute, func() bool {
					hasEnded = group.Role(1) != "SECONDARY"
					return hasEnded || group.hasCopy(1, db)
				})

				return holdsIf(hasEnded, "the secondary has ended: %t", hasEnded)
			},
		},
		{
			ID: "pair-stalls",
			Says: "Commits on the primary of two replicas wait for a killed secondary although none is required, " +
				"until that is made asynchronous",
			Source:  "FG 17.15",
			Servers: 2,
			Env:     observed(""),
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Kill(1)

				if insert := group.InsertWithin(0, 30*time.Second); !insert.Unanswered() {
					return holdsIf(false, "INSERT: %v", insert)
				}

				change := b.Try(0,
					tsql.ModifyReplicaMode(tsql.Guard{Group: group.Name}, b.Servers[1].Name(), ag.ModeAsynchronous))

				return holdsIf(change.OK() && group.Insert(0).OK(), "MODIFY REPLICA: %v", change)
			},
		},
		{
			ID:        "first-process-ignores-sigterm",
			Says:      "The first process of the image ignores SIGTERM, so that a container runs until it is killed",
			Source:    "FG 17.18",
			Dedicated: true,
			Try: func(b *Bench) Answer {
				if _, startsAsImage := b.Servers[0].(*container); !startsAsImage {
					b.Must("signal the image's first process", ErrNotHere)
				}

				began := time.Now()
				b.Must("stop", b.Servers[0].Stop(b.ctx))
				takes := time.Since(began)

				return holdsIf(takes > 50*time.Second, "the stop takes %s", formatRounded(takes, time.Minute))
			},
		},
	}
}

// fillWithGigabytes writes 3 GB into a database on server 0. The simulator only counts them.
func (b *Bench) fillWithGigabytes(db string) {
	if b.Try(0, fmt.Sprintf("EXEC mssqlsim.load %s, %d, 1; WAITFOR DELAY '00:00:02'", tsql.Literal(db), 3<<30)).OK() {
		return
	}

	fill := "SELECT TOP (400000) CONVERT(char(7900), 'x') AS filler INTO " + tsql.Ident(db) +
		".dbo.large FROM sys.all_objects a CROSS JOIN sys.all_objects b"
	b.MustAccept("fill the database", b.LoginAsSA(0).TryFor(b.scaleTimeout(3*time.Minute), fill))
}
