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

// restoreSettings gives databases the owner, TRUSTWORTHY and DB_CHAINING that they had on the last primary. That is
// needed because seeding does not copy these settings. It stops trying for a database if the owner's login has been
// missing for OwnerLoginTimeout, or if a user has chosen another owner.
func (u *recordUpdater) restoreSettings(
	ctx context.Context,
	databases []objectsync.SettingsToRestore,
	epoch int64,
) error {
	conn, _, err := u.maintainer.DialSysadminOrOperator(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = conn.Close() }()
	containedSession := u.maintainer.NewInsideSession()
	defer containedSession.Close()

	var errs []error
	for _, database := range databases {
		now := u.maintainer.Clock.Now().Mono

		missingSince, wasLoginMissing := u.loginMissingSince[database.Name]
		loginTimedOut := wasLoginMissing && now-missingSince >= OwnerLoginTimeout
		if loginTimedOut || u.blockedOwners.wasChangedByUser(database) {
			// Stop trying, and record the current settings as the wanted ones.
			errs = append(errs, u.record.Enter(ag.RecordedDatabase{
				Name:             database.Name,
				Family:           database.Family,
				Joined:           true,
				Epoch:            epoch,
				DatabaseSettings: database.Now,
			}))

			continue
		}

		loginMissing, databaseErrs := u.restoreDatabase(ctx, conn, containedSession, database, now)
		errs = append(errs, databaseErrs...)

		if loginMissing && !wasLoginMissing {
			if u.loginMissingSince == nil {
				u.loginMissingSince = map[string]time.Duration{}
			}

			u.loginMissingSince[database.Name] = now
		}
	}

	return errors.Join(errs...)
}

// restoreDatabase gives one database the owner, TRUSTWORTHY and DB_CHAINING that it had on the last primary
// (database.Was). loginMissing is true if the only failure is that the owner's login does not exist here.
func (u *recordUpdater) restoreDatabase(
	ctx context.Context,
	conn mssql.Conn,
	containedSession *local.SysadminSession,
	database objectsync.SettingsToRestore,
	now time.Duration,
) (loginMissing bool, errs []error) {
	// While only the owner's login is missing, the two options are not applied again: a user may have changed them.
	_, waitsForLogin := u.loginMissingSince[database.Name]

	var batches []string
	if database.Was.Owner != database.Now.Owner && database.Was.Owner != "" {
		owner, err := local.PrincipalName(ctx, conn, database.Was.Owner)
		if errors.Is(err, local.ErrNoLogin) && u.maintainer.Config.Contained {
			// The owner can be a login that exists only inside a contained group. The statements then run there.
			var insideConn mssql.Conn
			if insideConn, err = containedSession.Open(ctx); err == nil {
				conn = insideConn
				owner, err = local.PrincipalName(ctx, conn, database.Was.Owner)
			}
		}

		blocked := false
		if err == nil {
			blocked, err = u.blockedOwners.blockIfTriggerFires(ctx, conn, database, owner, now)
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
