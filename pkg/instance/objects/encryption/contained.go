//go:build linux

package encryption

import (
	"context"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/leastprivilege"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Messages with which SQL Server refuses a session that lacks a right.
const (
	msgNoAccessToDatabase = 916
	msgCannotFindObject   = 15151
	msgNotPermitted       = 15247
)

// isRefusedByContainedGroup reports whether a step has failed because a contained group admits no login
// of the instance.
func (e *Encryptor) isRefusedByContainedGroup(err error) bool {
	return e.Config.Contained && err != nil && mssql.AsError(err).Has(msgNoAccessToDatabase)
}

// runWithoutLogin carries out a step in a database that the temporary login cannot enter.
//
// It is not safe to check for DDL triggers and then run the step as sysadmin, because a trigger can be created in
// between. A confined session needs no such check, because a trigger has no rights outside its database there.
func (e *Encryptor) runWithoutLogin(
	ctx context.Context, admin mssql.Conn, plan objectsync.TDEPlan, certificate string,
) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()

	if plan.Step == objectsync.TurnEncryptionOn {
		// ALTER DATABASE is no event for the triggers of a database, and this session stays in master.
		return admin.Exec(ctx, tsql.TurnEncryptionOn(plan.Name))
	}

	asOwner := tsql.CreateEncryptionKeyAsOwner(certificate)
	manually := tsql.CreateEncryptionKey(certificate)
	if plan.Step == objectsync.ChangeCertificate {
		asOwner = tsql.ChangeEncryptionCertificateAsOwner(certificate)
		manually = tsql.ChangeEncryptionCertificate(certificate)
	}

	if err := admin.Exec(ctx, tsql.CreateEncryptionRole(certificate)); err != nil {
		return err
	}

	err := leastprivilege.Exec(ctx, e.DialSysadmin, plan.Name, asOwner)
	if err == nil {
		return nil
	}

	if refusal := mssql.AsError(err); refusal.Has(msgCannotFindObject) || refusal.Has(msgNotPermitted) {
		return fmt.Errorf("its owner may not use the certificate (Msg %d), and as sysadmin the operator could run its "+
			"DDL triggers. Check those, then run in it as a sysadmin of the instance: %s",
			refusal.Number, strings.ReplaceAll(manually, "\n", " "))
	}

	return err
}
