package database

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// addOptions of one call.
type addOptions struct {
	change.Call
	database string
	scripts  scriptFiles
}

// Run adds the database.
func (o *addOptions) Run(ctx context.Context) error {
	add := declared.Add[*v1alpha1.SQLServerDatabase]{Object: o.findObject, Plan: o.addToPlan, Follow: o.waitUntilReady}
	if len(o.scripts.paths) > 0 {
		add.Object = o.findObjectWithScripts
		add.Beside = o.scripts.configMaps
		add.Before = func(ctx context.Context, d *v1alpha1.SQLServerDatabase) error {
			return o.scripts.writeConfigMaps(ctx, &o.Call, d)
		}
	}

	return add.Run(ctx, &o.Call, o.database)
}

// findObjectWithScripts is object with the scripts of --init.
func (o *addOptions) findObjectWithScripts(ctx context.Context) (seen, want *v1alpha1.SQLServerDatabase, err error) {
	if seen, want, err = o.findObject(ctx); err != nil {
		return nil, nil, err
	}

	if run := want.Status.Init; run != nil && run.Phase == v1alpha1.InitFailed {
		what := "its init scripts have failed"
		if c := meta.FindStatusCondition(want.Status.Conditions, v1alpha1.ConditionReady); c != nil &&
			c.Reason == v1alpha1.ReasonInitFailed {
			what = status.FirstSentence(c.Message)
		}

		again := append([]string{o.Name, o.database, "--again", "--init"}, o.scripts.paths...)
		if o.scripts.encoding != "" {
			again = append(again, "--encoding", o.scripts.encoding)
		}

		return nil, nil, exit.Errorf(exit.Refused,
			"to drop the unfinished database and run these scripts: "+o.Command("database init", again...),
			"cannot add database %s again: %s", o.database, what)
	}

	want = want.DeepCopy()
	want.Spec.InitScripts = o.scripts.scriptRefs(want.Name)

	return seen, want, nil
}

// findObject finds the database's object, nil when there is none, and says how it must be.
func (o *addOptions) findObject(ctx context.Context) (seen, want *v1alpha1.SQLServerDatabase, err error) {
	all, err := listDatabaseObjects(ctx, &o.Call)
	if err != nil {
		return nil, nil, err
	}

	if i := slices.IndexFunc(all, func(x v1alpha1.SQLServerDatabase) bool {
		return strings.EqualFold(x.DatabaseName(), o.database)
	}); i >= 0 {
		return &all[i], &all[i], nil
	}

	name, own, err := declared.NewName(ctx, &o.Call, &v1alpha1.SQLServerDatabaseList{}, o.database)
	if err != nil {
		return nil, nil, err
	}

	return nil, &v1alpha1.SQLServerDatabase{
		ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: o.Namespace},
		Spec:       v1alpha1.SQLServerDatabaseSpec{ServerRef: v1alpha1.ServerReference{Name: o.Name}, Name: own},
	}, nil
}

func (o *addOptions) addToPlan(_ *change.Result, p *change.Plan, d *v1alpha1.SQLServerDatabase) {
	p.Add("effect", "a database that exists keeps its data, owner and users; one that does not is created")
	o.scripts.addToPlan(p, d)

	if len(d.Spec.InitScripts) > 0 {
		p.Add("scripts", "they run once, and only if the database is created")
	}

	if o.Group != nil {
		p.Add("settings",
			"a group needs the recovery model FULL and AUTO_CLOSE OFF: the database gets them if it has others")
		p.Add("backup",
			"an existing database without a log chain is first backed up to the server's folder for backups")
		p.Add("after", "%s", o.describeBackups())
	}

	// The real call shows the price when it asks for consent.
	if ready := change.ReadyOf(d); ready != nil && needsConsent(ready.Reason) && o.Dry() {
		o.addPrice(p, ready)
	}
}

// describeBackups says who looks after the backups of a database in the group.
func (o *addOptions) describeBackups() string {
	const yours = "schedule full backups and log backups: only a log backup truncates the transaction log, and "
	switch b := o.Group.Spec.Backup.Effective(); {
	case b.Mode == v1alpha1.BackupExternal:
		return yours + "the operator schedules none"
	case slices.ContainsFunc(b.ExcludedDatabases, func(name string) bool {
		return strings.EqualFold(name, o.database)
	}):
		return yours + "it is excluded from the backups of the operator"
	case b.Mode == v1alpha1.BackupDiscardLog:
		return "the operator discards its transaction log, so nothing can be restored"
	}

	return "the operator backs it up, like the other databases"
}

// addPrice adds what a person consents to. The operator's message ends with the advice to run this command,
// which is left out.
func (o *addOptions) addPrice(p *change.Plan, ready *metav1.Condition) {
	p.Add("price", "%s", advice.BeforeAddDatabase(ready.Message))

	if ready.Reason == v1alpha1.ReasonDropped || ready.Reason == v1alpha1.ReasonHistoryUnknown {
		p.Add("effect", "a new, empty database %s is created", o.database)
	}

	p.Raise(change.Outage)
}

// needsConsent tells whether a reason waits for a person's yes.
func needsConsent(reason string) bool {
	return slices.Contains([]string{
		v1alpha1.ReasonJoinNeedsConsent, v1alpha1.ReasonRemoved, v1alpha1.ReasonDropped, v1alpha1.ReasonHistoryUnknown,
	}, reason)
}

