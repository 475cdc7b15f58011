//go:build linux

package simulation

import (
	"slices"
	"strings"
	"time"

	statuscmd "github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	plugin "github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	serverview "github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The person of the simulation reads blocks and runbooks. A real one sees only what status prints, so each step is
// checked against that text. The check works on copies, draws nothing and takes no time, so it changes no schedule.

// checkScreen reports a violation unless status shows the block that the person is about to act on, with a command;
// mu is held.
func (k *checker) checkScreen(block ag.Block, next step) {
	screen, err := k.statusScreen()
	if err != nil {
		k.violation("status cannot be printed: %v", err)
		return
	}

	if flaw := findScreenFlaw(screen, block, next.command); flaw != "" {
		k.violation("the person %s because of %s, but status %s:\n%s", next.what, block.Reason, flaw, screen)
	}
}

// findScreenFlaw says what a screen lacks to lead a person from a block to a command, or returns "". command is a
// part of the command that the person needs, if the block's message does not have it.
func findScreenFlaw(screen string, block ag.Block, command string) string {
	cause := block.Message
	if block.Reason == ag.ReasonPaused {
		cause = "reconciliation is paused" // the plugin has its own sentence, with who has paused the group
	}

	isCommand := func(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "kubectl ") }

	switch {
	case !strings.Contains(screen, cause):
		return "does not show the cause"
	case !slices.ContainsFunc(strings.Split(screen, "\n"), isCommand):
		return "shows no command"
	case !strings.Contains(screen, command):
		return "does not show the command " + command
	case strings.Contains(screen, "Nothing to do"):
		return "says that there is nothing to do"
	}

	return ""
}

// statusScreen returns what the plugin prints for the status that the operator derives from the newest pass of the
// acting controller, which must exist; mu is held.
func (k *checker) statusScreen() (string, error) {
	group := k.c.api.group.DeepCopy()
	report := k.c.faults.leader().report
	now := time.Now()

	found := scope.New(desired.For(group), group)
	for name, pod := range k.c.api.pods {
		found.Pods[name] = pod.DeepCopy()
	}

	filled := group.Status.DeepCopy()
	status.GroupFacts{Group: group, Scope: found, Report: &report, Now: now}.Fill(filled)
	group.Status = *filled
	serverview.Of(group).SetProblemCondition(now)

	self := cmdline.Program{Name: "kubectl mssql", Namespace: namespace}
	doc := plugin.Build(plugin.Input{Group: group, CommonInput: plugin.CommonInput{Now: now, Self: self}})

	return statuscmd.GroupText(doc, self, now)
}
