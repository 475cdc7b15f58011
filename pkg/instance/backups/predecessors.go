//go:build linux

package backups

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

const (
	reasonPredecessorsUnread = "EarlierArchivesUnread"
	// predecessorRecheck is the pause after a search that has failed.
	predecessorRecheck = time.Minute
)

// predecessorCheck is the last comparison of the server with the archives of earlier servers of its name.
type predecessorCheck struct {
	job backgroundJob
	// askedWith is what the comparison depends on. It is repeated at once when that changes.
	askedWith predecessorInputs
	// found is nil until the store was read for the current archive.
	found *backup.Predecessors
	// origin is what origin.json has said first, or was to say. It is empty if the archive needs none.
	origin backup.Origin
}

type predecessorInputs struct {
	archive *archive.Archive
	origin  backup.Origin
	// families counts only while the origin is open.
	families string
}

// checkPredecessorsIfDue looks for backups of earlier servers with this namespace and name, so that they stay within
// reach, and so that the next rebuild knows whether this archive has replaced them.
func (m *maintenance) checkPredecessorsIfDue() {
	check := &m.predecessors

	inputs := predecessorInputs{archive: m.store.archive, origin: m.policy.Origin}

	var families []string
	for _, db := range m.inventory.databases {
		families = append(families, db.Family)
	}

	if check.found != nil && len(check.found.Archives) > 0 && check.origin == "" {
		inputs.families = strings.Join(families, " ")
	}

	if check.job.isRunning || (inputs == check.askedWith && !m.isDue(&check.job)) {
		return
	}

	if inputs.archive != check.askedWith.archive {
		check.found = nil
		check.origin = ""
	}

	check.askedWith = inputs
	ownStore := m.store.own.Store
	server := archive.Info{ID: m.policy.Archive, Namespace: m.Config.Namespace, Name: m.Config.Name}

	m.startBackgroundJob(&check.job, oneDay, storeTimeout, func(ctx context.Context) func() {
		found, origin, err := inputs.compare(ctx, ownStore, server, families)

		return func() {
			m.recordProblem(reasonPredecessorsUnread, backup.SeverityNote,
				"cannot look for backups of earlier servers with this name", "", err)

			if err != nil {
				check.job.dueAt = m.monotonicNow() + predecessorRecheck
			}

			if err == nil && inputs.archive == m.store.archive {
				check.origin = cmp.Or(check.origin, origin)
				check.found = &found
			}
		}
	})
}

// compare reads the earlier archives. Once it is known that the server has replaced them, it writes that origin into
// the server's own archive, where the next rebuild finds it. Without an origin, that rebuild lets a person choose.
func (in predecessorInputs) compare(
	ctx context.Context,
	s store.Store,
	server archive.Info,
	families []string,
) (backup.Predecessors, backup.Origin, error) {
	lineage, err := serverplan.ReadLineage(ctx, s, server)
	if began := in.archive.Info().Created; !began.IsZero() {
		lineage = lineage.Before(began)
	}

	if err != nil || len(lineage) == 0 {
		return backup.Predecessors{}, "", err
	}

	found := backup.Predecessors{Archives: lineage.WithBackups().IDs()}
	if recorded, err := in.archive.Origin(ctx); err != nil || recorded != "" {
		return found, recorded, err
	}

	if in.origin == "" && len(lineage.Unrestored(families)) > 0 {
		return found, "", nil
	}

	origin := cmp.Or(in.origin, backup.OriginSameDatabases)

	return found, origin, in.archive.PutOrigin(ctx, origin)
}
