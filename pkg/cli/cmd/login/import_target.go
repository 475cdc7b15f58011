package login

import (
	"cmp"
	"context"
	"fmt"
	"os"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/loginimport"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

const targetPasswordVariable = "MSSQL_PASSWORD"

func newDialer() *mssql.Dialer { return &mssql.Dialer{AppName: "kubectl mssql login import"} }

// fixedPassword wraps a known password in the callback that mssql.Login expects.
func fixedPassword(password string) func(context.Context) (string, error) {
	return func(context.Context) (string, error) { return password, nil }
}

// target is the group or instance that gets the logins.
type target struct {
	*change.Call
	login string

	// These are set by resolveConnection. The logins of a contained group are in its own master.
	primary, password string
	port              int32
	contained         ag.Contained
}

// resolveConnection fills in how to log in to the server that receives the logins: its primary, port and password. The
// password comes from MSSQL_PASSWORD. Without that variable, sa's password is read from its Secret, and that of another
// login is asked for.
func (t *target) resolveConnection(ctx context.Context) (err error) {
	var secretName, key string
	if group := t.Group; group != nil {
		t.primary = group.Status.PrimaryReplica
		t.port = group.Spec.Port
		t.contained = ag.Contained(group.Contained())
		secretName, key = group.Spec.SAPasswordSecret(group.Name)
	} else {
		t.primary = t.Instance.ReplicaName()
		t.port = t.Instance.Spec.Port
		secretName, key = t.Instance.Spec.SAPasswordSecret(t.Name)
	}

	t.password = os.Getenv(targetPasswordVariable)

	switch {
	case t.primary == "":
		return exit.Errorf(exit.Refused, t.Command("status", t.Name, "-w"), "%s has no primary now", t.Name)
	case t.password != "":
		ui.WarnOfPasswordFlaw(t.Streams, targetPasswordVariable, t.password)
	case t.login != "sa":
		t.password, err = ui.Password(t.Streams, t.login+" on "+t.Name, targetPasswordVariable)
	default:
		var secret corev1.Secret
		if err := t.Client.Get(ctx, client.ObjectKey{Namespace: t.Namespace, Name: secretName}, &secret); err != nil {
			return fmt.Errorf("read the password of sa from Secret %s: %w", secretName, err)
		}

		t.password = textfile.SharedPassword(secret.Data[key])
	}

	return err
}

// secondariesThatCopy returns the secondaries that will copy imported logins from the primary, so that the command can
// wait for them. whereLoginsAre is a phrase for the final message, such as "they are on every replica".
func (t *target) secondariesThatCopy() (names []string, whereLoginsAre string) {
	switch {
	case t.Group == nil:
		return nil, "they are on " + t.primary
	case t.contained != "": // A contained group replicates its own master database.
		return nil, "they are in " + t.contained.Master() + ", which is a database of the group"
	case t.Group.Spec.ServerObjects != nil && t.Group.Spec.ServerObjects.Logins == v1alpha1.ServerObjectsReport:
		return nil, "they are on " + t.primary + " only, because spec.serverObjects.logins is Report"
	}

	for i, replica := range t.Group.Replicas() {
		name := t.Group.ReplicaNames()[i]
		// A replica that is being removed and a witness copy nothing.
		if name != t.primary && !t.Group.Leaves(i) && replica.AvailabilityMode != v1alpha1.ConfigurationOnly {
			names = append(names, name)
		}
	}

	return names, "they are on every replica"
}

// withSession logs in to a replica through a port-forward, and calls use with the session.
func (t *target) withSession(ctx context.Context, replica string, use func(mssql.Conn) error) error {
	config, err := t.Factory.RESTConfig()
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()

	pod := client.ObjectKey{Namespace: t.Namespace, Name: replica}

	verification, err := cluster.TunnelTLS(ctx, t.Client, t.Name, t.ServerSpec(), pod)
	if err != nil {
		return err
	}

	tunnel, err := cluster.OpenTunnel(ctx, config, t.Namespace, replica, cmp.Or(t.port, v1alpha1.PortTDS))
	if err != nil {
		return err
	}

	defer tunnel.Close()

	login := mssql.Login{User: t.login, Password: fixedPassword(t.password), TLS: verification}
	if t.contained != "" {
		login.Database = t.contained.Master()
	}

	conn, err := newDialer().Dial(ctx, tunnel.Addr(), login)
	if err != nil {
		return exit.With(exit.Of(err), "--target-login names another login",
			fmt.Errorf("cannot log in to %s as %s: %w", replica, t.login, err))
	}

	defer func() { _ = conn.Close() }()

	if t.contained != "" {
		// A contained group has logins of its own, so make sure that the session sees those.
		row, err := mssql.FirstRow(conn.Query(ctx, tsql.IsInsideContainedGroup()))
		if err != nil || row == nil || !row.Bool(tsql.InsideColumn) {
			return cmp.Or(err, exit.Errorf(exit.Refused, t.Command("status", t.Name),
				"the session on %s is not inside the contained group", replica))
		}
	}

	return use(conn)
}

// readLogins returns the logins of a replica.
func (t *target) readLogins(ctx context.Context, replica string) (logins loginimport.Server, err error) {
	err = t.withSession(ctx, replica, func(conn mssql.Conn) error {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()

		if logins, err = loginimport.Read(ctx, conn); err != nil {
			return fmt.Errorf("cannot read the logins of %s: %w", replica, err)
		}

		return nil
	})

	return logins, err
}
