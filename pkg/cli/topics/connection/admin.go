package connection

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// adminTimeout bounds one session of an [Admin].
const adminTimeout = 5 * time.Minute

// Admin runs statements as sa through a tunnel, without the operator. It needs the same permissions as
// `kubectl mssql sql`.
type Admin struct {
	call     *change.Call
	port     int32
	password string
}

// AsAdmin returns an Admin for the server that the call has loaded. The password of sa comes from MSSQL_PASSWORD, or
// else from its Secret.
func AsAdmin(ctx context.Context, call *change.Call) (*Admin, error) {
	admin := &Admin{call: call, port: call.ServerSpec().Port, password: os.Getenv("MSSQL_PASSWORD")}
	ui.WarnOfPasswordFlaw(call.Streams, "MSSQL_PASSWORD", admin.password)

	secretName, key := call.ServerSpec().SAPasswordSecret(call.Name)
	if admin.password == "" {
		var secret corev1.Secret
		if err := call.Client.Get(ctx, client.ObjectKey{
			Namespace: call.Namespace,
			Name:      secretName,
		}, &secret); err != nil {
			return nil, fmt.Errorf("read the password of sa from Secret %s: %w", secretName, err)
		}

		admin.password = textfile.SharedPassword(secret.Data[key])
	}

	return admin, nil
}

// Exec runs a T-SQL batch on a replica as sa. The batch must have a guard, which makes it do nothing if it arrives too
// late or the replica has changed. Exec then returns an error.
func (a *Admin) Exec(ctx context.Context, replica, batch string) error {
	return a.WithSession(ctx, replica, func(ctx context.Context, c mssql.Conn) error {
		return mssql.ExecGuarded(ctx, c, batch)
	})
}

// Database queries a replica for the state of a database. It returns the row of [tsql.DatabaseFacts], or nil if there
// is none.
func (a *Admin) Database(ctx context.Context, replica, name string) (row *mssql.Row, err error) {
	err = a.WithSession(ctx, replica, func(ctx context.Context, c mssql.Conn) (err error) {
		row, err = mssql.FirstRow(c.Query(ctx, tsql.DatabaseFacts(name)))
		return err
	})

	return row, err
}

// UnencryptedSessions returns the rows of [tsql.UnencryptedSessions] on a replica.
func (a *Admin) UnencryptedSessions(ctx context.Context, replica string) (rows []mssql.Row, err error) {
	err = a.WithSession(ctx, replica, func(ctx context.Context, c mssql.Conn) (err error) {
		rows, err = mssql.Rows(c.Query(ctx, tsql.UnencryptedSessions()))
		return err
	})

	return rows, err
}

// WithSession logs in to a replica as sa and calls use with the connection.
func (a *Admin) WithSession(ctx context.Context, replica string, use func(context.Context, mssql.Conn) error) error {
	config, err := a.call.Factory.RESTConfig()
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()

	pod := client.ObjectKey{Namespace: a.call.Namespace, Name: replica}

	verification, err := cluster.TunnelTLS(ctx, a.call.Client, a.call.Name, a.call.ServerSpec(), pod)
	if err != nil {
		return err
	}

	tunnel, err := cluster.OpenTunnel(ctx, config, a.call.Namespace, replica, cmp.Or(a.port, v1alpha1.PortTDS))
	if err != nil {
		return err
	}

	defer tunnel.Close()
	dialer := &mssql.Dialer{AppName: "kubectl mssql " + a.call.Verb, LoginTimeout: loginTimeout}

	conn, err := dialer.Dial(ctx, tunnel.Addr(), mssql.Login{
		User:     "sa",
		Password: func(context.Context) (string, error) { return a.password, nil },
		TLS:      verification,
	})
	if err != nil {
		return fmt.Errorf("cannot log in to %s as sa: %w", replica, err)
	}

	defer func() { _ = conn.Close() }()

	return use(ctx, conn)
}
