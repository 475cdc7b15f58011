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
func (cp *Copier) followLogins(ctx context.Context, session *local.SysadminSession, primary string, fresh bool) error {
	if cp.HasLease() {
		leaseState := cp.leaseState()
		if leaseState.Record == nil || leaseState.GrantedEpoch > 0 {
			return nil
		}

		primary = leaseState.Record.Holder.Replica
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
	case managerapi.IsUnsupported(err):
		cp.logins.withLock(func(l *loginCopies) { l.comparedSinceStart = true })

		return fmt.Errorf("%s runs an older instance manager, which does not tell its logins: restart that replica",
			primary)
	case err != nil:
		return err
		// An empty revision means that the primary's list has not changed.
	case list.Revision == "" && now-cp.logins.appliedAt < recompareInterval && !fresh:
		return nil
	case list.Revision != "" && (!list.Primary || list.Epoch < record.Epoch):
		return nil // the sender is not the primary yet, or is a former primary
	case list.Revision == "":
		list = cp.logins.appliedList
	}

	// Store the revision only after the list is applied: the next request sends it to the primary as a confirmation.
	if err := cp.applyPrimaryList(ctx, session, list); err != nil {
		return err
	}

	cp.logins.appliedList = list
	cp.logins.appliedAt = now

	return nil
}

// applyPrimaryList applies the plan and compares again until no action is left, because two logins may have to
// swap their names.
func (cp *Copier) applyPrimaryList(ctx context.Context, session *local.SysadminSession, list objectsync.List) error {
	conn, err := session.Open(ctx)
	if err != nil {
		return err
	}

	results := actionResults{
		attempted: map[string]objectsync.Action{},
		failed:    map[string]ag.LoginDifference{},
		notices:   map[string][]string{},
	}
	const maxPasses = 6
	for range maxPasses {
		here, err := readLogins(ctx, conn)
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
			results.notices[ag.NoticeChangeLost] = plan.Lost
		}

		for _, reason := range slices.Sorted(maps.Keys(results.notices)) {
			plan.Record = plan.Record.WithNotice(cp.Clock.Now().Wall, reason, results.notices[reason])
		}

		clear(results.notices)

		if err := cp.saveLoginRecord(plan.Record); err != nil {
			return err
		}

		todo := slices.DeleteFunc(plan.Actions, func(a objectsync.Action) bool {
			_, known := results.failed[actionKey(a)]
			return known
		})
		if err := cp.applyActions(ctx, conn, todo, results); err != nil {
			return err
		}

		if len(todo) > 0 {
			continue
		}

		plan.Record.Complete = list.Complete
		if err := cp.saveLoginRecord(plan.Record); err != nil {
			return err
		}

		for _, f := range results.failed {
			plan.Differences = append(plan.Differences, f)
		}

		return cp.finishComparison(ctx, conn, list, here, plan.Record, plan.Differences)
	}

	return errors.New("the logins do not become equal to the primary's: another client changes them")
}

// finishComparison runs once no action on logins is left. It applies the primary's jobs and messages, publishes this
// server's own list, and records the remaining differences in the status.
func (cp *Copier) finishComparison(
	ctx context.Context,
	conn mssql.Conn,
	primaryList objectsync.List,
	here objectsync.Server,
	record objectsync.Record,
	differences []ag.LoginDifference,
) error {
	slices.SortFunc(differences, func(a, b ag.LoginDifference) int {
		return strings.Compare(a.Login+a.What, b.Login+b.What)
	})

	// The record knows a login by its SID, and a role by its name.
	known := map[string]bool{}
	for _, k := range record.Known {
		known[k.SID+k.Role] = true
	}

	knownLogins := slices.DeleteFunc(here.Logins, func(l ag.Login) bool {
		return !known[l.SID] && (l.Kind != ag.LoginRole || !known[strings.ToLower(l.Name)])
	})
	ownList := objectsync.List{
		Epoch:    record.Epoch,
		Complete: record.Complete,
		Logins:   record.WithIntendedDatabases(knownLogins),
		Dropped:  record.Dropped,
	}

	messages, jobs, err := cp.jobs.followJobs(ctx, conn, primaryList, here.Logins, &ownList)
	if err != nil {
		return err
	}

	cp.publishList(ownList)
	cp.RecordSASecretIfApplied(here.Logins)
	cp.recordStatus(len(knownLogins), record.Complete, append(differences, messages...), jobs)
	cp.logins.withLock(func(l *loginCopies) { l.comparedSinceStart = true })

	return nil
}

