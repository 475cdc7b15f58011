//go:build linux

package instance

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// encryptorProxy passes calls on to the encryptor. The scheduler of backups gets it in place of the encryptor, which
// needs the scheduler and is therefore created later.
type encryptorProxy struct{ m *manager }

// Encrypted passes the question on to the encryptor, which is created after the holder of this proxy.
func (l encryptorProxy) Encrypted(database string) bool { return l.m.encryptor.Encrypted(database) }

// seederProxy passes calls on to the seeder. The scheduler of backups and the maintainer of databases get it in place
// of the seeder, which needs both and is therefore created later.
type seederProxy struct{ m *manager }

// Copying asks the seeder whether the secondaries are restoring the database from the backup store.
func (l seederProxy) Copying(database string) bool { return l.m.seeder.Copying(database) }

// IsJoining asks the seeder whether a restored copy of the database is about to join the group.
func (l seederProxy) IsJoining(database string) bool { return l.m.seeder.IsJoining(database) }

// StartCopies has the seeder restore these databases from the backup store.
func (l seederProxy) StartCopies(wanted []ag.WantedCopy) { l.m.seeder.StartCopies(wanted) }

// Usable asks the seeder whether the database can be seeded through the backup store.
func (l seederProxy) Usable(ctx context.Context, database string) bool {
	return l.m.seeder.Usable(ctx, database)
}

// CatchUp has the seeder apply log backups until the secondaries' copies of the database are nearly current.
func (l seederProxy) CatchUp(ctx context.Context, database, family string) error {
	return l.m.seeder.CatchUp(ctx, database, family)
}
