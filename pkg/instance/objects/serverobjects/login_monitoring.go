//go:build linux

package serverobjects

import (
	"context"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// runMonitoringTask maintains or deletes the login for monitoring tools on the primary, from which the secondaries copy
// it. A contained group has it both inside and outside, because a tool's connection string decides where the tool logs
// in.
func (cp *Copier) runMonitoringTask(ctx context.Context, task ag.LoginTask) (*ag.LoginResult, error) {
	if err := cp.requirePrimary(); err != nil {
		return nil, err
	}

	result := &ag.LoginResult{SID: ag.SIDOfMonitoring}
	reconcileSide := func(dial func(context.Context) (mssql.Conn, error), copied bool) error {
		conn, err := dial(ctx)
		if err != nil {
			return err
		}

		defer func() { _ = conn.Close() }()

		return applicationLogin{copier: cp, conn: conn, task: task}.reconcileMonitoring(ctx, copied, result)
	}
	// Each side gets its new password, or loses its rights, even if the other fails.
	err := reconcileSide(cp.DialSysadmin, cp.Config.Group != "")
	if cp.Config.Contained {
		if inside := reconcileSide(cp.dialInside, false); err == nil {
			err = inside
		}
	}

	return result, err
}

// reconcileMonitoring creates, changes or drops the login for monitoring tools among the logins that the session sees.
// If these are copied to the secondaries, it adds the replicas that lag to result.
func (a applicationLogin) reconcileMonitoring(ctx context.Context, copied bool, result *ag.LoginResult) error {
	have, err := a.findMonitoring(ctx)
	if err == nil && !a.task.Delete {
		have, err = a.ensureMonitoringLogin(ctx, have)
	}

	if err != nil || have.SID == "" {
		return err
	}

	want, denied := objectsync.WantedMonitoringLogin(have, a.task)
	if len(objectsync.Differences(have, want)) > 0 {
		if err := execSecret(ctx, a.conn, tsql.ChangeLogin(have, want)); err != nil {
			return err
		}

		a.copier.Log.Info("Login for monitoring tools was changed",
			"login", want.Name, "changed", objectsync.Differences(have, want))
	}

	if copied {
		result.ReplicasBehind, result.ReplicasNotSyncing = a.copier.findLaggingReplicas(want)
	}

	switch {
	case !a.task.Delete && len(denied) > 0:
		return ag.NewPersonError(ag.ReasonLoginRefused, "login %s is denied %s. Revoke that with T-SQL",
			want.Name, strings.Join(denied, " and "))
	case !a.task.Delete && want.Disabled:
		return ag.NewPersonError(ag.ReasonLoginRefused, "login %s is disabled. Enable it with T-SQL", want.Name)
	// A secondary cannot drop a login that is in use, so the login must lose its rights on all replicas first.
	case !a.task.Delete, copied && len(result.ReplicasBehind) > 0:
		return nil
	}

	err = a.exec(ctx, tsql.DropLogin(want))
	if e := mssql.AsError(err); slices.ContainsFunc(loginInUse, e.Has) {
		return ag.NewPersonError(ag.ReasonInUse,
			"login %s has lost its rights on the server, and is dropped when it is no longer in use: %s",
			want.Name, e.Message)
	}

	return err
}

// findMonitoring returns the login for monitoring tools, or the zero value if it does not exist.
func (a applicationLogin) findMonitoring(ctx context.Context) (ag.Login, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	all, err := readLogins(ctx, a.conn)
	l, _ := findCounterpart(all.Logins, ag.Login{Kind: ag.LoginSQL, SID: ag.SIDOfMonitoring})

	return l, err
}

// ensureMonitoringLogin creates the login or sets its password, and returns it. It fails if another login
// has the wanted name.
func (a applicationLogin) ensureMonitoringLogin(ctx context.Context, have ag.Login) (ag.Login, error) {
	named, err := a.findLogin(ctx)
	if err != nil {
		return have, err
	}

	nameTaken := named.Name != "" && named.SID != ag.SIDOfMonitoring

	passwordIsCurrent := false
	statement := tsql.CreateApplicationLogin(a.task.Name, string(a.task.Password), ag.SIDOfMonitoring)
	if have.SID != "" {
		statement = tsql.SetLoginPassword(have.Name, string(a.task.Password))
		if passwordIsCurrent, err = a.hasPassword(ctx, have, a.task.Password); err != nil {
			return have, err
		}
	}

	if !passwordIsCurrent && (have.SID != "" || !nameTaken) {
		if err := a.exec(ctx, statement.Text()); err != nil {
			return have, a.redactRefusal(err)
		}

		have, err = a.findMonitoring(ctx)
	}

	if nameTaken {
		return have, ag.NewPersonError(ag.ReasonNameTaken,
			"the server has another login or role %s, which the operator does not take over. "+
				"Drop it, or choose another spec.monitoringLogin.name", named.Name)
	}

	return have, err
}
