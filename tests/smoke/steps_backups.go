package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/sandbox"
)

// backedUpGroup returns a group whose databases all have backups in the store.
func (a *attempt) backedUpGroup() string {
	g := a.group()
	if !a.resource(g).Spec.Backup.Managed() {
		a.change(append([]string{
			"backup", "configure", g, "--backup-store", sandbox.StoreURL, "--backup-log-interval", "30s",
		}, a.StoreFlags("--backup")...)...)
	}

	a.eventually(func(context.Context) error {
		conditions := a.resource(g).Status.Conditions
		if !meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionBackupsHealthy) {
			return fmt.Errorf("the backups are not healthy: %v",
				meta.FindStatusCondition(conditions, v1alpha1.ConditionBackupsHealthy))
		}

		return nil
	})

	return g
}

// waitRestorable waits until status says that the store has everything up to now.
func (a *attempt) waitRestorable(group string) {
	now, err := time.Parse(time.RFC3339, a.moment(group))
	a.must(err)
	a.eventually(func(ctx context.Context) error {
		text, err := a.call(ctx, nil, "status", group, "-o", "jsonpath={.backups.restorableUntil}")
		if until, _ := time.Parse(time.RFC3339, text); err == nil && until.Before(now) {
			err = fmt.Errorf("the backups reach %q, not %s", text, now)
		}

		return err
	})
}

// restoreFlags are those of a server that is created from the backups of a group, with its recovery key.
func (a *attempt) restoreFlags(group string) []string {
	key, err := os.Create(filepath.Join(a.scratch, "recovery.key"))
	a.must(err)
	cmd := a.Plugin(a.ctx, a.log, "backup", "key", group)
	cmd.Stdout = key
	a.must(errors.Join(cmd.Run(), key.Close()))

	return append(a.StoreFlags("--restore"), "--restore-from", sandbox.StoreURL, "--restore-server", group,
		"--recovery-key-file", key.Name())
}

func backUp(a *attempt) {
	g := a.backedUpGroup()
	a.begin(g)
	a.waitRestorable(g)
	a.mssql("backup", "list", g)
}

func restoreAcrossFailover(a *attempt) {
	g := a.backedUpGroup()
	a.begin(g)
	before := a.moment(g)
	a.insert(g, 2)
	a.moveThePrimary(g)
	a.insert(g, 3)
	after := a.moment(g)
	a.insert(g, 4)
	a.waitRestorable(g)

	for _, want := range []struct{ name, at, rows string }{
		{name: "after_failover", at: after, rows: "1 2 3"},
		{name: "before_failover", at: before, rows: "1"},
	} {
		a.change("restore", g, "--database", orders, "--at", want.at, "--new-name", want.name)
		a.hasRows(g, want.name, want.rows)
	}
}

func replace(a *attempt) {
	g := a.backedUpGroup()
	a.begin(g)
	before := a.moment(g)
	a.insert(g, 2)
	a.change("restore", g, "--database", orders, "--at", before, "--replace", "--confirm", orders)
	a.insert(g, 3)
	a.replicated(g, orders, "1 3")
	a.waitRestorable(g)
}

func restoreTest(a *attempt) { a.change("backup", "test", a.backedUpGroup()) }

func cutover(a *attempt) {
	const standby = "standby"
	g := a.backedUpGroup()
	a.begin(g)
	a.create(append([]string{"instance", standby, "--restore-follow"}, a.restoreFlags(g)...)...)
	a.insert(g, 2)
	// A database that an earlier replacement has kept stays behind, which needs the name.
	a.change("cutover", standby, "--source-context", a.Context, "--confirm", standby)
	a.insert(standby, 3)
	a.hasRows(standby, orders, "1 2 3")
	a.expect("phase of the source", string(a.resource(g).Status.Phase), string(v1alpha1.PhaseClosed))
	a.removeServers(g)
	a.change("reopen", g, "--confirm", g)
}

func recovery(a *attempt) {
	lost := a.backedUpGroup()
	password := a.addLogin(lost)
	a.begin(lost)
	a.change("backup", "create", lost)
	a.insert(lost, 2)
	a.waitRestorable(lost)
	flags := a.restoreFlags(lost)
	a.removeServers("")
	a.createGroup(flags...)
	a.insert(a.current, 3)
	a.replicated(a.current, orders, "1 2 3")
	a.must(a.readAsLogin(a.current, password))
}
