//go:build linux

package serverobjects

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// followLogins makes the logins of this server equal to the primary's.
func (cp *Copier) followLogins(ctx context.Context, s *local.SysadminSession, primary string, fresh bool) error {
	if cp.HasLease() {
		a := cp.leaseState()
		if a.Record == nil || a.GrantedEpoch > 0 {
			return nil
		}

		primary = a.Record.Holder.Replica
	}

	if primary == "" || strings.EqualFold(primary, cp.Identity.Pod) {
		return nil
	}

	now := cp.Clock.Now().Mono

	record := cp.LoginRecord()
	list, err := cp.requestList(ctx, primary, managerapi.ObjectsRequest{
		Epoch:    record.Epoch,
		Revision: cp.logins.appliedList.Revision,
		Fresh:    fresh,
	})
	switch {
	case managerapi.Unsupported(err):
		cp.logins.withLock(func(l *loginCopies) { l.comparedSinceStart = true })

		return fmt.Errorf("%s runs an older instance manager, which does not tell its logins: restart that replica",
			primary)
	case err != nil:
		return err
	case list.Revision == "" && now-cp.logins.appliedAt < recompareInterval && !fresh:
		return nil
	case list.Revision != "" && (!list.Primary || list.Epoch < record.Epoch):
		return nil // the sender is not the primary yet, or is a former primary
	case list.Revision == "":
		list = cp.logins.appliedList
	}

	// Store the revision only after the list is applied: the next request sends it to the primary as a confirmation.
	if err := cp.applyPrimaryList(ctx, s, list); err != nil {
		return err
	}

	cp.logins.appliedList = list
	cp.logins.appliedAt = now

	return nil
}

// applyPrimaryList applies the plan and compares again until no action is left, because two logins may have to
// swap their names.
func (cp *Copier) applyPrimaryList(ctx context.Context, s *local.SysadminSession, list objectsync.List) error {
	c, err := s.Open(ctx)
	if err != nil {
		return err
	}

	t := actionResults{
		attempted: map[string]objectsync.Action{},
		failed:    map[string]ag.LoginDifference{},
		notices:   map[string][]string{},
	}
	for range 6 {
		here, err := readLogins(ctx, c)
		if err != nil {
			return err
		}

		record := cp.LoginRecord()
		mode := cp.LoginMode()
		if !record.Begun {
			cp.alignSAHash(list.Logins, here.Logins)

			if v := cp.View.Snapshot(); mode == objectsync.Sync && v.Local.Role == ag.RoleNone {
				mode = objectsync.Overwrite // on a new replica, all existing logins were created by SQL Server
			}
		}

		plan := objectsync.Plan(list, here, record, mode)
		plan.Record.Complete = record.Complete
		if len(plan.Lost) > 0 {
			cp.Log.Warn("LoginChangeLost: changes of the last seconds before the failover are not on the new primary",
				"logins", plan.Lost)
			t.notices[ag.NoticeChangeLost] = plan.Lost
		}

		for _, reason := range slices.Sorted(maps.Keys(t.notices)) {
			plan.Record = plan.Record.Tell(cp.Clock.Now().Wall, reason, t.notices[reason])
		}

		clear(t.notices)

		if err := cp.saveLoginRecord(plan.Record); err != nil {
			return err
		}

		todo := slices.DeleteFunc(plan.Actions, func(a objectsync.Action) bool {
			_, known := t.failed[actionKey(a)]
			return known
		})
		if err := cp.applyActions(ctx, c, todo, t); err != nil {
			return err
		}

		if len(todo) > 0 {
			continue
		}

		plan.Record.Complete = list.Complete
		if err := cp.saveLoginRecord(plan.Record); err != nil {
			return err
		}

		for _, f := range t.failed {
			plan.Differences = append(plan.Differences, f)
		}

		slices.SortFunc(plan.Differences, func(a, b ag.LoginDifference) int {
			return strings.Compare(a.Login+a.What, b.Login+b.What)
		})

		known := map[string]bool{}
		for _, k := range plan.Record.Known {
			known[k.SID+k.Role] = true
		}

		own := slices.DeleteFunc(here.Logins, func(l ag.Login) bool {
			return !known[l.SID] && (l.Kind != ag.LoginRole || !known[strings.ToLower(l.Name)])
		})
		told := objectsync.List{
			Epoch:    plan.Record.Epoch,
			Complete: plan.Record.Complete,
			Logins:   plan.Record.AtHome(own),
			Dropped:  plan.Record.Dropped,
		}

		messages, jobs, err := cp.jobs.followJobs(ctx, c, list, here.Logins, &told)
		if err != nil {
			return err
		}

		cp.publishList(told)
		cp.NoteSASecret(here.Logins)
		cp.recordStatus(len(own), plan.Record.Complete, append(plan.Differences, messages...), jobs)
		cp.logins.withLock(func(l *loginCopies) { l.comparedSinceStart = true })

		return nil
	}

	return errors.New("the logins do not become equal to the primary's: another client changes them")
}

// actionResults holds the attempted and the failed actions of one comparison, by action key.
type actionResults struct {
	attempted map[string]objectsync.Action
	failed    map[string]ag.LoginDifference
	// notices holds the login names to report to the user, by notice reason.
	notices map[string][]string
}

