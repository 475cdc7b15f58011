package status

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

// ListDocument is the machine-readable list, worst first.
type ListDocument struct {
	APIVersion string    `json:"apiVersion"`
	Kind       string    `json:"kind"`
	Items      []ListRow `json:"items"`
	Errors     []Unseen  `json:"errors"`
	// ExitCode is the highest exit code of the items.
	ExitCode int `json:"exitCode"`
}

// ListRow is one group or instance.
type ListRow struct {
	Namespace   string `json:"namespace"`
	Name        string `json:"name"`
	Type        string `json:"type"` // AG or instance
	Phase       string `json:"phase"`
	Level       Level  `json:"level"`
	Primary     string `json:"primary"`
	Ready       string `json:"ready"`
	SafeTargets int    `json:"safeTargets"`
	Writable    bool   `json:"writable"`
	Reason      string `json:"reason"`
	ExitCode    int    `json:"exitCode"`
	// BackupsFailing is true if the operator reports a problem with the backups. False does not mean that
	// there are backups.
	BackupsFailing bool `json:"backupsFailing"`
	// Problems has the reasons of the other problems.
	Problems []string `json:"problems"`
}

// Shown returns the level that chooses the row's mark and color.
func (r ListRow) Shown() Level { return r.Level.displayLevel(r.BackupsFailing || len(r.Problems) > 0) }

func reasonsOf(problems []Problem) []string {
	names := []string{}
	for _, p := range problems {
		if !p.OfBackups() && !slices.Contains(names, p.Reason) {
			names = append(names, p.Reason)
		}
	}

	return names
}

// Where names the namespaces that List reads, for messages: "namespace prod" or "any namespace".
func (c *Collector) Where(all bool) string {
	if all {
		return "any namespace"
	}

	return "namespace " + c.Namespace
}

// List reads the groups and instances of the namespace, or of all namespaces, and sorts them worst first.
// It does not ask the instance managers. If only one of the two kinds can be listed, the other failure is
// an entry in the document's errors.
func (c *Collector) List(ctx context.Context, all bool) (ListDocument, error) {
	ctx, cancel := context.WithTimeout(ctx, collectTimeout)
	defer cancel()
	opts := c.listOptions(all)
	doc := ListDocument{APIVersion: cmdline.APIVersion, Kind: KindList, Items: []ListRow{}, Errors: []Unseen{}}
	var beside relatedObjects
	var wg sync.WaitGroup
	wg.Go(func() { c.readOperator(ctx, &beside) })
	c.readDeclared(ctx, &wg, all, &beside)
	defer wg.Wait()
	var groups v1alpha1.SQLServerAvailabilityGroupList

	gerr := c.Client.List(ctx, &groups, opts...)
	if meta.IsNoMatchError(gerr) {
		return doc, exit.Errorf(exit.NotFound, c.Self.In("").Install(), "the operator is not installed in this cluster")
	}

	var instances v1alpha1.SQLServerInstanceList

	ierr := c.Client.List(ctx, &instances, opts...)
	for _, x := range []struct {
		err    error
		source string
	}{{err: gerr, source: "availability groups"}, {err: ierr, source: "instances"}} {
		switch {
		case x.err == nil:
		case gerr != nil && ierr != nil:
			return doc, fmt.Errorf("list %s in %s: %w", x.source, c.Where(all), x.err)
		default:
			doc.Errors = append(doc.Errors, c.describeFailedList(x.source, all, x.err))
		}
	}

	wg.Wait()
	doc.Errors = append(doc.Errors, beside.readErrors...)

	declared := map[client.ObjectKey][]v1alpha1.SQLServerDatabase{}
	logins := map[client.ObjectKey][]v1alpha1.SQLServerLogin{}

	for _, d := range beside.databases {
		key := client.ObjectKey{Namespace: d.Namespace, Name: d.Spec.ServerRef.Name}
		declared[key] = append(declared[key], d)
	}

	for _, l := range beside.logins {
		key := client.ObjectKey{Namespace: l.Namespace, Name: l.Spec.ServerRef.Name}
		logins[key] = append(logins[key], l)
	}

	now := c.Source.Clock().Now()
	for i := range groups.Items {
		key := client.ObjectKeyFromObject(&groups.Items[i])
		d := Build(Input{
			Group:    &groups.Items[i],
			Declared: declared[key],
			Logins:   logins[key],
			Operator: beside.operator,
			Now:      now,
			Self:     c.Self,
		})
		doc.Items = append(doc.Items, ListRow{
			Namespace:      d.Namespace,
			Name:           d.Name,
			Type:           "AG",
			Phase:          d.Phase,
			Level:          d.Level,
			Primary:        d.Primary,
			Ready:          formatFraction(d.ReadyReplicas, len(d.Replicas)),
			SafeTargets:    d.SafeTargets,
			Writable:       d.Writable,
			Reason:         d.Reason,
			ExitCode:       d.ExitCode,
			BackupsFailing: d.Backups.State == BackupsFailing,
			Problems:       reasonsOf(d.Problems),
		})
	}

	for i := range instances.Items {
		if instances.Items[i].IsRestoreTest() {
			continue // the status of its source shows the test
		}

		key := client.ObjectKeyFromObject(&instances.Items[i])

		d := BuildInstance(InstanceInput{
			Instance: &instances.Items[i],
			Declared: declared[key],
			Logins:   logins[key],
			Operator: beside.operator,
			Now:      now,
			Self:     c.Self,
		})
		ready := "0/1"
		switch {
		case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseRunning:
			ready = "1/1"
		case d.Phase == PhaseUnknown || d.Phase == PhaseUnattended:
			ready = "?/1"
		}

		doc.Items = append(doc.Items, ListRow{
			Namespace:      d.Namespace,
			Name:           d.Name,
			Type:           "instance",
			Phase:          d.Phase,
			Level:          d.Level,
			Primary:        "",
			Ready:          ready,
			SafeTargets:    0,
			Writable:       d.Writable || d.Level == LevelOK,
			Reason:         d.Reason,
			ExitCode:       d.ExitCode,
			BackupsFailing: d.Backups.State == BackupsFailing,
			Problems:       reasonsOf(d.Problems),
		})
	}

	rank := map[Level]int{LevelBad: 0, LevelWarn: 1, LevelOK: 2}
	slices.SortStableFunc(doc.Items, func(a, b ListRow) int {
		if d := rank[a.Shown()] - rank[b.Shown()]; d != 0 {
			return d
		}

		if d := b.ExitCode - a.ExitCode; d != 0 {
			return d
		}

		return strings.Compare(a.Namespace+"/"+a.Name, b.Namespace+"/"+b.Name)
	})

	for _, r := range doc.Items {
		doc.ExitCode = max(doc.ExitCode, r.ExitCode)
	}

	return doc, nil
}

func (c *Collector) listOptions(all bool) []client.ListOption {
	if all {
		return nil
	}

	return []client.ListOption{client.InNamespace(c.Namespace)}
}

// describeFailedList describes a list that has failed.
func (c *Collector) describeFailedList(source string, all bool, err error) Unseen {
	if apierrors.IsForbidden(err) {
		return Unseen{
			Code:    reasons.Code("Forbidden"),
			Message: fmt.Sprintf("%s: you are not allowed to list them in %s", source, c.Where(all)),
			Source:  source,
		}
	}

	return Unseen{Code: reasons.Code("NotMeasured"), Message: source + ": " + Brief(err), Source: source}
}
