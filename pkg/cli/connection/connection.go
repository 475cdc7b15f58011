package connection

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
)

// Bindings is the directory below which applications mount connection Secrets.
const Bindings = "/bindings/"

// Connection is how an application with a certain login connects.
type Connection struct {
	connstr.Target
	// Server is the group or instance, Secret the connection Secret.
	Server, Namespace, Secret string
	caPEM                     []byte
	// certificateHost is what the server's certificate must have.
	certificateHost string
	program         cmdline.Program
}

// Read takes the connection from the Secret of a login.
func Read(ctx context.Context, c *change.Call, l *v1alpha1.SQLServerLogin, readOnly bool) (*Connection, error) {
	out := &Connection{
		Server:    c.Name,
		Namespace: c.Namespace,
		Secret:    l.ConnectionSecretName(),
		program:   c.Factory.Program(),
	}

	var s corev1.Secret

	err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: out.Secret}, &s)
	if apierrors.IsNotFound(err) {
		why := "the operator has not created it yet"
		if r := change.ReadyOf(l); r != nil && r.Status != "True" {
			why = r.Message
		}

		return nil, exit.Errorf(exit.Refused, c.Command("login list", c.Name),
			"login %s has no connection Secret %s: %s", l.LoginName(), out.Secret, why)
	}

	if err != nil {
		return nil, fmt.Errorf("read the connection Secret %s: %w", out.Secret, err)
	}

	prefix := ""
	if readOnly {
		prefix = "ro-"
	}

	port, err := strconv.ParseUint(string(s.Data[prefix+"port"]), 10, 16)
	if err != nil || len(s.Data[prefix+"host"]) == 0 {
		return nil, exit.Errorf(exit.Refused, c.Command("login list", c.Name),
			"the connection Secret %s has no %shost and %sport", out.Secret, prefix, prefix)
	}

	out.Target = connstr.Target{
		Host:       string(s.Data[prefix+"host"]),
		Port:       int32(port),
		Database:   string(s.Data["database"]),
		Login:      string(s.Data["username"]),
		Password:   string(s.Data["password"]),
		Integrated: l.IsWindows(),
		ReadOnly:   readOnly,
		Dir:        Bindings + out.Secret,
	}
	out.caPEM = s.Data[connstr.FileCA]
	out.certificateHost = out.Host

	return out, nil
}

// Find reads the connection of the login with this name, or of the only one.
func Find(ctx context.Context, c *change.Call, login string, readOnly bool) (*Connection, error) {
	l, err := declared.FindLogin(ctx, c, login)
	if err != nil {
		return nil, err
	}

	return Read(ctx, c, l, readOnly)
}

// Outside changes the address to one outside the cluster, where the certificates lie in the current directory.
func (c *Connection) Outside(host string, port int32) {
	c.Host = host
	c.Port = port
	c.CertificateName = c.certificateHost
	c.Dir = "."
}

// loginTimeout bounds the trial of a connection.
const loginTimeout = 20 * time.Second

// Try logs in to a pod as the application will: with the same login, database, CA and name of the server.
func (c *Connection) Try(ctx context.Context, config *rest.Config, pod string, port int32) error {
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(c.caPEM) {
		return exit.Errorf(exit.Refused, "", "the connection Secret %s has no certificate in %s",
			c.Secret, connstr.FileCA)
	}

	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()

	t, err := cluster.OpenTunnel(ctx, config, c.Namespace, pod, port)
	if err != nil {
		return err
	}

	defer t.Close()
	d := &mssql.Dialer{AppName: "kubectl mssql connection-string"}

	conn, err := d.Dial(ctx, t.Addr(), mssql.Login{
		User:           c.Login,
		Database:       c.Database,
		ReadOnlyIntent: c.ReadOnly,
		Password:       func(context.Context) (string, error) { return c.Password, nil },
		TLS:            &tls.Config{RootCAs: roots, ServerName: c.certificateHost, MinVersion: tls.VersionTLS12},
	})
	if err != nil {
		return exit.With(exit.Unexpected,
			c.program.Kubectl("describe sqllogin -n %s", c.Namespace)+" shows what the operator knows about its logins",
			fmt.Errorf("cannot log in to %s with the connection Secret %s: %w", pod, c.Secret, err))
	}

	return conn.Close()
}
