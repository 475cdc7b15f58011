//go:build !windows

package contract

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// editionClaims returns the questions about Express, and those that decide whether basic groups can fail over without
// data loss.
func editionClaims() []Claim {
	express := []string{"MSSQL_PID=Express"}
	standard := []string{"MSSQL_PID=Standard"}
	withWitness := []string{"MSSQL_PID=Standard", "2:MSSQL_PID=Express"}

	return []Claim{
		{
			ID:     "express-new-database",
			Says:   "Which options has a new database on Express?",
			Source: "https://github.com/dataplat/dbatools/issues/10043",
			Env:    express,
			Readings: []Choice{
				{Reading: "AUTO_CLOSE, SIMPLE", Setting: ""},
				{Reading: "AUTO_CLOSE, FULL", Setting: ""},
				{Reading: "SIMPLE", Setting: ""},
				{Reading: "FULL", Setting: ""},
			},
			Try: func(b *Bench) Answer {
				b.Do(0, "CREATE DATABASE fresh")

				options := b.Get(0, "SELECT recovery_model_desc FROM sys.databases WHERE name = N'fresh'")
				if b.Get(0, "SELECT is_auto_close_on FROM sys.databases WHERE name = N'fresh'") == "1" {
					options = "AUTO_CLOSE, " + options
				}

				return answerWith(options, "")
			},
		},
		{
			ID:          "express-size",
			Says:        "Which size does Express of 2025 allow for a database on Linux?",
			Source:      "FG 8",
			From:        17,
			Env:         express,
			Readings:    []Choice{{Reading: "51200 MB", Setting: ""}, {Reading: "10240 MB", Setting: ""}},
			Unsimulated: "Express has no limit",
			Try: func(b *Bench) Answer {
				b.Do(0, "CREATE DATABASE fresh")

				r := b.Try(0, "ALTER DATABASE fresh MODIFY FILE (NAME = fresh, SIZE = 51GB)")
				if !r.HasError(msgSizeLimitExceeded) {
					return answerWith("", "%v", r)
				}

				return answerWith(regexp.MustCompile(`\d+ MB`).FindString(r.Err.Message), "%v", r)
			},
		},
		{
			ID:      "basic-lease",
			Says:    "Does the write lease work in a basic group: writes while it is renewed, none after its end?",
			Source:  noSource,
			Servers: 2,
			From:    15,
			Env:     standard,
			Readings: []Choice{
				{Reading: "yes", Setting: "BasicLacksWriteLease=false"},
				{Reading: "no, it is refused", Setting: "BasicLacksWriteLease=true"},
				{Reading: "no, writes continue", Setting: ""},
			},
			Try: func(b *Bench) Answer {
				group, r := b.createBasicGroup(fmt.Sprintf(", WRITE_LEASE_VALIDITY = %d", setupLease/time.Second))
				if !r.OK() {
					if _, plain := b.createBasicGroup(""); !plain.OK() {
						b.Abort("a basic group without a lease: %v", plain)
					}

					return answerWith("no, it is refused", "CREATE: %v", r)
				}

				b.WaitUntil("the catalog shows the group", func() bool { return group.Role(0) == "PRIMARY" })

				r = group.RenewLease(0, 2*setupLease)
				if !r.OK() {
					return answerWith("no, it is refused", "renewal: %v", r)
				}

				stop := group.keepRenewingLease()
				group.completeBasicGroup()
				group.WaitForInsert(0)
				stop()

				if !b.Eventually(3*setupLease, func() bool {
					r = group.InsertWithin(0, 5*time.Second)
					return r.Refused()
				}) {
					return answerWith("no, writes continue", "")
				}

				return answerWith("yes", "%v", r)
			},
		},
		{
			ID:      "basic-witness",
			Says:    "Does a configuration-only replica on Express join a basic group, and follow its configuration?",
			Source:  "FG 8",
			Servers: 3,
			Env:     withWitness,
			Readings: []Choice{
				{Reading: "yes", Setting: "BasicWitnessLags=false"},
				{Reading: "no, it is refused", Setting: ""},
				{Reading: "no, it stays behind", Setting: "BasicWitnessLags=true"},
			},
			Try: func(b *Bench) Answer {
				group, r := b.createBasicGroup("")
				if !r.OK() {
					return answerWith("no, it is refused", "CREATE: %v", r)
				}

				b.WaitUntil("JOIN is decided", func() bool {
					r = b.Try(2, tsql.Join(group.Name, clusterTypeExternal))
					return r.OK() || !r.Err.NotReadyYet()
				})

				if !r.OK() {
					return answerWith("no, it is refused", "JOIN: %v", r)
				}

				before := group.Sequence(0)
				group.completeBasicGroup()

				if !b.Eventually(stepTimeout, func() bool {
					return group.Sequence(2) > before && group.Sequence(2) == group.Sequence(0)
				}) {
					return answerWith("no, it stays behind", "")
				}

				return answerWith("yes", "%s", b.Get(2, "SELECT CONVERT(nvarchar(128), SERVERPROPERTY('Edition'))"))
			},
		},
		{
			ID: "basic-witness-first",
			Says: "Does the primary of a basic group commit without its lost secondary only after the witness has " +
				"learned of that loss?",
			Source:   noSource,
			Servers:  3,
			Env:      withWitness,
			Readings: []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				group, r := b.createBasicGroup("")
				if !r.OK() {
					b.Abort("CREATE: %v", r)
				}

				group.completeBasicGroup()
				group.WaitForInsert(0)

				// A witness that is down can learn nothing, so any acknowledged commit has come too early.
				b.Kill(2)
				b.Kill(1)

				if r = group.InsertWithin(0, 40*time.Second); r.OK() {
					return answerWith("no", "a commit was acknowledged while both were down")
				}

				return answerWith("yes", "no commit was acknowledged while both were down")
			},
		},
		{
			ID: "basic-left-out",
			Says: "In a basic group with a witness, is FAILOVER refused (41142) on a secondary that was down while " +
				"the primary committed without it?",
			Source:  "FG 1.11",
			Servers: 3,
			Env:     withWitness,
			// The simulator judges by the secondary's own configuration, which still calls it synchronized.
			Readings: []Choice{{Reading: "no", Setting: ""}, {Reading: "yes", Setting: ""}},
			Try: func(b *Bench) Answer {
				group, r := b.createBasicGroup("")
				if !r.OK() {
					b.Abort("CREATE: %v", r)
				}

				group.completeBasicGroup()
				before := group.Sequence(0)
				b.Kill(1)
				group.WaitForInsert(0)
				b.WaitUntil("the witness knows it", func() bool {
					return group.Sequence(2) > before && group.Sequence(2) == group.Sequence(0)
				})
				b.Kill(0)
				b.Start(1)
				b.WaitUntil("the secondary is back", func() bool {
					return group.Role(1) != "" && group.Role(1) != noRow
				})

				hasWitnessSequence := b.Eventually(3*time.Second, func() bool {
					return group.Sequence(1) == group.Sequence(2)
				})
				switch r = group.Failover(1); {
				case r.HasError(41142):
					return answerWith("yes",
						"error 41142; it has the witness's sequence number: %t", hasWitnessSequence)
				case r.OK():
					return answerWith("no", "accepted; it has the witness's sequence number: %t", hasWitnessSequence)
				}

				return answerWith("", "%v", r)
			},
		},
	}
}

