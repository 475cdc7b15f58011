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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// adminTimeout bounds one session of an [Admin].
const adminTimeout = 5 * time.Minute

// Admin runs statements as sa with the rights that the user has for the verb sql. The operator takes no part.
type Admin struct {
	call     *change.Call
	port     int32
	password string
}

// AsAdmin reads the password of sa for the server that a call has loaded.
func AsAdmin(ctx context.Context, c *change.Call) (*Admin, error) {
	a := &Admin{call: c, port: c.ServerSpec().Port, password: os.Getenv("MSSQL_PASSWORD")}
	ui.WarnOfPasswordFlaw(c.Streams, "MSSQL_PASSWORD", a.password)

	secret, key := c.ServerSpec().SAPasswordSecret(c.Name)
	if a.password == "" {
		var s corev1.Secret
		if err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: secret}, &s); err != nil {
			return nil, fmt.Errorf("read the password of sa from Secret %s: %w", secret, err)
		}

		a.password = textfile.SharedPassword(s.Data[key])
	}

	return a, nil
}

// Exec runs a guarded batch on a replica.
func (a *Admin) Exec(ctx context.Context, replica, batch string) error {
	return a.withSession(ctx, replica, func(ctx context.Context, c mssql.Conn) error {
		return mssql.ExecGuarded(ctx, c, batch)
	})
}

// Database returns the row of [tsql.DatabaseFacts] on a replica, or nil.
func (a *Admin) Database(ctx context.Context, replica, name string) (row *mssql.Row, err error) {
	err = a.withSession(ctx, replica, func(ctx context.Context, c mssql.Conn) (err error) {
		row, err = mssql.FirstRow(c.Query(ctx, tsql.DatabaseFacts(name)))
		return err
	})

	return row, err
}

// withSession opens a session. The API server and the kubelet authenticate the tunnel, so the certificate adds nothing.
func (a *Admin) withSession(ctx context.Context, replica string, do func(context.Context, mssql.Conn) error) error {
	config, err := a.call.Factory.RESTConfig()
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()

	tunnel, err := cluster.OpenTunnel(ctx, config, a.call.Namespace, replica, cmp.Or(a.port, v1alpha1.PortTDS))
	if err != nil {
		return err
	}

	defer tunnel.Close()
	d := &mssql.Dialer{AppName: "kubectl mssql " + a.call.Verb, LoginTimeout: loginTimeout}

	c, err := d.Dial(ctx, tunnel.Addr(), mssql.Login{
		User:     "sa",
		Password: func(context.Context) (string, error) { return a.password, nil },
	})
	if err != nil {
		return fmt.Errorf("cannot log in to %s as sa: %w", replica, err)
	}

	defer func() { _ = c.Close() }()

	return do(ctx, c)
}
