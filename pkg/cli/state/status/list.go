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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// ListDocument is the machine-readable list, worst first.
type ListDocument struct {
	APIVersion string      `json:"apiVersion"`
	Kind       string      `json:"kind"`
	Items      []ListRow   `json:"items"`
	Errors     []ReadError `json:"errors"`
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
	// PossibleLossSeconds is as in [Backups]. Only [Collector.AddPossibleLoss] sets it.
	PossibleLossSeconds *int64 `json:"possibleLossSeconds"`
	// FullestVolume is null until a volume has been measured.
	FullestVolume *VolumeUse `json:"fullestVolume"`
	// Version is the build of SQL Server, and Edition that of the spec.
	Version string           `json:"version"`
	Edition v1alpha1.Edition `json:"edition"`

	// Verdict is what people see. It is not part of the document.
	Verdict Verdict `json:"-"`
	// PartialTakeover says which databases the SafeTargets would leave behind, or is "".
	PartialTakeover string  `json:"-"`
	Backups         Backups `json:"-"`

	view server.View
}

// VolumeUse says how full one volume is.
type VolumeUse struct {
	Replica     string              `json:"replica"`
	Name        v1alpha1.VolumeKind `json:"name"`
	UsedPercent int                 `json:"usedPercent"`
}

// View returns the group or instance of the row.
func (r ListRow) View() server.View { return r.view }

// findFullestVolume returns the fullest volume of all replicas, or nil if none has been measured.
func findFullestVolume(view server.View) (fullest *VolumeUse) {
	for _, replica := range view.ReplicaNames() {
		for _, volume := range view.VolumesOf(replica) {
			if used := volume.UsedPercent; used != nil && (fullest == nil || int(*used) > fullest.UsedPercent) {
				fullest = &VolumeUse{Replica: replica, Name: volume.Name, UsedPercent: int(*used)}
			}
		}
	}

	return fullest
}

// reasonsExceptBackups returns the reasons of the root causes, except those of the backups, which a row reports
// separately.
func reasonsExceptBackups(causes []diagnosis.Cause) []string {
	names := []string{}
	for _, cause := range causes {
		if cause.Findings[0].Topic != diagnosis.TopicBackups {
			names = append(names, cause.Reason())
		}
	}

	return names
}

// DescribeNamespaces names the namespaces that List reads, for messages: "namespace prod" or "any namespace".
func (c *Collector) DescribeNamespaces(allNamespaces bool) string {
	if allNamespaces {
		return "any namespace"
	}

	return "namespace " + c.Namespace
}

// List reads the groups and instances of the namespace, or of all namespaces, and sorts them worst first.
// It does not ask the instance managers. If only one of the two kinds can be listed, the other failure is
// an entry in the document's errors.
func (c *Collector) List(ctx context.Context, allNamespaces bool) (ListDocument, error) {
	ctx, cancel := context.WithTimeout(ctx, collectTimeout)
	defer cancel()
	inNamespace := client.InNamespace(c.listedNamespace(allNamespaces))
	doc := ListDocument{APIVersion: cmdline.APIVersion, Kind: KindList, Items: []ListRow{}, Errors: []ReadError{}}

	// Read the operator, the databases and the logins in the background, while the servers are listed.
	var related relatedObjects
	var wg sync.WaitGroup
	wg.Go(func() { c.readOperator(ctx, &related) })
	wg.Go(func() { c.readUnwrittenStatuses(ctx, c.listedNamespace(allNamespaces), "", &related) })
	wg.Go(func() { c.listLeases(ctx, c.listedNamespace(allNamespaces), &related) })
	c.startListingDatabasesAndLogins(ctx, &wg, allNamespaces, &related)
	defer wg.Wait()

	var groups v1alpha1.SQLServerAvailabilityGroupList

	groupsErr := c.Client.List(ctx, &groups, inNamespace)
	if meta.IsNoMatchError(groupsErr) {
		return doc, exit.Errorf(exit.NotFound, c.Self.In("").Install(), "the operator is not installed in this cluster")
	}

	var instances v1alpha1.SQLServerInstanceList

	instancesErr := c.Client.List(ctx, &instances, inNamespace)
	switch {
	case groupsErr != nil && instancesErr != nil:
		return doc, fmt.Errorf("list availability groups in %s: %w", c.DescribeNamespaces(allNamespaces), groupsErr)
	case groupsErr != nil:
		doc.Errors = append(doc.Errors, c.describeFailedList("availability groups", allNamespaces, groupsErr))
	case instancesErr != nil:
		doc.Errors = append(doc.Errors, c.describeFailedList("instances", allNamespaces, instancesErr))
	}

	wg.Wait()
	c.rereadOperatorIfAbsent(ctx, &related)
	doc.Errors = append(doc.Errors, related.readErrors...)

	doc.Items = c.buildListRows(groups.Items, instances.Items, &related)
	slices.SortStableFunc(doc.Items, compareWorstFirst)

	for _, row := range doc.Items {
		doc.ExitCode = max(doc.ExitCode, row.ExitCode)
	}

	return doc, nil
}

