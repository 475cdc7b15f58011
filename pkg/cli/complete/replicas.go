package complete

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// replicaFilter tells which replicas a verb may take.
type replicaFilter func(r v1alpha1.ReplicaStatus) bool

// replicaFilterFor is the filter of a verb: a move goes to a secondary with data, a fence is lifted
// from a fenced one; everything else takes any.
func replicaFilterFor(cmd *cobra.Command) replicaFilter {
	parent := ""
	if cmd.HasParent() {
		parent = cmd.Parent().Name()
	}

	switch {
	case cmd.Name() == "failover" || cmd.Name() == "switchover":
		return func(r v1alpha1.ReplicaStatus) bool {
			return r.Role != "PRIMARY" && r.AvailabilityMode != v1alpha1.ConfigurationOnly && !r.Fenced
		}
	case parent == "fence" && cmd.Name() == "off":
		return func(r v1alpha1.ReplicaStatus) bool { return r.Fenced }
	case parent == "fence" && cmd.Name() == "on":
		return func(r v1alpha1.ReplicaStatus) bool { return !r.Fenced }
	case cmd.Name() == "reinit":
		return func(r v1alpha1.ReplicaStatus) bool { return r.Role != "PRIMARY" }
	}

	return func(v1alpha1.ReplicaStatus) bool { return true }
}

// listReplicas of a group with what is known of each; the pod of an instance.
func listReplicas(ctx context.Context, f factory.Factory, name string, may replicaFilter) ([]cobra.Completion, error) {
	if name == "" {
		return nil, errors.New("type the name first")
	}

	g, err := getGroup(ctx, f, name)
	if apierrors.IsNotFound(err) {
		c, ns, cerr := clientAndNamespace(f)
		if cerr != nil {
			return nil, cerr
		}

		var i v1alpha1.SQLServerInstance
		if c.Get(ctx, client.ObjectKey{Namespace: ns, Name: name}, &i) == nil {
			return []cobra.Completion{name + "-0"}, nil
		}
	}

	if err != nil {
		return nil, err
	}

	seen := map[string]v1alpha1.ReplicaStatus{}
	for _, r := range g.Status.ReplicaStatuses {
		seen[r.Name] = r
	}

	report := fetchPrimaryReport(ctx, f, g)
	var out []cobra.Completion
	for i, spec := range g.Replicas() {
		r := seen[g.ReplicaName(i)]

		r.Name = g.ReplicaName(i)
		r.AvailabilityMode = spec.AvailabilityMode
		if may(r) {
			out = append(out, cobra.CompletionWithDesc(r.Name, describeReplica(r, report)))
		}
	}

	return out, nil
}

func getGroup(ctx context.Context, f factory.Factory, name string) (*v1alpha1.SQLServerAvailabilityGroup, error) {
	c, ns, err := clientAndNamespace(f)
	if err != nil {
		return nil, err
	}

	var g v1alpha1.SQLServerAvailabilityGroup
	if err := c.Get(ctx, client.ObjectKey{Namespace: ns, Name: name}, &g); err != nil {
		return nil, err
	}

	return &g, nil
}

// fetchPrimaryReport the primary's manager for the lag; without an answer the description is shorter.
func fetchPrimaryReport(ctx context.Context, f factory.Factory, g *v1alpha1.SQLServerAvailabilityGroup) *managerapi.Report {
	primary := g.Status.PrimaryReplica
	config, err := f.RESTConfig()
	if err != nil || primary == "" {
		return nil
	}

	asker, err := cluster.NewManagers(config)
	if err != nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, Timeout/2)
	defer cancel()

	r, err := asker.Report(ctx, g.Namespace, primary)
	if err != nil {
		return nil
	}

	return &r
}

func describeReplica(r v1alpha1.ReplicaStatus, report *managerapi.Report) string {
	text := r.State
	if text == "" {
		text = "no status yet"
	}

	switch {
	case r.Role == "PRIMARY":
		return "primary, " + text
	case r.AvailabilityMode == v1alpha1.ConfigurationOnly:
		return "witness"
	case r.AvailabilityMode == v1alpha1.AsynchronousCommit:
		text = "async, " + text
	}

	if report != nil {
		if lag, known := report.Lag(r.Name); known {
			text += fmt.Sprintf(", lag %s", humanize.Duration(time.Duration(lag)*time.Second))
		}
	}

	if r.FailoverRefusal != "" && !r.FailoverReady {
		by := r.FailoverRefusal
		if rule, _ := ag.SplitRefusal(by); rule != "" {
			by = string(rule)
		}

		text += ", refused by " + by
	}

	return text
}

// listOutsideDatabases are the databases that a group does not have on every replica.
func listOutsideDatabases(ctx context.Context, f factory.Factory, name string) ([]cobra.Completion, error) {
	g, err := getGroup(ctx, f, name)
	if err != nil {
		return nil, err
	}

	var out []cobra.Completion
	for _, d := range g.Status.OutsideDatabases {
		out = append(out, cobra.CompletionWithDesc(d.Name, d.Reason))
	}

	return out, nil
}

// listDatabases of a group, declared or found.
func listDatabases(ctx context.Context, f factory.Factory, name string) ([]cobra.Completion, error) {
	if name == "" {
		return nil, errors.New("type the name first")
	}

	g, err := getGroup(ctx, f, name)
	if err != nil {
		return nil, err
	}

	found := map[string]bool{"master": true}
	for _, d := range g.Spec.Databases {
		found[d.Name] = true
	}

	for _, r := range g.Status.ReplicaStatuses {
		for _, d := range r.Databases {
			found[d.Name] = true
		}
	}

	if report := fetchPrimaryReport(ctx, f, g); report != nil {
		for _, c := range report.Copies {
			found[c.Database] = true
		}
	}

	return slices.Sorted(maps.Keys(found)), nil
}
