package change

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// intent is the verb's change, and what was read about running work beyond the server's own status.
type intent struct {
	change running.Change
	facts  running.Facts
	// uncheckedWork names the kinds of work that could not be read.
	uncheckedWork []string
	// planWithRunningWork is the plan that already names the running work, or nil.
	planWithRunningWork *Plan
}

// DeclareChange declares the change that a verb is about to make, and looks for running work that it
// could disturb, such as a backup or a restore. The plan later names that work. It returns a Conflict
// error if some work forbids the change.
func (c *Call) DeclareChange(ctx context.Context, change running.Change) error {
	c.intent = intent{change: change}
	// The extra reads are skipped for a pause, which stops no server, and for a failover, which is urgent.
	if change.Kind != running.Pause && change.Kind != running.Failover {
		c.readRunningWork(ctx)
	}

	return c.checkRunningWork(change)
}

// readRunningWork reads the work that the server's status does not show: that of its databases, and the backups and
// uploads on the primary. What cannot be read is recorded as unchecked.
func (c *Call) readRunningWork(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 2*cluster.ManagerTimeout)
	defer cancel()

	var databases v1alpha1.SQLServerDatabaseList
	if ListObjects(ctx, c.Client, c.Namespace, "databases", &databases) != nil {
		c.intent.uncheckedWork = append(c.intent.uncheckedWork, "restores, imports and init scripts")
	}

	c.intent.facts.Databases = databases.Items
	primary, _ := c.PrimaryAndEpoch()
	affected := c.intent.change.Replicas // nil means all replicas
	affectsPrimary := affected == nil || slices.Contains(affected, primary)

	if affectsPrimary && primary != "" {
		report := c.fetchManagerReport(ctx, primary)

		c.intent.facts.Backups = map[string]*backup.Summary{primary: report.Backups}
		c.intent.facts.Uploading = map[string]bool{primary: report.Uploading}
		if report.Backups == nil && c.ServerSpec().Backup.Managed() {
			c.intent.uncheckedWork = append(c.intent.uncheckedWork, "scheduled backups")
		}
	}
}

// fetchManagerReport asks the instance manager of a pod for its report. It returns an empty report if that fails.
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

// runningWork returns the work in progress on the server, such as requests, backups and restores. It combines the
// loaded status with the facts that were read earlier.
func (c *Call) runningWork() []running.Work {
	c.intent.facts.Server = c.View
	return running.Now(c.intent.facts)
}

// checkRunningWork returns a Conflict error if any work in progress on the server forbids the change.
func (c *Call) checkRunningWork(change running.Change) error {
	for _, work := range c.runningWork() {
		if err := c.checkWorkAllows(work, change); err != nil {
			return err
		}
	}

	return nil
}

// checkWorkAllows returns a Conflict error if the change is refused while this work runs.
func (c *Call) checkWorkAllows(work running.Work, change running.Change) error {
	verdict := running.Guard(work, change)
	if verdict.Outcome != running.Refused {
		return nil
	}

	hint := "wait for it: " + c.Command("status", c.Name, "-w")
	if work.ID != "" {
		hint += "; or cancel it: " + c.Command("cancel", work.ID)
	}

	return exit.Errorf(exit.Conflict, hint, "%s; %s", work.Message, verdict.Reason)
}

// FindSamePendingRequest returns the server's pending request if isSame accepts it, so that the caller follows it
// instead of sending it again. Otherwise it returns nil, with a Conflict error if a different request is pending that a
// new one must not replace.
func (c *Call) FindSamePendingRequest(isSame func(*v1alpha1.Request) bool) (*v1alpha1.Request, error) {
	if pending := c.PendingRequest(); pending == nil || isSame(pending) {
		return pending, nil
	}

	// A pending request is always the first item of the running work.
	return nil, c.checkWorkAllows(c.runningWork()[0], running.Change{Kind: c.intent.change.Kind, WritesRequest: true})
}

// AddRunningWork adds a line to the plan for each piece of work in progress on the server, such as a backup, and says
// whether the change interrupts it or waits for it. It also says if no operator runs. A verb with several plans gets
// these lines only once.
func (c *Call) AddRunningWork(plan *Plan) {
	if c.intent.planWithRunningWork != nil || (c.Group == nil && c.Instance == nil) {
		return
	}

	linesBefore := len(plan.Lines)
	if c.LacksOperator {
		plan.Add("waits", "%s", c.describeLackOfOperator())

		if c.needsCurrentStatus(plan) {
			plan.Add("risk", "the other rows rest on the operator's last status, which may be out of date")
		}
	}

	for _, work := range c.runningWork() {
		// Control characters are removed because the message has names of databases, which other people choose.
		text := strings.Join(strings.FieldsFunc(work.Message, unicode.IsControl), " ")
		switch verdict := running.Guard(work, c.intent.change); verdict.Outcome {
		case running.Interrupts:
			plan.Add("running", "%s; this interrupts it: %s", text, verdict.Reason)
		case running.Waits:
			plan.Add("waits", "%s; this waits for up to %s. If it is interrupted, %s. To interrupt it: %s",
				text, humanize.Duration(verdict.Limit), verdict.Reason, c.interruptCommand(work))
		case running.Follows:
			plan.Add("waits", "%s; %s", text, verdict.Reason)
		case running.Proceeds, running.Refused:
			plan.Add("running", "%s", text)
		}
	}

	for _, what := range c.intent.uncheckedWork {
		plan.Add("running", "could not check for %s", what)
	}

	if len(plan.Lines) > linesBefore {
		c.intent.planWithRunningWork = plan
	}
}

// interruptCommand returns the command line that interrupts running work, so that the change need not wait for it. For
// a pause that is the same verb with --now. Otherwise it restarts the work's replica, after canceling any pending
// request.
func (c *Call) interruptCommand(work running.Work) string {
	if c.intent.change.Kind == running.Pause {
		return c.Command(c.Verb, c.Name, "--now")
	}

	restart := c.Command("restart", c.Name, cmp.Or(work.Replica, "REPLICA"))
	if pending := c.PendingRequest(); pending != nil {
		return c.Command("cancel", pending.ID) + " && " + restart
	}

	return restart
}