// buildListRows derives the status of each group and instance, and returns one row for each. It leaves out the
// temporary instances of restore tests.
func (c *Collector) buildListRows(
	groups []v1alpha1.SQLServerAvailabilityGroup,
	instances []v1alpha1.SQLServerInstance,
	related *relatedObjects,
) []ListRow {
	// Index the databases and the logins by the server that they belong to.
	declared := map[client.ObjectKey][]v1alpha1.SQLServerDatabase{}
	logins := map[client.ObjectKey][]v1alpha1.SQLServerLogin{}

	for _, d := range related.databases {
		key := client.ObjectKey{Namespace: d.Namespace, Name: d.Spec.ServerRef.Name}
		declared[key] = append(declared[key], d)
	}

	for _, login := range related.logins {
		key := client.ObjectKey{Namespace: login.Namespace, Name: login.Spec.ServerRef.Name}
		logins[key] = append(logins[key], login)
	}

	now := c.Source.Clock().Now()
	inputFor := func(resource client.Object) CommonInput {
		key := client.ObjectKeyFromObject(resource)

		return CommonInput{
			Databases: declared[key],
			Logins:    logins[key],
			Operator:  related.operator,
			Unwritten: related.unwritten,
			Now:       now,
			Self:      c.Self,
		}
	}

	rows := []ListRow{}
	for i := range groups {
		group := &groups[i]
		lease := related.listedLeases[group.UID]
		d := Build(Input{CommonInput: inputFor(group), Group: group, LeaseAge: lease.age, LeaseHolder: lease.holder})
		rows = append(rows, d.listRow(group))
	}

	for i := range instances {
		instance := &instances[i]
		if instance.IsRestoreTest() {
			continue // the status of its source shows the test
		}

		d := BuildInstance(InstanceInput{CommonInput: inputFor(instance), Instance: instance})
		rows = append(rows, d.listRow(instance))
	}

	return rows
}

// listRow returns the row of the group in a list.
func (d *Document) listRow(group *v1alpha1.SQLServerAvailabilityGroup) ListRow {
	row := d.common().newListRow(server.Of(group))
	row.Version = group.Status.Version
	row.Type = "AG"
	row.Primary = d.Primary
	row.Ready = formatFraction(d.ReadyReplicas, len(d.Replicas))
	row.SafeTargets = d.SafeTargets
	row.Writable = d.Writable

	if d.SafeTargets > 0 && len(d.LeftBehind) > 0 {
		row.PartialTakeover = d.safeTargetsText(true /* wide */)
	}

	return row
}

// listRow returns the row of the instance in a list. A list reads no pods, so readiness follows from the phase.
func (d *InstanceDocument) listRow(instance *v1alpha1.SQLServerInstance) ListRow {
	ready := "0/1"
	switch {
	case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseRunning:
		ready = "1/1"
	case d.Phase == PhaseUnknown || d.Phase == PhaseUnattended:
		ready = "?/1"
	}

	row := d.common().newListRow(server.Of(instance))
	row.Version = instance.Status.Version
	row.Type = "instance"
	row.Ready = ready
	row.Writable = d.Writable

	return row
}

// newListRow returns a row of a list with the columns that are the same for a group and an instance.
func (p commonParts) newListRow(view server.View) ListRow {
	// A failure that is still tolerated is a finding, but leaves the condition true.
	isOfBackups := func(cause diagnosis.Cause) bool { return cause.Findings[0].Topic == diagnosis.TopicBackups }

	return ListRow{
		Namespace:      p.Namespace,
		Name:           p.Name,
		Phase:          p.Phase,
		Level:          p.Level,
		Reason:         p.Reason,
		ExitCode:       p.ExitCode,
		BackupsFailing: p.Backups.State == BackupsFailing || slices.ContainsFunc(p.Diagnosis.Causes, isOfBackups),
		FullestVolume:  findFullestVolume(view),
		Edition:        view.ServerSpec().Edition,
		Backups:        p.Backups,
		view:           view,
		Problems:       reasonsExceptBackups(p.Diagnosis.Causes),
		Verdict:        p.verdict(),
	}
}

// compareWorstFirst orders rows by the level that they show, then by exit code, then by name.
func compareWorstFirst(a, b ListRow) int {
	rank := map[Level]int{LevelBad: 0, LevelWarn: 1, LevelOK: 2}
	if order := rank[a.Verdict.Level] - rank[b.Verdict.Level]; order != 0 {
		return order
	}

	if order := b.ExitCode - a.ExitCode; order != 0 {
		return order
	}

	return strings.Compare(a.Namespace+"/"+a.Name, b.Namespace+"/"+b.Name)
}

// listedNamespace returns the collector's namespace, or "" if all namespaces are wanted.
func (c *Collector) listedNamespace(allNamespaces bool) string {
	if allNamespaces {
		return ""
	}

	return c.Namespace
}

// describeFailedList turns the error of a list request into an entry for the document's errors. source names what was
// listed, such as "instances".
func (c *Collector) describeFailedList(source string, allNamespaces bool, err error) ReadError {
	if apierrors.IsForbidden(err) {
		return ReadError{
			Code: reasons.Code("Forbidden"),
			Message: fmt.Sprintf("%s: you are not allowed to list them in %s",
				source, c.DescribeNamespaces(allNamespaces)),
			Source: source,
		}
	}

	return ReadError{Code: reasons.Code("NotMeasured"), Message: source + ": " + ShortError(err), Source: source}
}