// needsManualFix tells whether a person has to do something else than say yes.
func needsManualFix(reason string) bool {
	final := []string{
		v1alpha1.ReasonRestoreBlocked, v1alpha1.ReasonRestoreFailed, v1alpha1.ReasonDatabaseExists,
		v1alpha1.ReasonInitBlocked, v1alpha1.ReasonInitFailed,
		v1alpha1.ReasonDatabaseUnusable, v1alpha1.ReasonDatabaseOffline,
	}

	return reason == v1alpha1.ReasonConflict ||
		slices.Contains(final, reason) ||
		(ag.NeedsPerson(reason) && !needsConsent(reason))
}

// staleConditionPeriod is how long a condition from before this call may still name what the user has just solved.
const staleConditionPeriod = 20 * time.Second

// waitUntilReady waits until the database is where it belongs, and asks when that has a price. It ends when something
// else has to be done by a person.
func (o *addOptions) waitUntilReady(
	ctx context.Context,
	r *change.Result,
	d *v1alpha1.SQLServerDatabase,
	existed bool,
) error {
	began := o.Factory.Clock().Now()
	t := o.StartProgress(r)
	defer t.Stop()
	// The limit also covers the request.
	ctx, cancel := o.Limit(ctx)
	defer cancel()

	var id, before string
	if existed {
		before = d.Status.JoinBackup
	}

	return change.FollowObject(ctx, &o.Call, t, d, func(now *v1alpha1.SQLServerDatabase) (bool, error) {
		ready := meta.FindStatusCondition(now.Status.Conditions, v1alpha1.ConditionReady)
		last := now.Status.LastRequest
		heard := last != nil && last.ID == id
		answered := heard && last.Result != v1alpha1.RequestRunning

		fresh := heard || (id == "" && (!existed || o.Factory.Clock().Since(began) >= staleConditionPeriod))
		if b := now.Status.JoinBackup; b != "" && b != before {
			t.Warn("keep %s on the server until there is a newer full backup of database %s", b, o.database)
		}

		switch {
		case ready == nil || ready.ObservedGeneration != now.Generation:
			t.Step("waiting for the operator to look for the database")
		case id != "" && answered && last.Result != v1alpha1.RequestDone:
			return true, exit.Errorf(exit.Refused, "", "cannot add database %s: %s", o.database, last.Message)
		case ready.Status == metav1.ConditionTrue && (answered || (id == "" && !o.isKeptOutsideGroup(now))):
			for _, x := range now.Status.Differences {
				t.Warn("%s", x)
			}

			t.Done("%s", ready.Message)
			r.Result = change.ResultDone
			r.Message = ready.Message

			return true, nil
		case id == "" && (needsConsent(ready.Reason) || ready.Status == metav1.ConditionTrue):
			t.Stop()

			var err error
			if id, err = o.requestJoin(ctx, r, now, ready); err != nil {
				return true, err
			}
		case fresh && needsManualFix(ready.Reason):
			return true, exit.Errorf(exit.Refused, o.Factory.Name()+" explain "+ready.Reason,
				"cannot add database %s: %s", o.database, ready.Message)
		case now.Status.Step != "" && now.Status.ProgressPercent > 0:
			t.Step("%s (%d %%)", now.Status.Step, now.Status.ProgressPercent)
		case now.Status.Step != "" && now.Status.Step != ag.StepBeginning:
			t.Step("%s", now.Status.Step)
		default:
			t.Step("%s", ready.Message)
		}

		if !o.Wait && ready != nil {
			r.Result = change.ResultRunning
			return true, nil
		}

		return false, nil
	})
}

// isKeptOutsideGroup: the declaration leaves the database outside the group, and the user wants it in there.
func (o *addOptions) isKeptOutsideGroup(d *v1alpha1.SQLServerDatabase) bool {
	if r := d.Status.Restore; r != nil && r.Beside {
		return true
	}

	return o.Group != nil &&
		d.Spec.JoinMode == v1alpha1.JoinManual &&
		slices.ContainsFunc(o.Group.Status.OutsideDatabases, func(x v1alpha1.OutsideDatabase) bool {
			return strings.EqualFold(x.Name, o.database)
		})
}

// requestJoin shows the price, asks, and sends the request join.
func (o *addOptions) requestJoin(
	ctx context.Context,
	r *change.Result,
	d *v1alpha1.SQLServerDatabase,
	ready *metav1.Condition,
) (string, error) {
	p := &change.Plan{Title: fmt.Sprintf("Database %s needs your consent", o.database), Level: change.Outage}
	o.addPrice(p, ready)

	if err := o.Ask(p); err != nil {
		return "", err
	}

	id := change.NewID("join")

	q := v1alpha1.Request{ID: id, Kind: v1alpha1.RequestJoin, Reason: o.Reason, At: o.Now(), By: o.WhoAmI(ctx)}
	if err := o.Request(ctx, d, q); err != nil {
		return "", err
	}

	fmt.Fprintf(o.Streams.ErrOut, "%s requested %s\n", o.Streams.Mark(iostreams.MarkOK), id)
	r.RequestID = id
	r.Request = q

	return id, nil
}