// applyActions applies the actions and records in t those that SQL Server rejects. It returns early, with an error,
// only if the session fails or the server has become the primary.
func (cp *Copier) applyActions(ctx context.Context, c mssql.Conn, todo []objectsync.Action, t actionResults) error {
	for _, a := range todo {
		if v := cp.View.Snapshot(); v.LocalKnown && v.Local.Role == ag.RolePrimary {
			return errors.New("the server has become the primary")
		}

		k := actionKey(a)
		name := cmp.Or(a.Login.Name, a.Local.Name)
		if reflect.DeepEqual(t.attempted[k], a) {
			t.failed[k] = ag.LoginDifference{
				Login: name,
				What: "differs in " + strings.Join(objectsync.Differences(a.Local, a.Login), ", ") +
					": SQL Server accepts the change and does not make it",
			}

			continue
		}

		t.attempted[k] = a
		reason, told, err := cp.applyAction(ctx, c, a)
		if reason != "" {
			t.notices[reason] = append(t.notices[reason], told)
		}

		if err != nil {
			if mssql.AsError(err).Kind != ag.ErrMsg {
				return err
			}

			t.failed[k] = ag.LoginDifference{Login: name, What: "cannot " + string(a.Do) + ": " + err.Error()}
		}
	}

	return nil
}

func actionKey(a objectsync.Action) string {
	return string(a.Do) + a.Login.SID + a.Login.Name + "/" + a.Local.SID + a.Local.Name
}

// alignSAHash copies the primary's hash of the sa password into ours if both hashes match the password in the Secret.
// Each server salts its own hash, so the first comparison otherwise finds a false difference.
func (cp *Copier) alignSAHash(theirs, ours []ag.Login) {
	ofSA := func(l ag.Login) bool { return l.SID == ag.SIDOfSA }

	i := slices.IndexFunc(theirs, ofSA)
	j := slices.IndexFunc(ours, ofSA)
	if i < 0 || j < 0 || slices.Equal(theirs[i].Hash, ours[j].Hash) {
		return
	}

	password, err := local.ReadPassword(cp.Options.SAPasswordFile)
	if err == nil && theirs[i].Hash.Of(password) && ours[j].Hash.Of(password) {
		ours[j].Hash = theirs[i].Hash
	}
}

// execSecret runs a statement that contains a password or its hash. It replaces an error message that may
// quote the hash.
func execSecret(ctx context.Context, c mssql.Conn, statement tsql.Secret) error {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()

	err := c.Exec(ctx, statement.Text())
	if e := mssql.AsError(err); e != nil && strings.Contains(e.Message, "0x") {
		return &ag.Error{
			Kind:    e.Kind,
			Number:  e.Number,
			All:     e.All,
			Message: "SQL Server does not accept the statement",
		}
	}

	return err
}

// msgMustChange is the error for changing the policy or the hash of a login that must change its password.
const msgMustChange = 15128

// alterLogin applies an Alter action. If MUST_CHANGE on the local login blocks the change, it clears that
// option and tries again.
func alterLogin(ctx context.Context, c mssql.Conn, a objectsync.Action) error {
	err := execSecret(ctx, c, tsql.ChangeLogin(a.Local, a.Login))
	if !mssql.AsError(err).Has(msgMustChange) {
		return err
	}

	password, err := local.RandomPassword() // setting any password clears MUST_CHANGE
	if err != nil {
		return err
	}

	if err := execSecret(ctx, c, tsql.SetLoginPassword(a.Local.Name, password)); err != nil {
		return err
	}

	a.Local.Hash = nil

	return execSecret(ctx, c, tsql.ChangeLogin(a.Local, a.Login))
}

// applyAction applies one action. If the user must be notified, it returns the notice reason and the login's name.
func (cp *Copier) applyAction(ctx context.Context, c mssql.Conn, a objectsync.Action) (reason, name string, err error) {
	exec := func(batch string) error {
		ctx, cancel := context.WithTimeout(ctx, loginTimeout)
		defer cancel()

		return c.Exec(ctx, batch)
	}
	switch a.Do {
	case objectsync.Create:
		return "", "", cp.logins.creator.createLogin(ctx, c, cp.DialSysadmin, a.Login)
	case objectsync.Alter:
		return "", "", alterLogin(ctx, c, a)
	case objectsync.Drop:
		err := exec(tsql.DropLogin(a.Local))
		if err != nil && !a.Local.Disabled && a.Local.Kind != ag.LoginRole {
			err = errors.Join(err, exec(tsql.DisableLogin(a.Local.Name)))
		}

		if err != nil {
			return "", "", err
		}

		cp.Log.Info("LoginDropped: a person has dropped it on the primary", "login", a.Local.Name)

		return ag.NoticeDropped, a.Local.Name, nil
	case objectsync.Aside:
		if a.MayDrop && exec(tsql.DropLogin(a.Local)) == nil {
			return "", "", nil
		}

		free := objectsync.AsideName(a.Local)
		if err := exec(tsql.RenameLogin(a.Local, free)); err != nil {
			return "", "", err
		}

		if !a.Disable {
			return "", "", nil // a later action gives the login the name that it has on the primary
		}

		cp.Log.Warn("LoginReplaced: the login had another SID than the primary's",
			"login", a.Local.Name, "renamed", free)

		if a.Local.Kind != ag.LoginRole {
			err = exec(tsql.DisableLogin(free))
		}

		return ag.NoticeReplaced, free, err
	}

	return "", "", nil
}