// createBasicGroup creates a basic group with more options. CREATE lists all replicas, so that nothing depends on ADD
// REPLICA. A third server is the witness.
func (b *Bench) createBasicGroup(options string) (*AG, Reply) {
	group := &AG{b: b, Name: b.UniqueName("ag"), replicas: len(b.Servers)}
	var replicas []string
	for i, s := range b.Servers {
		mode := string(ag.ModeSynchronous) + ", FAILOVER_MODE = EXTERNAL, SEEDING_MODE = AUTOMATIC"
		if i == 2 {
			mode = string(ag.ModeConfigurationOnly)
		}

		replicas = append(replicas, fmt.Sprintf("%s WITH (ENDPOINT_URL = %s, AVAILABILITY_MODE = %s)",
			tsql.Literal(s.Name()), tsql.Literal(s.URL()), mode))
	}

	return group, b.Try(0, fmt.Sprintf(
		"CREATE AVAILABILITY GROUP %s WITH (BASIC, CLUSTER_TYPE = EXTERNAL, DB_FAILOVER = ON%s) FOR REPLICA ON %s",
		group.Name, options, strings.Join(replicas, ", "),
	))
}

// completeBasicGroup lets the other replicas join, and waits until the one database is synchronized.
func (a *AG) completeBasicGroup() {
	if a.replicas > 2 && a.Role(2) == noRow {
		a.retryJoin(2, clusterTypeExternal)
	}

	a.Join(1, clusterTypeExternal)
	a.setOwnerAndAllowSeeding(0)
	a.setOwnerAndAllowSeeding(1)
	a.AddDatabase()
	a.WaitForSync()
}
