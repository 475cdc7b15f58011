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
	// maxDetails is how many entries of an answer name login and file, so that its size stays within the
	// protocol's limit.
	maxDetails = 50
)

// replicaFacts is the last answer of one replica.
type replicaFacts struct {
	managerapi.BackupFacts
	replica string
	at      time.Time
}

// Facts reports this server's databases and other software's backups of them.
func (s *Scheduler) Facts(ctx context.Context) (facts managerapi.BackupFacts, err error) {
	identity := func(row mssql.Row) ag.DatabaseIdentity {
		return ag.DatabaseIdentity{Name: row.Text("name"), Family: backupheader.GUID(row, "family")}
	}
	err = s.WithSysadmin(ctx, func(c mssql.Conn) error {
		databases, err := queryRows(ctx, c, tsql.UserDatabases())
		if err != nil {
			return err
		}

		for _, row := range databases {
			facts.Databases = append(facts.Databases, identity(row))
		}

		backups, err := queryRows(ctx, c, tsql.ForeignBackups(local.ManagerLogin))
		for i, row := range backups {
			f := managerapi.ForeignBackups{
				DatabaseIdentity: identity(row),
				Log:              row.Text("type") == "L",
				Count:            int(row.Int("backups")),
				OldestSeconds:    max(0, row.Int("oldest")),
				NewestSeconds:    max(0, row.Int("newest")),
			}
			if i < maxDetails {
				f.Login, f.File = row.Text("user_name"), row.Text("device")
			}

			facts.Foreign = append(facts.Foreign, f)
		}

		return err
	})

	return facts, err
}

// askReplicas returns the facts of this server and, if all is true, those of the other replicas that answer.
func (s *Scheduler) askReplicas(ctx context.Context, all bool) (answers []replicaFacts, silent []string, own error) {
	at := s.now()
	facts, own := s.Facts(ctx)
	if own == nil {
		answers = append(answers, replicaFacts{BackupFacts: facts, replica: s.Identity.Pod, at: at})
	}

	for _, r := range s.Replicas() {
		if !all || r.Name == s.Identity.Pod || r.Mode == ag.ModeConfigurationOnly {
			continue
		}

		ctx, cancel := context.WithTimeout(ctx, peerTimeout)
		facts, err := s.Peers.BackupFacts(ctx, s.Peer(r.Name))
		cancel()

		if err != nil {
			silent = append(silent, r.Name)
		} else {
			answers = append(answers, replicaFacts{BackupFacts: facts, replica: r.Name, at: at})
		}
	}

	return answers, silent, own
}

// ensureForeignIsCurrent reports whether the knowledge about other software's backups is new enough for a backup
// (B7), and asks if it is not.
func (a *archiver) ensureForeignIsCurrent(db *database, kind chain.Kind) bool {
	known := a.foreignSurvey >= a.currentSurvey || (!db.Surprised() && a.foreignSurvey > 0)
	if kind != chain.Log {
		known = a.foreignSurvey > 0 &&
			a.foreignScope == a.surveyedScope &&
			a.monotonicNow()-a.foreignAt < rules.ForeignAge
	}

	if !known {
		a.readForeign()
	}

	return known && a.foreignPlanned
}

// readForeign asks all replicas. One that is silent counts with its last answer: no backup waits for it.
func (a *archiver) readForeign() {
	if a.foreignJob.busy {
		return
	}

	seen := a.currentSurvey
	as := a.surveyedScope
	a.startBackgroundJob(&a.foreignJob, foreignInterval, 3*statementTimeout, func(ctx context.Context) func() {
		answers, _, err := a.askReplicas(ctx, as.primary)

		return func() {
			a.recordProblem("HistoryUnreadable", backup.SeverityNote,
				"cannot check msdb for the backups of other software",
				"", err)

			for _, old := range a.factsOfReplicas {
				if !slices.ContainsFunc(answers, func(arch replicaFacts) bool { return arch.replica == old.replica }) {
					answers = append(answers, old)
				}
			}

			for i := range answers {
				answers[i].Databases = nil
			}

			a.factsOfReplicas, a.foreignSurvey, a.foreignScope, a.foreignAt, a.foreignPlanned = answers, seen, as,
				a.monotonicNow(), false
			a.assignForeignBackups()
		}
	})
}

func (a *archiver) assignForeignBackups() {
	for _, db := range a.databases {
		db.Foreign = rules.Foreign{}
	}

	for _, r := range a.factsOfReplicas {
		for _, f := range r.Foreign {
			db := a.byName[f.Name]
			kind := chain.Differential

			if db == nil || db.Family != f.Family || (!db.Grouped && r.replica != a.Identity.Pod) {
				continue
			}

			if f.Log {
				kind = chain.Log
			}

			ago := func(seconds int64) time.Time { return r.at.Add(-time.Duration(seconds) * time.Second) }
			db.Foreign.Add(kind, rules.Series{
				Count:   f.Count,
				Oldest:  ago(f.OldestSeconds),
				Newest:  ago(f.NewestSeconds),
				Login:   f.Login,
				File:    f.File,
				Replica: r.replica,
			})
		}
	}
}
