//go:build linux

package encryption

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/leastprivilege"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// stepTimeout limits one step, and again the cleaning up after it.
const stepTimeout = time.Minute

// runStep takes the planned encryption step in one database: it creates the key, changes the certificate, or turns
// encryption on. It uses a temporary login with few rights, because the database's DDL triggers run with the session's
// rights. It drops that login afterwards.
func (e *Encryptor) runStep(ctx context.Context, admin mssql.Conn, plan objectsync.TDEPlan, certificate string) error {
	if certificate == "" {
		return errors.New(
			"this server lacks the certificate in status.encryption; see the condition EncryptionKeysInSync",
		)
	}

	statement := map[objectsync.TDEStep]string{
		objectsync.CreateEncryptionKey: tsql.CreateEncryptionKey(certificate),
		objectsync.ChangeCertificate:   tsql.ChangeEncryptionCertificate(certificate),
		objectsync.TurnEncryptionOn:    tsql.TurnEncryptionOn(plan.Name),
	}[plan.Step]
	delete(e.cleanedUp, plan.Name)

	e.temporaryLoginIsDropped = false
	err := e.runAsLogin(ctx, admin, plan.Name, certificate, statement)
	if e.isRefusedByContainedGroup(err) {
		err = e.runWithoutLogin(ctx, admin, plan, certificate)
	}

	if err == nil {
		e.Log.Info("Encryption has advanced", "database", plan.Name, "statement", statement)
	}

	cleanUpErr := e.cleanUpAfterStep(ctx, admin, plan.Name) // also after a failure

	return cmp.Or(err, cleanUpErr)
}

// runAsLogin creates the temporary login, admits it to the database, and runs statement there as that login.
func (e *Encryptor) runAsLogin(ctx context.Context, admin mssql.Conn, database, certificate, statement string) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	password := rand.Text() // it exists only here

	if err := dropTemporaryLogin(ctx, admin); err != nil {
		return err
	}

	if err := admin.Exec(ctx, tsql.CreateEncryptionLogin(password, certificate).Text()); err != nil {
		return err
	}

	if err := leastprivilege.Exec(ctx, e.DialSysadmin, database, tsql.AdmitEncryptionLogin()); err != nil {
		return err
	}

	conn, err := e.Dial(ctx, tsql.EncryptionLogin, password)
	if err != nil {
		return err
	}

	defer func() { _ = conn.Close() }()

	if err := conn.Exec(ctx, tsql.Open(database)); err != nil {
		return err
	}

	return conn.Exec(ctx, statement)
}

// cleanUpAfterStep drops the temporary login for encryption, and its user in the database. It also removes those that
// an earlier primary has left behind.
func (e *Encryptor) cleanUpAfterStep(ctx context.Context, admin mssql.Conn, database string) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()

	if err := dropTemporaryLogin(ctx, admin); err != nil {
		return err
	}

	e.temporaryLoginIsDropped = true
	users, err := mssql.Rows(admin.Query(ctx, tsql.HasEncryptionUser(database)))
	if len(users) > 0 {
		err = leastprivilege.Exec(ctx, e.DialSysadmin, database, tsql.DismissEncryptionLogin())
	}

	e.cleanedUp[database] = err == nil

	return err
}

// dropLeftoverLogin drops the temporary login of a step that was interrupted, also on a server that is no longer the
// primary.
func (e *Encryptor) dropLeftoverLogin(ctx context.Context) {
	err := e.WithSysadminFor(ctx, stepTimeout, dropTemporaryLogin)
	e.LogOnce("temporary login for encryption", err)
	e.temporaryLoginIsDropped = err == nil
}

// dropTemporaryLogin drops what an encryption step creates in master: the login, its user and the role.
func dropTemporaryLogin(ctx context.Context, c mssql.Conn) error {
	if err := c.Exec(ctx, tsql.DropEncryptionRole()); err != nil {
		return err
	}

	return local.RetryWhileLoggedIn(ctx, func() error { return c.Exec(ctx, tsql.DropEncryptionLogin()) })
}
