package cutover

import (
	"context"
	"errors"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

// deadEndError ends a wait for something that cannot come by itself.
type deadEndError struct {
	why string
	// wayOn says what lets the cutover continue.
	wayOn string
}

func (e deadEndError) Error() string { return backups.Printable(e.why) }

// checkConsentRepeated refuses to continue a cutover without a database that its earlier run has given up, unless the
// source shows that it can back that database up, and the standby has all its backups.
func (c *plannedCutover) checkConsentRepeated() error {
	standby := backups.Of(&c.Call)

	forgotten := slices.DeleteFunc(c.givenUpEarlier(), func(name string) bool {
		isReady := c.report.LastBackups != nil && slices.Contains(c.report.LastBackups.Ready, name)
		canBeKept := isReady && hasAllBackupsOf(standby.Restore, name)

		return canBeKept || slices.Contains(c.loss.databases, name) || !hasListedDatabase(standby, name)
	})
	if len(forgotten) == 0 {
		return nil
	}

	return deadEndError{
		why:   "this cutover was begun without " + serverplan.ListNames(forgotten) + ", so it needs --without again",
		wayOn: "to continue: " + c.commandWithout(forgotten...),
	}
}

// givenUpEarlier returns the databases that the previous run of this cutover has given up.
func (c *plannedCutover) givenUpEarlier() []string {
	request := c.PendingRequest()

	switch {
	case request != nil && request.Cutover != nil && request.Cutover.Closure == c.closure.ID:
		return slices.Clone(request.Cutover.Without)
	case c.closure.Scope != nil && !c.sharesClosure():
		return slices.Clone(c.closure.Scope.Without)
	}

	return nil
}

// awaitLastBackups waits until the standby reports that it has the source's last backups. Nothing takes writes
// meanwhile, so it ends at once if they cannot come, and warns of an obstacle that may pass.
func (c *plannedCutover) awaitLastBackups(ctx context.Context) error {
	managers, err := backups.Managers(c.source)
	if err != nil {
		return err
	}

	return backups.Follow(ctx, &c.Call, c.progress, func(standby backups.Server) (bool, error) {
		waitingFor, err := whyNotOpening(standby, c.result.RequestID)
		if err != nil {
			return false, err
		}

		sourceStep, err := c.readSourceStep(ctx, managers)
		if err != nil {
			return false, err
		}

		if sourceStep != "" {
			waitingFor = sourceStep
		}

		if waitingFor == "" {
			return true, nil
		}

		c.progress.Step("%s", waitingFor)

		return false, c.checkStandbyCanCatchUp(standby)
	})
}

// readSourceStep returns what the source's primary is doing for the last backups. It returns "" if they are complete,
// or if the source does not respond.
func (c *plannedCutover) readSourceStep(ctx context.Context, managers *cluster.Managers) (string, error) {
	if isReadable := c.source.LoadAny(ctx) == nil; !isReadable {
		return "", nil
	}

	source := backups.Of(c.source)
	if err := c.checkClosureUnchanged(source); err != nil {
		return "", err
	}

	report, err := managers.Report(ctx, c.source.Namespace, source.Pods[0])
	if isAtWork := err == nil && report.Closing != nil && report.Closing.Finished.IsZero(); !isAtWork {
		return "", nil
	}

	return source.Pods[0] + ": " + backups.Printable(report.Closing.Step), c.checkSourceCanFinish(report)
}

// checkSourceCanFinish returns an error if only a person can make the last backup of a database possible. It warns of a
// backup that fails, because the source tries that again.
func (c *plannedCutover) checkSourceCanFinish(report managerapi.Report) error {
	if report.LastBackups == nil {
		return nil
	}

	obstacle := report.LastBackups.FindObstacle((*backup.CutoverScope)(c.scope()))
	if obstacle == nil || obstacle.MayPass {
		return nil
	}

	why := "the source cannot take its last backups: " + obstacle.Message
	getsNoBackup := obstacle.Kind == backup.UnreadyLeftOut || obstacle.Kind == backup.UnreadyRestoring
	fails := obstacle.Kind == backup.UnreadyFails

	if getsNoBackup || (fails && isNotOnline(report, obstacle.Database)) {
		return deadEndError{why: why, wayOn: c.hintForUnready(*obstacle)}
	}

	if fails {
		c.warnOfLongOutage(why)
	}

	return nil
}

func isNotOnline(report managerapi.Report, database string) bool {
	return report.Backups != nil && slices.ContainsFunc(report.Backups.Obstacles, func(problem backup.Problem) bool {
		return problem.Database == database && problem.Reason == rules.ReasonNotOnline
	})
}

// checkStandbyCanCatchUp returns an error if the standby cannot accept the last backups without a person. It warns of
// any other obstacle, because the standby tries again, and the store may come back.
func (c *plannedCutover) checkStandbyCanCatchUp(standby backups.Server) error {
	if _, isPaused := v1alpha1.Paused(standby.GetAnnotations()); isPaused {
		return deadEndError{
			why:   c.Name + " is paused, so its operator does not move the cutover on",
			wayOn: "to continue: " + c.Command("resume", c.Name) + ", and then " + c.commandWithout(),
		}
	}

	if obstacle, found := c.findStandbyObstacle(standby.Restore); found {
		c.warnOfLongOutage(obstacle)
	}

	return c.checkLossUnchanged(standby)
}

// warnOfLongOutage names an obstacle that prolongs the outage, and the way out. It does so once.
func (c *plannedCutover) warnOfLongOutage(obstacle string) {
	if c.hasWarnedOfLongOutage {
		return
	}

	c.hasWarnedOfLongOutage = true
	if c.sharesClosure() {
		c.progress.Warn("waiting can be in vain: %s", backups.Printable(obstacle))
		return
	}

	c.progress.Warn("nothing takes writes, and waiting can be in vain: %s. To give up: %s",
		backups.Printable(obstacle), c.source.Command("reopen", c.source.Name))
}

// explainStop returns the error of a planned cutover that has stopped before the standby was told to open. Its hint
// says whether the source takes writes, and how to continue or give up.
func (c *plannedCutover) explainStop(err error) error {
	code := exit.Of(err)
	wayOn := "to continue: " + c.commandWithout()

	isConflict := errors.Is(err, errReopened) || errors.Is(err, errTaken)

	if deadEnd, ok := errors.AsType[deadEndError](err); ok {
		code = exit.Refused
		wayOn = deadEnd.wayOn
	} else if isConflict || (code == exit.Refused && c.closure.Stage == "") {
		return err // Its own hint says more.
	}

	waysOut := wayOn + "; to give up: " + c.source.Command("reopen", c.source.Name)
	hint := "the source stays closed, and nothing takes writes; " + waysOut

	switch {
	case c.sharesClosure():
		hint = "the databases of " + c.Name + " stay down; " + wayOn
	case c.closure.Stage == "":
		hint = "the source was not closed; " + wayOn
	case c.closure.Stage == v1alpha1.ClosureBegun:
		hint = "the source is closed, or can still close; " + waysOut
	}

	return exit.Errorf(code, hint, "%s", err.Error())
}
