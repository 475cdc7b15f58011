//go:build !windows

package contract

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// expressClaims are about what Express lacks, and about its use as the witness of a group with another edition.
func expressClaims() []Claim {
	const source = docsPage + "*Editions and supported features of SQL Server 2022 on Linux*"

	express := []string{"MSSQL_PID=Express", "MSSQL_AGENT_ENABLED=true"}
	thirdIsExpress := []string{"2:MSSQL_PID=Express"}

	return []Claim{
		{
			ID: "express-witness",
			Says: "A configuration-only replica on Express joins a group of another edition, " +
				"and follows its configuration",
			Source:  docsPage + "*High availability and data protection for availability group configurations*",
			Servers: 3,
			Env:     thirdIsExpress,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2})
				if r := group.tryAdding(2, ag.ModeConfigurationOnly); !r.OK() {
					return holdsIf(false, "%v", r)
				}

				group.AddDatabase()

				return holdsIf(b.Eventually(stepTimeout, func() bool {
					return group.Sequence(2) == group.Sequence(0)
				}), "")
			},
		},
		{
			ID:      "witness-joins-beside-required",
			Says:    "Can a configuration-only replica be added while commits require a secondary?",
			Source:  messageCatalog + " has Msg 47108 against it",
			Servers: 3,
			Readings: []Choice{
				{Reading: "yes", Setting: "WitnessJoinsAtZero=false"},
				{Reading: "no", Setting: "WitnessJoinsAtZero=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2})
				b.Do(0, tsql.SetCommitRule(tsql.Guard{Group: group.Name}, 1))

				return answerToWitnessRule(group.tryAdding(2, ag.ModeConfigurationOnly))
			},
		},
		{
			ID:      "required-beside-witness",
			Says:    "Can commits be made to require a secondary beside a configuration-only replica?",
			Source:  messageCatalog + " has Msg 47108 against it, and Microsoft's guide to groups on Linux allows it",
			Servers: 3,
			Readings: []Choice{
				{Reading: "yes", Setting: "WitnessKeepsZero=false"},
				{Reading: "no", Setting: "WitnessKeepsZero=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2})
				if r := group.tryAdding(2, ag.ModeConfigurationOnly); !r.OK() {
					b.Abort("the witness: %v", r)
				}

				return answerToWitnessRule(b.Try(0, tsql.SetCommitRule(tsql.Guard{Group: group.Name}, 1)))
			},
		},
		{
			ID:   "lone-witness",
			Says: "Can a configuration-only replica join a primary that has no secondary, and be removed again?",
			Source: docsPage + "*High availability and data protection for availability group configurations* " +
				"calls that group not valid",
			Servers:   2,
			Dedicated: true,
			Readings: []Choice{
				{Reading: "it joins, and its removal waits", Setting: ""},
				{Reading: "it joins, and is removed", Setting: ""},
				{Reading: "it does not join", Setting: ""},
			},
			Try: tryLoneWitness,
		},
		{
			ID:       "express-contained",
			Says:     "Does a configuration-only replica on Express join a contained group?",
			Source:   noSource,
			Servers:  3,
			From:     16,
			Env:      thirdIsExpress,
			Readings: []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				if r := b.newContainedGroup(2).tryAdding(2, ag.ModeConfigurationOnly); !r.OK() {
					return answerWith("no", "%v", r)
				}

				return answerWith("yes", "")
			},
		},
		{
			ID:      "express-no-data",
			Says:    "Express neither creates a group nor joins one as a replica with data",
			Source:  source,
			Servers: 3,
			Env:     thirdIsExpress,
			Try: func(b *Bench) Answer {
				own := tsql.Group{
					Name:                  b.UniqueName("ag"),
					IsClusterTypeExternal: true,
					First:                 b.Replica(2, ag.ModeSynchronous),
				}
				created := b.Try(2, tsql.CreateGroup(own, time.Time{}))
				joined := b.NewGroup(Group{Replicas: 2}).tryAdding(2, ag.ModeAsynchronous)

				return holdsIf(created.Refused() && joined.Refused(), "CREATE: %v; JOIN: %v", created, joined)
			},
		},
		{
			ID:     "express-no-agent",
			Says:   "Express starts no job, even with MSSQL_AGENT_ENABLED",
			Source: source,
			Env:    express,
			Try: func(b *Bench) Answer {
				job := " @job_name = " + tsql.Literal(b.UniqueName("job"))
				r := b.Try(0, "EXEC msdb.dbo.sp_add_job"+job,
					"EXEC msdb.dbo.sp_add_jobstep"+job+", @step_name = N's', @command = N'SELECT 1'",
					"EXEC msdb.dbo.sp_add_jobserver"+job, "EXEC msdb.dbo.sp_start_job"+job)

				return holdsIf(r.HasError(msgAgentNotRunning) || r.HasError(msgComponentTurnedOff), "%v", r)
			},
		},
		{
			ID:     "express-no-tde",
			Says:   "Express refuses a database encryption key (33117)",
			Source: source,
			Env:    express,
			Try: func(b *Bench) Answer {
				return holdsIfRefused(b.Try(0, inDatabase(b.NewDatabase(0),
					"CREATE DATABASE ENCRYPTION KEY WITH ALGORITHM = AES_256 ENCRYPTION BY SERVER CERTIFICATE "+
						tsql.Ident(b.newCertificate()))), 33117)
			},
		},
	}
}

// tryAdding adds server i to the group and lets it join. It returns the first refusal, or the answer to JOIN.
func (a *AG) tryAdding(i int, mode ag.Mode) Reply {
	r := a.b.Try(0, tsql.AddReplica(tsql.Guard{Group: a.Name}, clusterTypeExternal, a.b.Replica(i, mode)))
	if !r.OK() {
		return r
	}

	a.b.Eventually(stepTimeout, func() bool {
		r = a.b.Try(i, tsql.Join(a.Name, clusterTypeExternal))
		return r.OK() || r.HasError(msgNotInThisEdition) || !r.Err.NotReadyYet()
	})

	return r
}

// tryLoneWitness adds a witness to a primary alone, and removes it again.
func tryLoneWitness(b *Bench) Answer {
	group := b.NewGroup(Group{Replicas: 1})
	if r := group.tryAdding(1, ag.ModeConfigurationOnly); !r.OK() {
		return answerWith("it does not join", "%v", r)
	}

	b.WaitUntil("the witness has the configuration", func() bool {
		return group.IsConnected(0, 1) && group.Sequence(1) == group.Sequence(0)
	})

	removal := b.tryInBackground(0, stepTimeout, tsql.RemoveReplica(group.Name, b.Servers[1].Name()))
	if !b.Eventually(10*time.Second, func() bool { return len(removal) > 0 }) {
		return answerWith("it joins, and its removal waits", "")
	}

	if r := <-removal; !r.OK() {
		return answerWith("", "%v", r)
	}

	return answerWith("it joins, and is removed", "")
}

// answerToWitnessRule says whether a statement was accepted, or refused with Msg 47108.
func answerToWitnessRule(r Reply) Answer {
	switch {
	case r.OK():
		return answerWith("yes", "")
	case r.HasError(ag.MsgWitnessRule):
		return answerWith("no", "%v", r)
	}

	return answerWith("", "%v", r)
}