// actionResults holds the attempted and the failed actions of one comparison, by action key.
type actionResults struct {
	attempted map[string]objectsync.Action
	failed    map[string]ag.LoginDifference
	// notices holds the login names to report to the user, by notice reason.
	notices map[string][]string
}

// applyActions applies the actions, and records in results those that SQL Server rejects. It returns early, with an
// error, only if the session fails or the server has become the primary.
func (cp *Copier) applyActions(
	ctx context.Context,
	conn mssql.Conn,
	todo []objectsync.Action,
	results actionResults,
) error {
	for _, action := range todo {
		if v := cp.View.Snapshot(); v.LocalKnown && v.Local.Role == ag.RolePrimary {
			return errors.New("the server has become the primary")
		}

		key := actionKey(action)
		name := cmp.Or(action.Login.Name, action.Local.Name)
		if reflect.DeepEqual(results.attempted[key], action) { // it was applied in an earlier pass, without effect
			results.failed[key] = ag.LoginDifference{
				Login: name,
				What: "differs in " + strings.Join(objectsync.Differences(action.Local, action.Login), ", ") +
					": SQL Server accepts the change and does not make it",
			}

			continue
		}

		results.attempted[key] = action
		reason, noticeName, err := cp.applyAction(ctx, conn, action)
		if reason != "" {
			results.notices[reason] = append(results.notices[reason], noticeName)
		}

		if err != nil {
			if mssql.AsError(err).Kind != ag.ErrMsg {
				return err
			}

			results.failed[key] = ag.LoginDifference{
				Login: name,
				What:  "cannot " + string(action.Do) + ": " + err.Error(),
			}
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
	if err == nil && theirs[i].Hash.Matches(password) && ours[j].Hash.Matches(password) {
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
func alterLogin(ctx context.Context, conn mssql.Conn, action objectsync.Action) error {
	err := execSecret(ctx, conn, tsql.ChangeLogin(action.Local, action.Login))
	if !mssql.AsError(err).Has(msgMustChange) {
		return err
	}

	password, err := local.RandomPassword() // setting any password clears MUST_CHANGE
	if err != nil {
		return err
	}

	if err := execSecret(ctx, conn, tsql.SetLoginPassword(action.Local.Name, password)); err != nil {
		return err
	}

	action.Local.Hash = nil

	return execSecret(ctx, conn, tsql.ChangeLogin(action.Local, action.Login))
}

// applyAction applies one action. If the user must be notified, it returns the notice reason and the login's name.
func (cp *Copier) applyAction(
	ctx context.Context,
	conn mssql.Conn,
	action objectsync.Action,
) (reason, name string, err error) {
	exec := func(batch string) error {
		ctx, cancel := context.WithTimeout(ctx, loginTimeout)
		defer cancel()

		return conn.Exec(ctx, batch)
	}
	switch action.Do {
	case objectsync.Create:
		return "", "", cp.logins.creator.createLogin(ctx, conn, cp.DialSysadmin, action.Login)
	case objectsync.Alter:
		return "", "", alterLogin(ctx, conn, action)
	case objectsync.Drop:
		err := exec(tsql.DropLogin(action.Local))
		if err != nil && !action.Local.Disabled && action.Local.Kind != ag.LoginRole {
			err = errors.Join(err, exec(tsql.DisableLogin(action.Local.Name)))
		}

		if err != nil {
			return "", "", err
		}

		cp.Log.Info("LoginDropped: a person has dropped it on the primary", "login", action.Local.Name)

		return ag.NoticeDropped, action.Local.Name, nil
	case objectsync.RenameAside:
		if action.MayDrop && exec(tsql.DropLogin(action.Local)) == nil {
			return "", "", nil
		}

		asideName := objectsync.ReplacedLoginName(action.Local)
		if err := exec(tsql.RenameLogin(action.Local, asideName)); err != nil {
			return "", "", err
		}

		if !action.Disable {
			return "", "", nil // a later action gives the login the name that it has on the primary
		}

		cp.Log.Warn("LoginReplaced: the login had another SID than the primary's",
			"login", action.Local.Name, "renamed", asideName)

		if action.Local.Kind != ag.LoginRole {
			err = exec(tsql.DisableLogin(asideName))
		}

		return ag.NoticeReplaced, asideName, err
	}

	return "", "", nil
}
