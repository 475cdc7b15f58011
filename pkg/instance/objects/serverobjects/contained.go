//go:build linux

package serverobjects

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// SQL Server replicates the logins and jobs inside a contained group. What is left to do is to get logins in there.

// insideTimeout is how long the inside of a group may be unreachable before that is reported. A new
// primary must recover it first.
const insideTimeout = time.Minute

// dialInside opens the session for the logins of applications. It waits for a restore, whose logins must
// be there first.
func (cp *Copier) dialInside(ctx context.Context) (mssql.Conn, error) {
	if cp.Restoring != nil && cp.Restoring() {
		return nil, &ag.Error{
			Kind:    ag.ErrUnreachable,
			Message: "waiting for the logins of the contained group to be restored",
		}
	}

	return cp.DialInside(ctx)
}

// Admit copies the server's logins that have a user in a database into the contained group. Call it
// before the database joins, when they lose access to it. It changes no login that the group has, and
// returns one sentence for each that it could not copy.
func (cp *Copier) Admit(ctx context.Context, database string) (refused []string, err error) {
	outside := cp.NewSysadminSession()
	inside := local.SessionOf(cp.dialInside)
	defer outside.Close()
	defer inside.Close()

	out, theirs, err := openLogins(ctx, outside)
	if err != nil {
		return nil, err
	}

	in, ours, err := openLogins(ctx, inside)
	if err != nil {
		return nil, err
	}

	users, err := firstRows(ctx, out, "the users of database "+database, tsql.UserSIDs(database))
	if err != nil {
		return nil, err
	}

	var sids []string
	for _, u := range users {
		sids = append(sids, hexOf(u.Bytes("sid")))
	}

	needed := objectsync.Admitted(theirs, ours, sids)
	hashes := map[string]string{}

	if len(needed) == 0 {
		return nil, nil
	}

	for _, l := range needed {
		hashes[l.SID] = hexOf(l.Hash)
		cp.Log.Info("Login is copied into the contained group", "login", l.Name, "database", database)
	}

	w := SetWriter{Conn: in, Dial: cp.dialInside}
	err = w.Logins(ctx, needed, hashes)
	for _, text := range w.Refused {
		refused = append(refused, strings.Replace(text, notRestored, " cannot be copied into the contained group: ", 1))
	}

	return refused, err
}

func openLogins(ctx context.Context, s *local.SysadminSession) (mssql.Conn, []ag.Login, error) {
	c, err := s.Open(ctx)
	if err != nil {
		return nil, nil, err
	}

	server, err := readLogins(ctx, c)

	return c, server.Logins, err
}

// InsideLoop keeps, on the primary of a contained group, the login of the instance managers and the
// password of sa, until ctx ends.
// The group's sa is a copy from the day of its creation: without this, a password would stay valid after its rotation.
func (cp *Copier) InsideLoop(ctx context.Context) {
	var applied ag.Login
	var next, failing time.Duration
	for cp.Config.Contained && cp.Pause(ctx, cp.Timing().Renew) {
		v, now, sa := cp.View.Snapshot(), cp.Clock.Now().Mono, cp.publishedSA()
		cp.machineKeyProblem.Store(new(volume.OtherMachineKey(cp.Options, cp.Config, cp.Identity.Pod)))

		if !v.Accepted || !v.Serving() || !v.LocalKnown || v.Local.Role != ag.RolePrimary {
			next = 0
			failing = 0
			cp.insideProblem.Store(nil)

			continue
		}

		if now < next && reflect.DeepEqual(sa, applied) {
			continue
		}

		err := cp.syncInsideSA(ctx, sa)
		cp.LogOnce("logins inside the contained group", err)

		switch {
		case err == nil:
			applied = sa
			next = now + recompareInterval
			failing = 0
			cp.insideProblem.Store(nil)
		case failing == 0:
			failing = now
		case now-failing >= insideTimeout:
			// each try can leave failed logins in the error log
			applied = sa
			next = now + recompareInterval
			cp.insideProblem.Store(new("cannot manage the logins inside the contained group: " + err.Error()))
		}
	}
}

// InsideProblems returns what keeps this replica from serving its contained group: another machine key, or no way in.
func (cp *Copier) InsideProblems() (problems []string) {
	for _, p := range []*string{cp.machineKeyProblem.Load(), cp.insideProblem.Load()} {
		if p != nil && *p != "" {
			problems = append(problems, *p)
		}
	}

	return problems
}

// publishedSA returns the zero value until this primary has read its logins.
func (cp *Copier) publishedSA() (sa ag.Login) {
	cp.logins.withLock(func(l *loginCopies) {
		if i := slices.IndexFunc(l.logins, isSA); l.primary && i >= 0 {
			sa = l.logins[i]
		}
	})

	return sa
}

func isSA(l ag.Login) bool { return l.SID == ag.SIDOfSA }

func (cp *Copier) syncInsideSA(ctx context.Context, outside ag.Login) error {
	s := cp.NewInsideSession()
	defer s.Close()

	c, all, err := openLogins(ctx, s)
	i := slices.IndexFunc(all, isSA)
	if err != nil || i < 0 || !isSA(outside) {
		return err
	}

	if want := objectsync.InsideSA(all[i], outside); !reflect.DeepEqual(want, all[i]) {
		return execSecret(ctx, c, tsql.ChangeLogin(all[i], want))
	}

	return nil
}

// DefaultDatabases gives the logins that [SetWriter.Logins] has left with master their default databases,
// where those exist now.
func (w *SetWriter) DefaultDatabases(ctx context.Context, all []ag.Login) error {
	here, err := readLogins(ctx, w.Conn)
	for _, l := range all {
		has, exists := findCounterpart(here.Logins, l)
		if err == nil &&
			exists &&
			has.Database == "master" &&
			l.Database != has.Database &&
			slices.Contains(here.Databases, l.Database) {
			want := has
			want.Database = l.Database
			err = w.recordIfRefused("the default database of login "+l.Name,
				execSecret(ctx, w.Conn, tsql.ChangeLogin(has, want)))
		}
	}

	return err
}
