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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/loginimport"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

const (
	appName                = "kubectl-mssql login import"
	targetPasswordVariable = "MSSQL_PASSWORD"
)

func fixedPassword(password string) func(context.Context) (string, error) {
	return func(context.Context) (string, error) { return password, nil }
}

// target is the group or instance that gets the logins.
type target struct {
	*change.Call
	login string

	// These are set by prepare. The logins of a contained group are in its own master.
	primary, password string
	port              int32
	contained         ag.Contained
}

func (t *target) resolveConnection(ctx context.Context) (err error) {
	var secret, key string
	if g := t.Group; g != nil {
		t.primary, t.port, t.contained = g.Status.PrimaryReplica, g.Spec.Port, ag.Contained(g.Contained())
		secret, key = g.Spec.SAPasswordSecret(g.Name)
	} else {
		t.primary = t.Instance.ReplicaName()
		t.port = t.Instance.Spec.Port
		secret, key = t.Instance.Spec.SAPasswordSecret(t.Name)
	}

	switch t.password = os.Getenv(targetPasswordVariable); {
	case t.primary == "":
		return exit.Errorf(exit.Refused, t.Command("status", t.Name, "-w"), "%s has no primary now", t.Name)
	case t.password != "":
		ui.WarnOfPasswordFlaw(t.Streams, targetPasswordVariable, t.password)
	case t.login != "sa":
		t.password, err = ui.Password(t.Streams, t.login+" on "+t.Name, targetPasswordVariable)
	default:
		var s corev1.Secret
		if err := t.Client.Get(ctx, client.ObjectKey{Namespace: t.Namespace, Name: secret}, &s); err != nil {
			return fmt.Errorf("read the password of sa from Secret %s: %w", secret, err)
		}

		t.password = textfile.SharedPassword(s.Data[key])
	}

	return err
}

// secondariesThatCopy returns the replicas that copy the primary's logins, and where the logins are once they have.
func (t *target) secondariesThatCopy() (names []string, where string) {
	switch {
	case t.Group == nil:
		return nil, "they are on " + t.primary
	case t.contained != "":
		return nil, "they are in " + t.contained.Master() + ", which is a database of the group"
	case t.Group.Spec.ServerObjects != nil && t.Group.Spec.ServerObjects.Logins == v1alpha1.ServerObjectsReport:
		return nil, "they are on " + t.primary + " only, because spec.serverObjects.logins is Report"
	}

	for i, r := range t.Group.Replicas() {
		if name := t.Group.ReplicaNames()[i]; name != t.primary &&
			!t.Group.Leaves(i) &&
			r.AvailabilityMode != v1alpha1.ConfigurationOnly {
			names = append(names, name)
		}
	}

	return names, "they are on every replica"
}

// withSession opens a session with a replica. The API server and the kubelet authenticate the tunnel, so the
// certificate adds nothing.
func (t *target) withSession(ctx context.Context, replica string, do func(mssql.Conn) error) error {
	config, err := t.Factory.RESTConfig()
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()

	tunnel, err := cluster.OpenTunnel(ctx, config, t.Namespace, replica, cmp.Or(t.port, v1alpha1.PortTDS))
	if err != nil {
		return err
	}

	defer tunnel.Close()

	login := mssql.Login{User: t.login, Password: fixedPassword(t.password)}
	if t.contained != "" {
		login.Database = t.contained.Master()
	}

	c, err := (&mssql.Dialer{AppName: appName}).Dial(ctx, tunnel.Addr(), login)
	if err != nil {
		return exit.With(exit.Of(err), "--target-login names another login",
			fmt.Errorf("cannot log in to %s as %s: %w", replica, t.login, err))
	}

	defer func() { _ = c.Close() }()

	if t.contained != "" {
		if row, err := mssql.FirstRow(c.Query(ctx, tsql.Inside())); err != nil ||
			row == nil ||
			!row.Bool(tsql.InsideColumn) {
			return cmp.Or(err, exit.Errorf(exit.Refused, t.Command("status", t.Name),
				"the session on %s is not inside the contained group", replica))
		}
	}

	return do(c)
}

func (t *target) readLogins(ctx context.Context, replica string) (s loginimport.Server, err error) {
	err = t.withSession(ctx, replica, func(c mssql.Conn) error {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()

		if s, err = loginimport.Read(ctx, c); err != nil {
			return fmt.Errorf("cannot read the logins of %s: %w", replica, err)
		}

		return nil
	})

	return s, err
}
