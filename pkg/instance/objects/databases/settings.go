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
func (k *recordUpdater) restoreSettings(ctx context.Context, list []objectsync.Restore, epoch int64) error {
	c, _, err := k.maintainer.DialStrongest(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = c.Close() }()
	inside := k.maintainer.NewInsideSession()
	defer inside.Close()

	var errs []error
	for _, d := range list {
		now := k.maintainer.Clock.Now().Mono
		since, ownerless := k.ownerless[d.Name]
		if (ownerless && now-since >= OwnerLoginTimeout) || k.blocked.wasChangedByUser(d) {
			errs = append(errs, k.record.Enter(ag.RecordedDatabase{
				Name:             d.Name,
				Family:           d.Family,
				Joined:           true,
				Epoch:            epoch,
				DatabaseSettings: d.Now,
			}))

			continue
		}

		c := c // the owner can be a login that only the inside of a contained group knows

		var batches []string
		missing := false
		if d.Was.Owner != d.Now.Owner && d.Was.Owner != "" {
			owner, err := local.PrincipalName(ctx, c, d.Was.Owner)
			if errors.Is(err, local.ErrNoLogin) && k.maintainer.Config.Contained {
				var in mssql.Conn
				if in, err = inside.Open(ctx); err == nil {
					c = in
					owner, err = local.PrincipalName(ctx, c, d.Was.Owner)
				}
			}

			held := false
			if err == nil {
				held, err = k.blocked.checkTrigger(ctx, c, d, owner, now)
			}

			missing = errors.Is(err, local.ErrNoLogin)
			if err != nil {
				errs = append(errs, fmt.Errorf("give database %s back to its owner: %w", d.Name, err))
			}

			if held || err != nil {
				// Do not turn these options on under the current owner: they can give the database's code
				// more rights than it had.
				d.Was.Trustworthy = d.Was.Trustworthy && d.Now.Trustworthy
				d.Was.Chaining = d.Was.Chaining && d.Now.Chaining
			} else {
				batches = append(batches, tsql.OwnDatabase(d.Name, owner))
				ownerless = false // the login now exists, so apply the settings that were postponed
			}
		}

		if !ownerless && d.Was.Trustworthy != d.Now.Trustworthy {
			batches = append(batches, tsql.SetTrustworthy(d.Name, d.Was.Trustworthy))
		}

		if !ownerless && d.Was.Chaining != d.Now.Chaining {
			batches = append(batches, tsql.SetChaining(d.Name, d.Was.Chaining))
		}

		for _, b := range batches {
			if err := c.Exec(ctx, b); err != nil {
				missing = false
				errs = append(errs, fmt.Errorf("restore the settings of database %s: %w", d.Name, err))
			}
		}

		if missing && !ownerless {
			if k.ownerless == nil {
				k.ownerless = map[string]time.Duration{}
			}

			k.ownerless[d.Name] = now
		}
	}

	return errors.Join(errs...)
}
