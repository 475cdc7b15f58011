//go:build linux

package backups

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

const (
	reasonUnrestored         = "StartedEmpty"
	reasonPredecessorsUnread = "EarlierArchivesUnread"
	// predecessorRecheck is the pause after a search that has failed, or has found databases that the server lacks.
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
	archive        *archive.Archive
	origin         backup.Origin
	givenUpArchive string
	// families counts only while the server lacks databases.
	families string
}

// checkPredecessorsIfDue looks for backups of earlier servers with this namespace and name, so that they stay within
// reach, and so that a person learns of databases that were not restored.
func (m *maintenance) checkPredecessorsIfDue() {
	check := &m.predecessors

	inputs := predecessorInputs{
		archive:        m.store.archive,
		origin:         m.policy.Origin,
		givenUpArchive: m.policy.GivenUpArchive,
	}
	var families []string
	for _, db := range m.inventory.databases {
		families = append(families, db.Family)
	}

	if check.found != nil && len(check.found.Unrestored) > 0 {
		inputs.families = strings.Join(families, " ")
	}

	if check.job.isRunning || (inputs == check.askedWith && !m.isDue(&check.job)) {
		return
	}

	if inputs.archive != check.askedWith.archive {
		check.found = nil
	}

	check.askedWith = inputs
	ownStore := m.store.own.Store
	server := archive.Info{ID: m.policy.Archive, Namespace: m.Config.Namespace, Name: m.Config.Name}

	m.startBackgroundJob(&check.job, oneDay, storeTimeout, func(ctx context.Context) func() {
		found, origin, err := inputs.compare(ctx, ownStore, server, families)

		return func() {
			m.recordProblem(reasonPredecessorsUnread, backup.SeverityNote,
				"cannot look for backups of earlier servers with this name", "", err)

			if err != nil || len(found.Unrestored) > 0 {
				check.job.dueAt = m.monotonicNow() + predecessorRecheck
			}

			if err == nil && inputs.archive == m.store.archive {
				check.origin = cmp.Or(check.origin, origin)
				m.recordPredecessors(found)
			}
		}
	})
}

func (m *maintenance) recordPredecessors(found backup.Predecessors) {
	m.predecessors.found = &found
	if len(found.Unrestored) == 0 {
		delete(m.problemsByReason, reasonUnrestored)
		return
	}

	m.recordProblem(reasonUnrestored, backup.SeverityNote,
		m.Config.Name+" lacks databases that the store has from an earlier server of that name", "",
		errors.New(found.Contents))
}

// compare reads the earlier archives, and returns those whose databases the server lacks. Once that question is
// settled, it writes the answer into the server's own archive, where the next rebuild finds it, and returns
// that origin too.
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

	origin := in.origin
	switch unrestored := lineage.Unrestored(families); {
	case origin != "":
	case len(unrestored) == 0:
		origin = backup.OriginSameDatabases
	case unrestored[0].ID == in.givenUpArchive:
		origin = backup.OriginEmpty
	default:
		found.Unrestored = unrestored.IDs()
		found.Contents = unrestored.String()

		return found, "", nil
	}

	return found, origin, in.archive.PutOrigin(ctx, origin)
}
