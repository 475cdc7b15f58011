//go:build linux

package instance

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// laterEncryptor passes calls on to the encryptor. The scheduler of backups gets it in place of the encryptor, which
// needs the scheduler and is therefore created later.
type laterEncryptor struct{ m *manager }

func (l laterEncryptor) Encrypted(database string) bool { return l.m.encryptor.Encrypted(database) }

// laterSeeder passes calls on to the seeder. The scheduler of backups and the maintainer of databases get it in place
// of the seeder, which needs both and is therefore created later.
type laterSeeder struct{ m *manager }

func (l laterSeeder) Copying(database string) bool { return l.m.seeder.Copying(database) }

func (l laterSeeder) IsJoining(database string) bool { return l.m.seeder.IsJoining(database) }

func (l laterSeeder) StartCopies(wanted []ag.WantedCopy) { l.m.seeder.StartCopies(wanted) }

func (l laterSeeder) Usable(ctx context.Context, database string) bool {
	return l.m.seeder.Usable(ctx, database)
}

func (l laterSeeder) CatchUp(ctx context.Context, database, family string) error {
	return l.m.seeder.CatchUp(ctx, database, family)
}
