package sql

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// parseReplicas removes repetitions from --replica, and refuses several replicas where their results could not be told
// apart.
func (o *Options) parseReplicas(interactive bool) error {
	var distinct []string
	for _, replica := range o.Replicas {
		if !slices.Contains(distinct, replica) {
			distinct = append(distinct, replica)
		}
	}

	o.Replicas = distinct

	switch {
	case len(distinct) == 1:
		o.Replica = distinct[0]
	case len(distinct) == 0:
	case slices.Contains(distinct, ""):
		return exit.Errorf(exit.Usage, "check the variable that it comes from", "one --replica is empty")
	case interactive:
		return exit.Errorf(exit.Usage, "name one replica, or give the T-SQL with -Q or -i",
			"an interactive session is with one replica")
	case format(o.Output) != formatText:
		return exit.Errorf(exit.Usage, "run the command for each replica",
			"-o %s cannot say which replica a row is from", o.Output)
	}

	return nil
}

// runOnEachReplica runs a script on the replicas of --replica in turn, and stops at the first that fails.
func (o *Options) runOnEachReplica(ctx context.Context, loaded *script) error {
	if err := o.checkReplicasExist(ctx); err != nil {
		return err
	}

	variables := o.variables.Clone()

	for i, replica := range o.Replicas {
		// Each replica starts afresh, whatever the script has set on the one before.
		o.Replica = replica
		o.variables = *variables.Clone()
		fresh := *loaded

		fmt.Fprintf(o.Streams.Out, "-- %s\n", replica)

		if err := o.runSession(ctx, &fresh); err != nil {
			o.printWarning("%s", describeStop(o.Replicas, i))
			return err
		}
	}

	return nil
}

// checkReplicasExist keeps a script from running on some replicas if another one is misspelled.
func (o *Options) checkReplicasExist(ctx context.Context) error {
	kube, err := o.Factory.Client()
	if err != nil {
		return err
	}

	namespace, _, err := o.Factory.Namespace()
	if err != nil {
		return err
	}

	for _, o.Replica = range o.Replicas {
		if _, err := o.findTarget(ctx, kube, namespace); err != nil {
			return err
		}
	}

	return nil
}

// describeStop says how far a script has come that stopped on the replica at an index.
func describeStop(replicas []string, index int) string {
	text := "stopped on " + replicas[index]
	if done := replicas[:index]; len(done) > 0 {
		text += "; done on " + strings.Join(done, ", ")
	}

	if left := replicas[index+1:]; len(left) > 0 {
		text += "; nothing was sent to " + strings.Join(left, ", ")
	}

	return text
}
