//go:build linux

package databases

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// OwnerLoginTimeout is how long a new primary waits for the login of a database's owner, which may still
// be copied to it.
const OwnerLoginTimeout = 10 * time.Minute

// restoreSettings applies the settings that databases had on the last primary: a seeded copy belongs to the login that
// created it, and has TRUSTWORTHY and DB_CHAINING off. While only the owner's login is missing, the other settings are
// not applied again, because people may have changed them. After OwnerLoginTimeout the database keeps its
// current owner.
func (k *recordUpdater) restoreSettings(
	ctx context.Context,
	databases []objectsync.SettingsToRestore,
	epoch int64,
) error {
	conn, _, err := k.maintainer.DialSysadminOrOperator(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = conn.Close() }()
	inside := k.maintainer.NewInsideSession()
	defer inside.Close()

	var errs []error
	for _, database := range databases {
		now := k.maintainer.Clock.Now().Mono

		ownerlessSince, ownerless := k.ownerless[database.Name]
		loginTimedOut := ownerless && now-ownerlessSince >= OwnerLoginTimeout
		if loginTimedOut || k.blocked.wasChangedByUser(database) {
			// Stop trying, and record the current settings as the wanted ones.
			errs = append(errs, k.record.Enter(ag.RecordedDatabase{
				Name:             database.Name,
				Family:           database.Family,
				Joined:           true,
				Epoch:            epoch,
				DatabaseSettings: database.Now,
			}))

			continue
		}

		loginMissing, databaseErrs := k.restoreDatabase(ctx, conn, inside, database, now)
		errs = append(errs, databaseErrs...)

		if loginMissing && !ownerless {
			if k.ownerless == nil {
				k.ownerless = map[string]time.Duration{}
			}

			k.ownerless[database.Name] = now
		}
	}

	return errors.Join(errs...)
}

// restoreDatabase restores the owner, TRUSTWORTHY and DB_CHAINING of one database. loginMissing is true if the only
// failure is that the owner's login does not exist here.
func (k *recordUpdater) restoreDatabase(
	ctx context.Context,
	conn mssql.Conn,
	inside *local.SysadminSession,
	database objectsync.SettingsToRestore,
	now time.Duration,
) (loginMissing bool, errs []error) {
	_, waitsForLogin := k.ownerless[database.Name]

	var batches []string
	if database.Was.Owner != database.Now.Owner && database.Was.Owner != "" {
		owner, err := local.PrincipalName(ctx, conn, database.Was.Owner)
		if errors.Is(err, local.ErrNoLogin) && k.maintainer.Config.Contained {
			// The owner can be a login that exists only inside a contained group. The statements then run there.
			var insideConn mssql.Conn
			if insideConn, err = inside.Open(ctx); err == nil {
				conn = insideConn
				owner, err = local.PrincipalName(ctx, conn, database.Was.Owner)
			}
		}

		blocked := false
		if err == nil {
			blocked, err = k.blocked.checkTrigger(ctx, conn, database, owner, now)
		}

		loginMissing = errors.Is(err, local.ErrNoLogin)
		if err != nil {
			errs = append(errs, fmt.Errorf("give database %s back to its owner: %w", database.Name, err))
		}

		if blocked || err != nil {
			// Do not turn these options on under the current owner: they can give the database's code
			// more rights than it had.
			database.Was.Trustworthy = database.Was.Trustworthy && database.Now.Trustworthy
			database.Was.Chaining = database.Was.Chaining && database.Now.Chaining
		} else {
			batches = append(batches, tsql.OwnDatabase(database.Name, owner))
			waitsForLogin = false // the login now exists, so apply the settings that were postponed
		}
	}

	if !waitsForLogin && database.Was.Trustworthy != database.Now.Trustworthy {
		batches = append(batches, tsql.SetTrustworthy(database.Name, database.Was.Trustworthy))
	}

	if !waitsForLogin && database.Was.Chaining != database.Now.Chaining {
		batches = append(batches, tsql.SetChaining(database.Name, database.Was.Chaining))
	}

	for _, batch := range batches {
		if err := conn.Exec(ctx, batch); err != nil {
			loginMissing = false
			errs = append(errs, fmt.Errorf("restore the settings of database %s: %w", database.Name, err))
		}
	}

	return loginMissing, errs
}
