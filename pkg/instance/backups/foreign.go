//go:build linux

package backups

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/backups/backupheader"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// foreignInterval is the pause between two readings of other software's backups while no backup depends on them.
	foreignInterval = 15 * time.Minute
	// peerTimeout limits one request to another instance manager, which queries its server.
	peerTimeout = 4 * time.Second
	// maxDetails is how many entries of a response name login and file, so that its size stays within the
	// protocol's limit.
	maxDetails = 50
)

// replicaFacts is what one replica last reported about its databases and about other software's backups of them.
type replicaFacts struct {
	managerapi.BackupFacts
	replica string
	at      time.Time
}

// Facts reports this server's databases and other software's backups of them.
func (s *Scheduler) Facts(ctx context.Context) (facts managerapi.BackupFacts, err error) {
	identityOf := func(row mssql.Row) ag.DatabaseIdentity {
		return ag.DatabaseIdentity{Name: row.Text("name"), Family: backupheader.GUID(row, "family")}
	}
	err = s.WithSysadmin(ctx, func(conn mssql.Conn) error {
		databases, err := queryRows(ctx, conn, tsql.UserDatabases())
		if err != nil {
			return err
		}

		for _, row := range databases {
			facts.Databases = append(facts.Databases, identityOf(row))
		}

		backups, err := queryRows(ctx, conn, tsql.ForeignBackups(local.ManagerLogin))
		for i, row := range backups {
			foreign := managerapi.ForeignBackups{
				DatabaseIdentity: identityOf(row),
				Log:              row.Text("type") == "L",
				Count:            int(row.Int("backups")),
				OldestSeconds:    max(0, row.Int("oldest")),
				NewestSeconds:    max(0, row.Int("newest")),
			}
			if i < maxDetails {
				foreign.Login = row.Text("user_name")
				foreign.File = row.Text("device")
			}

			facts.Foreign = append(facts.Foreign, foreign)
		}

		return err
	})

	return facts, err
}

// askReplicas returns the facts of this server and, if includePeers is true, those of the other replicas. unreachable
// names the other replicas that did not respond, and ownErr is the failure to read this server.
func (s *Scheduler) askReplicas(
	ctx context.Context,
	includePeers bool,
) (responses []replicaFacts, unreachable []string, ownErr error) {
	askedAt := s.now()

	ownFacts, ownErr := s.Facts(ctx)
	if ownErr == nil {
		responses = append(responses, replicaFacts{BackupFacts: ownFacts, replica: s.Identity.Pod, at: askedAt})
	}

	for _, replica := range s.Replicas() {
		if !includePeers || replica.Name == s.Identity.Pod || replica.Mode == ag.ModeConfigurationOnly {
			continue
		}

		ctx, cancel := context.WithTimeout(ctx, peerTimeout)
		facts, err := s.Peers.BackupFacts(ctx, s.Peer(replica.Name))
		cancel()

		if err != nil {
			unreachable = append(unreachable, replica.Name)
		} else {
			responses = append(responses, replicaFacts{BackupFacts: facts, replica: replica.Name, at: askedAt})
		}
	}

	return responses, unreachable, ownErr
}

// ensureForeignIsCurrent reports whether other software's backups were read recently enough for a backup to begin, and
// the plan has considered them. If the reading is too old, it starts a new one. The operator's backups must not break
// the backup chain of other software (B7).
func (a *archiver) ensureForeignIsCurrent(db *database, kind chain.Kind) bool {
	wasEverRead := a.foreignSurvey > 0

	var isCurrent bool
	if kind == chain.Log {
		// Any earlier reading will do, unless the database shows a log backup that this server did not take.
		wasReadSinceSurvey := a.foreignSurvey >= a.currentSurvey
		isCurrent = wasReadSinceSurvey || (!db.MayHaveForeignLogBackup() && wasEverRead)
	} else {
		isCurrent = wasEverRead && a.foreignScope == a.surveyedScope && a.monotonicNow()-a.foreignAt < rules.ForeignAge
	}

	if !isCurrent {
		a.readForeign()
	}

	return isCurrent && a.foreignPlanned
}

// readForeign reads other software's backups in a worker: on the primary from all replicas, and otherwise from this
// server. A replica that is unreachable counts with its last response, so that no backup waits for it.
func (a *archiver) readForeign() {
	if a.foreignJob.busy {
		return
	}

	survey := a.currentSurvey
	scope := a.surveyedScope

	a.startBackgroundJob(&a.foreignJob, foreignInterval, 3*statementTimeout, func(ctx context.Context) func() {
		responses, _, err := a.askReplicas(ctx, scope.primary)

		return func() {
			a.recordProblem("HistoryUnreadable", backup.SeverityNote,
				"cannot check msdb for the backups of other software", "", err)

			for _, previous := range a.factsOfReplicas {
				if !slices.ContainsFunc(responses, func(r replicaFacts) bool { return r.replica == previous.replica }) {
					responses = append(responses, previous)
				}
			}

			// Only retention needs the lists of databases, and it asks for them itself.
			for i := range responses {
				responses[i].Databases = nil
			}

			a.factsOfReplicas = responses
			a.foreignSurvey = survey
			a.foreignScope = scope
			a.foreignAt = a.monotonicNow()
			a.foreignPlanned = false
			a.assignForeignBackups()
		}
	})
}

// assignForeignBackups sets, for each database, the backups that other software has taken of it on any replica.
func (a *archiver) assignForeignBackups() {
	for _, db := range a.databases {
		db.Foreign = rules.Foreign{}
	}

	for _, facts := range a.factsOfReplicas {
		timeOf := func(secondsAgo int64) time.Time { return facts.at.Add(-time.Duration(secondsAgo) * time.Second) }

		for _, foreign := range facts.Foreign {
			db := a.byName[foreign.Name]
			if db == nil || db.Family != foreign.Family {
				continue
			}

			// Outside the group, a database of the same name on another replica is a different database.
			if !db.Grouped && facts.replica != a.Identity.Pod {
				continue
			}

			kind := chain.Differential
			if foreign.Log {
				kind = chain.Log
			}

			db.Foreign.Add(kind, rules.Series{
				Count:   foreign.Count,
				Oldest:  timeOf(foreign.OldestSeconds),
				Newest:  timeOf(foreign.NewestSeconds),
				Login:   foreign.Login,
				File:    foreign.File,
				Replica: facts.replica,
			})
		}
	}
}
