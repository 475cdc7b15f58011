//go:build linux

package databases

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// Retire records a database that a replacement has taken out of the group as deleted, so that the
// secondaries drop their copies.
func (m *Maintainer) Retire(name, family string) (ag.RecordedDatabase, error) {
	for _, d := range m.Record().Databases {
		if d.Deleted && d.Name == name && d.Family == family {
			return d, nil
		}
	}

	entry := ag.RecordedDatabase{Name: name, Family: family, Deleted: true, DeletedAt: m.Clock.Now().Wall.UTC()}

	return entry, record{m}.applyChange(func(x ag.DatabaseRecord) ag.DatabaseRecord {
		return objectsync.RecordDatabase(x, entry)
	})
}

// FindReplicasWithDatabase returns the other replicas that respond and have a database under a name, in any state.
// known is false if there are other replicas, and none responds.
func (m *Maintainer) FindReplicasWithDatabase(ctx context.Context, name string) (replicas []string, known bool) {
	others := 0
	for _, replica := range m.Replicas() {
		if replica.Name != m.Identity.Pod && replica.Mode != ag.ModeConfigurationOnly {
			database, err := m.askPeer(ctx, replica.Name, name)
			others++
			known = known || err == nil

			if database.Name != "" {
				replicas = append(replicas, replica.Name)
			}
		}
	}

	return replicas, known || others == 0
}
