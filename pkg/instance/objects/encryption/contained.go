//go:build linux

package encryption

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/leastprivilege"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Messages with which SQL Server refuses a session that lacks a right.
const (
	msgPermissionDenied   = 262
	msgNoAccessToDatabase = 916
	msgCannotFindObject   = 15151
	msgNotPermitted       = 15247
)

// isRefusedByContainedGroup reports whether an encryption step has failed because its database is in a contained group.
// The temporary login belongs to the instance, so it cannot enter such a database.
func (e *Encryptor) isRefusedByContainedGroup(err error) bool {
	return e.Config.Contained && err != nil && mssql.AsError(err).Has(msgNoAccessToDatabase)
}

// runWithoutLogin runs an encryption step in a database of a contained group, which the temporary login cannot enter.
// It runs the step as the database's owner, in a session without rights outside the database, so that a DDL trigger
// cannot gain any. Checking for triggers and then running as sysadmin would not be safe: one can be created in between.
func (e *Encryptor) runWithoutLogin(
	ctx context.Context, adminConn mssql.Conn, plan objectsync.TDEPlan, certificate string,
) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()

	if plan.Step == objectsync.TurnEncryptionOn {
		// ALTER DATABASE is no event for the triggers of a database, and this session stays in master.
		return adminConn.Exec(ctx, tsql.TurnEncryptionOn(plan.Name))
	}

	ownerStatement := tsql.CreateEncryptionKeyAsOwner(certificate)
	manualStatement := tsql.CreateEncryptionKey(certificate)
	if plan.Step == objectsync.ChangeCertificate {
		ownerStatement = tsql.ChangeEncryptionCertificateAsOwner(certificate)
		manualStatement = tsql.ChangeEncryptionCertificate(certificate)
	}

	if err := adminConn.Exec(ctx, tsql.CreateEncryptionRole(certificate)); err != nil {
		return err
	}

	err := leastprivilege.Exec(ctx, e.DialSysadmin, plan.Name, ownerStatement)
	if err == nil {
		return nil
	}

	lacksRight := []int32{msgPermissionDenied, msgNoAccessToDatabase, msgCannotFindObject, msgNotPermitted}
	if refusal := mssql.AsError(err); slices.ContainsFunc(lacksRight, refusal.Has) {
		return fmt.Errorf("its owner may not use the certificate (Msg %d), and as sysadmin the operator could run its "+
			"DDL triggers. Check those, then run in it as a sysadmin of the instance: %s",
			refusal.Number, strings.ReplaceAll(tsql.WithoutName(manualStatement), "\n", " "))
	}

	return err
}
