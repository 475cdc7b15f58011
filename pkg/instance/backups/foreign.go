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
	// foreignEvery is the pause between two readings of other software's backups while no backup depends on them.
	foreignEvery = 15 * time.Minute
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
func (k *Scheduler) Facts(ctx context.Context) (facts managerapi.BackupFacts, err error) {
	identity := func(row mssql.Row) ag.DatabaseIdentity {
		return ag.DatabaseIdentity{Name: row.Text("name"), Family: backupheader.GUID(row, "family")}
	}
	err = k.WithSysadmin(ctx, func(c mssql.Conn) error {
		databases, err := rows(ctx, c, tsql.UserDatabases())
		if err != nil {
			return err
		}

		for _, row := range databases {
			facts.Databases = append(facts.Databases, identity(row))
		}

		backups, err := rows(ctx, c, tsql.ForeignBackups(local.ManagerLogin))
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
func (k *Scheduler) askReplicas(ctx context.Context, all bool) (answers []replicaFacts, silent []string, own error) {
	at := k.now()
	facts, own := k.Facts(ctx)
	if own == nil {
		answers = append(answers, replicaFacts{BackupFacts: facts, replica: k.Identity.Pod, at: at})
	}

	for _, r := range k.Replicas() {
		if !all || r.Name == k.Identity.Pod || r.Mode == ag.ModeConfigurationOnly {
			continue
		}

		ctx, cancel := context.WithTimeout(ctx, peerTimeout)
		facts, err := k.Peers.BackupFacts(ctx, k.Peer(r.Name))
		cancel()

		if err != nil {
			silent = append(silent, r.Name)
		} else {
			answers = append(answers, replicaFacts{BackupFacts: facts, replica: r.Name, at: at})
		}
	}

	return answers, silent, own
}

// knowsForeign reports whether the knowledge about other software's backups is new enough for a backup
// (B7), and asks if it is not.
func (d *archiver) knowsForeign(db *database, kind chain.Kind) bool {
	known := d.foreignSeen >= d.seen || (!db.Surprised() && d.foreignSeen > 0)
	if kind != chain.Log {
		known = d.foreignSeen > 0 && d.foreignAs == d.seenAs && d.mono()-d.foreignAt < rules.ForeignAge
	}

	if !known {
		d.readForeign()
	}

	return known && d.foreignPlanned
}

// readForeign asks all replicas. One that is silent counts with its last answer: no backup waits for it.
func (d *archiver) readForeign() {
	if d.foreign.busy {
		return
	}

	seen := d.seen
	as := d.seenAs
	d.start(&d.foreign, foreignEvery, 3*statementTimeout, func(ctx context.Context) func() {
		answers, _, err := d.askReplicas(ctx, as.primary)

		return func() {
			d.trouble("HistoryUnreadable", backup.SeverityNote, "cannot check msdb for the backups of other software",
				"", err)

			for _, old := range d.replicas {
				if !slices.ContainsFunc(answers, func(a replicaFacts) bool { return a.replica == old.replica }) {
					answers = append(answers, old)
				}
			}

			for i := range answers {
				answers[i].Databases = nil
			}

			d.replicas, d.foreignSeen, d.foreignAs, d.foreignAt, d.foreignPlanned = answers, seen, as, d.mono(), false
			d.enterForeign()
		}
	})
}

func (d *archiver) enterForeign() {
	for _, db := range d.databases {
		db.Foreign = rules.Foreign{}
	}

	for _, r := range d.replicas {
		for _, f := range r.Foreign {
			db := d.byName[f.Name]
			kind := chain.Differential

			if db == nil || db.Family != f.Family || (!db.Grouped && r.replica != d.Identity.Pod) {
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
