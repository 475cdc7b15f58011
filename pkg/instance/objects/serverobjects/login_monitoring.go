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

// runMonitoringTask keeps or deletes the login for monitoring tools on the primary, from which the secondaries copy it.
// A contained group has it on both sides, because a tool's connection string decides on which it logs in.
func (cp *Copier) runMonitoringTask(ctx context.Context, t ag.LoginTask) (*ag.LoginResult, error) {
	if err := cp.requirePrimary(); err != nil {
		return nil, err
	}

	r := &ag.LoginResult{SID: ag.SIDOfMonitoring}
	side := func(dial func(context.Context) (mssql.Conn, error), copied bool) error {
		c, err := dial(ctx)
		if err != nil {
			return err
		}

		defer func() { _ = c.Close() }()

		return applicationLogin{copier: cp, conn: c, task: t}.reconcileMonitoring(ctx, copied, r)
	}
	// Each side gets its new password, or loses its rights, even if the other fails.
	err := side(cp.DialSysadmin, cp.Config.Group != "")
	if cp.Config.Contained {
		if inside := side(cp.dialInside, false); err == nil {
			err = inside
		}
	}

	return r, err
}

// reconcileMonitoring does that for the logins that the session sees. If they are copied, it adds the
// replicas that lag to r.
func (a applicationLogin) reconcileMonitoring(ctx context.Context, copied bool, r *ag.LoginResult) error {
	have, err := a.findMonitoring(ctx)
	if err == nil && !a.task.Delete {
		have, err = a.ensureMonitoringLogin(ctx, have)
	}

	if err != nil || have.SID == "" {
		return err
	}

	want, denied := objectsync.Monitoring(have, a.task)
	if len(objectsync.Differences(have, want)) > 0 {
		if err := execSecret(ctx, a.conn, tsql.ChangeLogin(have, want)); err != nil {
			return err
		}

		a.copier.Log.Info("Login for monitoring tools was changed",
			"login", want.Name, "changed", objectsync.Differences(have, want))
	}

	if copied {
		r.Behind, r.Silent = a.copier.findLaggingReplicas(want)
	}

	switch {
	case !a.task.Delete && len(denied) > 0:
		return ag.NeedPerson(ag.ReasonLoginRefused, "login %s is denied %s. Revoke that with T-SQL",
			want.Name, strings.Join(denied, " and "))
	case !a.task.Delete && want.Disabled:
		return ag.NeedPerson(ag.ReasonLoginRefused, "login %s is disabled. Enable it with T-SQL", want.Name)
	// a secondary cannot drop a login that is in use, so it must lose its rights first
	case !a.task.Delete, copied && len(r.Behind) > 0:
		return nil
	}

	err = a.exec(ctx, tsql.DropLogin(want))
	if e := mssql.AsError(err); slices.ContainsFunc(loginInUse, e.Has) {
		return ag.NeedPerson(ag.ReasonInUse,
			"login %s has lost its rights on the server, and is dropped when it is no longer in use: %s",
			want.Name, e.Message)
	}

	return err
}

// findMonitoring returns the zero value if the login does not exist.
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

	taken := named.Name != "" && named.SID != ag.SIDOfMonitoring

	current := false
	statement := tsql.CreateApplicationLogin(a.task.Name, string(a.task.Password), ag.SIDOfMonitoring)
	if have.SID != "" {
		statement = tsql.SetLoginPassword(have.Name, string(a.task.Password))
		if current, err = a.hasPassword(ctx, have, a.task.Password); err != nil {
			return have, err
		}
	}

	if !current && (have.SID != "" || !taken) {
		if err := a.exec(ctx, statement.Text()); err != nil {
			return have, a.redactRefusal(err)
		}

		have, err = a.findMonitoring(ctx)
	}

	if taken {
		return have, ag.NeedPerson(ag.ReasonNameTaken,
			"the server has another login or role %s, which the operator does not take over. "+
				"Drop it, or choose another spec.monitoringLogin.name", named.Name)
	}

	return have, err
}
