package declared

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Server is the availability group or instance on which an object declares a database or a login.
type Server struct {
	Key ag.Key
	UID string
	// View is empty if the resource does not exist.
	server.View
	// Primary is the replica that receives tasks. Pod is its address, and Epoch the epoch of its grant to be primary.
	Primary string
	Pod     ag.Pod
	Epoch   int64
	// IsGone is true if the resource does not exist or is being deleted.
	IsGone bool
	// WhyUnavailable is the reason that no task can be sent to the primary now, or "".
	WhyUnavailable string
	// OlderDuplicate is the name of an older object that declares the same thing and takes precedence, or "".
	OlderDuplicate string

	// check is nil unless the object of this pass asks for a check.
	check *requestedCheck
	// turn is nil outside a pass of Reconcile.
	turn *turn
}

// FindServer returns the group or instance with the given name, and the address of its primary. A server that is
// missing or cannot receive tasks now is not an error: WhyUnavailable of the result then has the reason.
func FindServer(ctx context.Context, c client.Reader, key client.ObjectKey) (Server, error) {
	target := Server{Key: ag.Key{Namespace: key.Namespace, Name: key.Name}}
	group := &v1alpha1.SQLServerAvailabilityGroup{}

	instance := &v1alpha1.SQLServerInstance{}
	err := c.Get(ctx, key, group)
	switch {
	case err == nil:
		target.Group = group
	case !apierrors.IsNotFound(err):
		return target, fmt.Errorf("read availability group %s: %w", key.Name, err)
	default:
		err = c.Get(ctx, key, instance)
		if apierrors.IsNotFound(err) {
			target.IsGone = true
			target.WhyUnavailable = "there is no availability group or instance " + key.Name

			return target, nil
		}

		if err != nil {
			return target, fmt.Errorf("read instance %s: %w", key.Name, err)
		}

		target.Instance = instance
	}

	target.UID = string(target.Meta().UID)
	target.IsGone = target.Meta().DeletionTimestamp != nil

	target.Primary, target.Epoch = target.PrimaryAndEpoch()

	return target.withPrimaryPod(ctx, c)
}

// ForReplacement returns a copy of the server whose tasks also reach a primary on which no database opens.
func (s Server) ForReplacement(ctx context.Context, c client.Reader) (Server, error) {
	if s.Primary != "" || s.IsGone {
		return s, nil
	}

	s.Primary = s.ReplicaWithUnusableDatabase()

	return s.withPrimaryPod(ctx, c)
}

// withPrimaryPod returns a copy of the server with the address of its primary, or with why it can receive no tasks.
func (s Server) withPrimaryPod(ctx context.Context, c client.Reader) (Server, error) {
	s.WhyUnavailable = s.whyNoTasks()
	if s.WhyUnavailable != "" {
		return s, nil
	}

	s.Pod.Port = s.ServerSpec().Port

	return s.withPod(ctx, c)
}

// ForReplica returns a copy of the server whose tasks go to the given replica. In the copy, the fields Primary and Pod
// describe that replica, even if it is a secondary.
func (s Server) ForReplica(ctx context.Context, c client.Reader, replica string) (Server, error) {
	if replica == s.Primary {
		return s, nil
	}

	s.Primary = replica

	return s.withPod(ctx, c)
}

// withPod returns a copy of the server with the address of the pod that receives its tasks. If that pod has no IP
// address, the copy's field Why says that it is not running.
func (s Server) withPod(ctx context.Context, c client.Reader) (Server, error) {
	to, err := tasks.Find(ctx, c, s.Key, s.Primary, s.Pod.Port)
	if err != nil {
		return s, fmt.Errorf("read pod %s: %w", s.Primary, err)
	}

	s.Pod = to.Pod
	if s.Pod.IP == "" {
		s.WhyUnavailable = s.Primary + " is not running"
	}

	return s, nil
}

// whyNoTasks returns why the server cannot receive tasks now, or "".
func (s Server) whyNoTasks() string {
	switch why := s.WhyNotInNormalService(); {
	case s.IsGone:
		return s.Key.Name + " is being deleted"
	case why != "":
		return why
	case s.Primary == "":
		return s.Key.Name + " has no primary now"
	}

	return ""
}

// affectsDeclaredObjects reports whether an update of a group or an instance may affect its databases and logins.
func affectsDeclaredObjects(e event.UpdateEvent) bool {
	before := server.Of(e.ObjectOld).Group
	after := server.Of(e.ObjectNew).Group
	if isAffected := affectsLogins(e); isAffected || after == nil {
		return isAffected
	}

	// The configuration sequence number changes when a database is added to the group or removed from it.
	return primarySequenceNumber(before) != primarySequenceNumber(after) ||
		MissingPasswordsMessage(before) != MissingPasswordsMessage(after)
}

// affectsLogins reports whether an update of a group or an instance may affect its logins. The sequence number does not
// count, because it also changes whenever a secondary leaves or returns. ServerWatch reports a database that comes or
// goes.
func affectsLogins(e event.UpdateEvent) bool {
	before := server.Of(e.ObjectOld)
	after := server.Of(e.ObjectNew)
	if before.Meta().Generation != after.Meta().Generation ||
		!slices.Equal(before.UnavailableDatabases(), after.UnavailableDatabases()) {
		return true
	}

	if before.Lifecycle().ExpectsServers() != after.Lifecycle().ExpectsServers() ||
		before.Lifecycle().KeepsServersDown() != after.Lifecycle().KeepsServersDown() {
		return true
	}

	oldGroup := before.Group
	newGroup := after.Group

	if newGroup == nil {
		return before.IsDownForLostVolume() != after.IsDownForLostVolume()
	}

	// A new pod of the same replica gets a new epoch.
	_, oldEpoch := before.PrimaryAndEpoch()
	_, newEpoch := after.PrimaryAndEpoch()
	primaryChanged := oldGroup.Status.PrimaryReplica != newGroup.Status.PrimaryReplica || oldEpoch != newEpoch

	return primaryChanged ||
		!equality.Semantic.DeepEqual(oldGroup.Status.OutsideDatabases, newGroup.Status.OutsideDatabases)
}

// MissingPasswordsMessage returns the message of the group's condition that says which replicas may lack the password
// of a database master key. It returns "" if none does, or if group is nil. Callers watch the text for changes, to know
// when to send the passwords again.
func MissingPasswordsMessage(group *v1alpha1.SQLServerAvailabilityGroup) string {
	if group == nil {
		return ""
	}

	if c := meta.FindStatusCondition(group.Status.Conditions, v1alpha1.ConditionEncryptionKeysInSync); c != nil &&
		(c.Reason == v1alpha1.ReasonMasterKeyPasswordMissing || c.Reason == v1alpha1.ReasonMasterKeyMayNotOpen) {
		return c.Message
	}

	return ""
}

// primarySequenceNumber returns the sequence number on the group's primary. It changes when a database is
// added or removed.
func primarySequenceNumber(group *v1alpha1.SQLServerAvailabilityGroup) int64 {
	for _, replica := range group.Status.ReplicaStatuses {
		if replica.Name == group.Status.PrimaryReplica {
			return replica.SequenceNumber
		}
	}

	return 0
}
