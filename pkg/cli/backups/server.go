package backups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Server is what a group and an instance have in common where backups are concerned.
type Server struct {
	client.Object
	Spec *v1alpha1.ServerSpec
	// Status is empty until the operator has chosen an archive.
	Status             v1alpha1.BackupStatus
	Conditions         []metav1.Condition
	LastRequest        *v1alpha1.LastRequestStatus
	ObservedGeneration int64
	// Tests is empty until restore tests are scheduled or requested.
	Tests v1alpha1.RestoreTestStatus
	// Integrity is nil until the operator has reported it.
	Integrity *v1alpha1.IntegrityStatus
	// Restore is nil unless the server had spec.restoreFrom.
	Restore *v1alpha1.ServerRestoreStatus
	// Pods lists the replicas with data, the primary first.
	Pods []string
}

// OfServer returns the view of a group or an instance.
func OfServer(o client.Object) Server {
	v := server.Of(o)
	shown := v.Status()

	g := v.Group
	s := Server{
		Object:             o,
		Spec:               v.ServerSpec(),
		Conditions:         shown.Conditions,
		LastRequest:        shown.LastRequest,
		ObservedGeneration: shown.ObservedGeneration,
		Restore:            shown.Restore,
		Integrity:          shown.Integrity,
		Status:             *cmp.Or(shown.Backup, &v1alpha1.BackupStatus{}),
		Tests:              *cmp.Or(shown.RestoreTest, &v1alpha1.RestoreTestStatus{}),
	}
	if g == nil {
		s.Pods = v.ReplicaNames()
		return s
	}

	for i, r := range g.Replicas() {
		switch name := g.ReplicaName(i); {
		case name == g.Status.PrimaryReplica:
			s.Pods = slices.Insert(s.Pods, 0, name)
		case r.AvailabilityMode != v1alpha1.ConfigurationOnly:
			s.Pods = append(s.Pods, name)
		}
	}

	return s
}

// Of returns the view of the group or instance that a call has loaded.
func Of(c *change.Call) Server { return OfServer(c.Object()) }

// Read returns the view of the group or instance with that name.
func Read(ctx context.Context, c *status.Collector, name string) (Server, error) {
	group, instance, err := c.Resource(ctx, name)
	if err != nil {
		return Server{}, err
	}

	return OfServer(server.View{Group: group, Instance: instance}.Object()), nil
}

// Follow polls the group or instance of a call until look returns true or an error.
func Follow(ctx context.Context, c *change.Call, t *change.Progress, look func(Server) (bool, error)) error {
	return c.FollowServer(ctx, t, func(s server.View) (bool, error) { return look(OfServer(s.Object())) })
}

// Managed returns a Refused error unless the operator takes the backups of the server that a call has loaded.
func Managed(c *change.Call) error {
	mode := Of(c).Spec.Backup.Effective().Mode
	if mode == v1alpha1.BackupManaged {
		return nil
	}

	return exit.Errorf(exit.Refused, "set them up: "+SetUp(c.Factory.Program(), c.Name),
		"the operator takes no backups of %s: its backup mode is %s", c.Name, mode)
}

// Managers returns the client for the instance managers of a call's cluster.
func Managers(c *change.Call) (*cluster.Managers, error) {
	config, err := c.Factory.RESTConfig()
	if err != nil {
		return nil, err
	}

	return cluster.NewManagers(config)
}

// Timeline fetches the timeline of the server that a call has loaded. With a database, it has at least
// all history of that one.
func Timeline(ctx context.Context, c *change.Call, database string) (backup.Listing, error) {
	managers, err := Managers(c)
	if err != nil {
		return backup.Listing{}, err
	}

	return Of(c).Timeline(ctx, managers, c.Factory.Program(), database)
}

// Timeline fetches the timeline of the server. Every instance manager reads the same archive, so the secondaries are
// asked if the primary does not answer. The error is that of the first one, and its hint has a command of self.
func (s Server) Timeline(
	ctx context.Context,
	managers *cluster.Managers,
	self cmdline.Program,
	database string,
) (backup.Listing, error) {
	first := errors.New("it has no replica")
	for i, pod := range s.Pods {
		t, err := managers.Timeline(ctx, s.GetNamespace(), pod, database)
		if err == nil {
			return t, nil
		}

		if i == 0 {
			first = fmt.Errorf("%s: %w", pod, err)
		}

		if ctx.Err() != nil || errors.Is(err, cluster.ErrManagersForbidden) {
			break
		}
	}

	code := exit.Unexpected
	hint := "read the store directly: " + ListCommand(self, s.Spec.Backup.Effective().Store, s.Status.Archive)
	switch {
	case ctx.Err() != nil:
		return backup.Listing{}, ctx.Err()
	case errors.Is(first, cluster.ErrManagersForbidden):
		code = exit.Forbidden
	case errors.Is(first, cluster.ErrOldManager):
		code = exit.Incompatible
		hint = "older instance managers take no backups; to update them: " + self.Command("restart", s.GetName())
	}

	return backup.Listing{}, exit.With(code, hint, fmt.Errorf("cannot list the backups of %s: %w", s.GetName(), first))
}

// Unlisted is the line for a database whose older backups were not read.
func Unlisted(before time.Time, zone *time.Location) string {
	return "backups before " + humanize.Stamp(before, zone) +
		" are not listed or counted; backup list with --database shows them"
}
