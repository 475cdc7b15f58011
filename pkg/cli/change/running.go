package change

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// intent is the verb's change, and what was read about running work beyond the server's own status.
type intent struct {
	change    running.Change
	facts     running.Facts
	unchecked []string
	// plan is the one that names the work.
	plan *Plan
}

// Intend declares a change that can disturb running work, and looks for that work, so that the plan says
// what happens to it.
// It returns a Conflict error if the work refuses the change.
func (c *Call) Intend(ctx context.Context, change running.Change) error {
	c.intent = intent{change: change}
	// a pause stops no server, and a failover has no time
	if change.Kind != running.Pause && change.Kind != running.Failover {
		c.readWork(ctx)
	}

	return c.checkRunningWork(change)
}

func (c *Call) readWork(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 2*cluster.ManagerTimeout)
	defer cancel()

	var databases v1alpha1.SQLServerDatabaseList
	if ListObjects(ctx, c.Client, c.Namespace, "databases", &databases) != nil {
		c.intent.unchecked = append(c.intent.unchecked, "restores, imports and init scripts")
	}

	c.intent.facts.Databases = databases.Items
	primary, _ := c.Grant()
	if on := c.intent.change.Replicas; (on == nil || slices.Contains(on, primary)) && primary != "" {
		r := c.fetchManagerReport(ctx, primary)

		c.intent.facts.Backups = map[string]*backup.Summary{primary: r.Backups}
		c.intent.facts.Uploading = map[string]bool{primary: r.Uploading}
		if r.Backups == nil && c.ServerSpec().Backup.Managed() {
			c.intent.unchecked = append(c.intent.unchecked, "scheduled backups")
		}
	}
}

// fetchManagerReport returns an empty report if the instance manager cannot be asked.
func (c *Call) fetchManagerReport(ctx context.Context, pod string) managerapi.Report {
	config, err := c.Factory.RESTConfig()
	if err != nil {
		return managerapi.Report{}
	}

	managers, err := cluster.NewManagers(config)
	if err != nil {
		return managerapi.Report{}
	}

	return cluster.AskManagers(ctx, managers, c.Namespace, []string{pod})[pod].Report
}

func (c *Call) runningWork() []running.Work {
	c.intent.facts.Server = c.View
	return running.Now(c.intent.facts)
}

func (c *Call) checkRunningWork(change running.Change) error {
	for _, w := range c.runningWork() {
		if err := c.checkWorkAllows(w, change); err != nil {
			return err
		}
	}

	return nil
}

func (c *Call) checkWorkAllows(w running.Work, change running.Change) error {
	v := running.Guard(w, change)
	if v.Outcome != running.Refused {
		return nil
	}

	hint := "wait for it: " + c.Command("status", c.Name, "-w")
	if w.ID != "" {
		hint += "; or cancel it: " + c.Command("cancel", w.ID)
	}

	return exit.Errorf(exit.Conflict, hint, "%s; %s", w.Message, v.Reason)
}

// Attach returns a pending request of the group or the instance that equals the one to be sent, so that it is followed
// instead of sent again. A different pending request is a conflict, unless it yields.
func (c *Call) Attach(same func(*v1alpha1.Request) bool) (*v1alpha1.Request, error) {
	if p := c.Pending(); p == nil || same(p) {
		return p, nil
	}

	return nil, c.checkWorkAllows(c.runningWork()[0], running.Change{Kind: c.intent.change.Kind, Request: true})
}

// AddRunning names the running work in the first plan of a call. Ask and ShowDryRun call it.
func (c *Call) AddRunning(p *Plan) {
	if c.intent.plan != nil || (c.Group == nil && c.Instance == nil) {
		return
	}

	before := len(p.Lines)
	for _, w := range c.runningWork() {
		// Other people choose the names of databases.
		text := strings.Join(strings.FieldsFunc(w.Message, unicode.IsControl), " ")
		switch v := running.Guard(w, c.intent.change); v.Outcome {
		case running.Interrupts:
			p.Add("running", "%s; this interrupts it: %s", text, v.Reason)
		case running.Waits:
			p.Add("waits", "%s; this waits for up to %s. If it is interrupted, %s. To interrupt it: %s",
				text, humanize.Duration(v.Limit), v.Reason, c.interruptCommand(w))
		case running.GoesOn, running.Refused:
			p.Add("running", "%s", text)
		}
	}

	for _, what := range c.intent.unchecked {
		p.Add("running", "could not check for %s", what)
	}

	if len(p.Lines) > before {
		c.intent.plan = p
	}
}

// interruptCommand returns the commands that end a wait.
func (c *Call) interruptCommand(w running.Work) string {
	if c.intent.change.Kind == running.Pause {
		return c.Command(c.Verb, c.Name, "--now")
	}

	restart := c.Command("restart", c.Name, cmp.Or(w.Replica, "REPLICA"))
	if q := c.Pending(); q != nil {
		return c.Command("cancel", q.ID) + " && " + restart
	}

	return restart
}
