package backups

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// inputsRecheck is how often a user's Secret and ConfigMap are read again, unless the group rests. They are not watched,
// because the operator lists no Secret but its own.
const inputsRecheck = 15 * time.Second

// Reconciler keeps the backup objects of groups and instances, and follows their backup requests. It is safe
// for concurrent use.
type Reconciler struct {
	*kube.Client
	// Tasks reaches the instance managers.
	Tasks tasks.Sender

	mu      sync.Mutex
	servers map[serverKey]*serverState
	senders sync.WaitGroup
}

type serverKey struct {
	kind string
	name types.NamespacedName
}

// serverState is what the process remembers of one resource. All of it can be found out again. Keeper.mu guards it.
type serverState struct {
	uid    types.UID
	inputs inputs
	// contestedArchive is the archive for which an instance manager has last asked for a new one.
	contestedArchive string
	request          *progress
}

// inputs is one reading of the objects that a managed policy needs.
type inputs struct {
	generation  int64
	validUntil  time.Time
	credentials backup.Credentials
	recipient   string
	keySaved    bool
	storeErr    error
	keyErr      error
}

// withState calls f with the state of a resource, under the lock.
func (k *Reconciler) withState(s desired.Server, f func(*serverState)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	key := serverKey{kind: s.Kind, name: types.NamespacedName{Namespace: s.Namespace, Name: s.Name}}

	if k.servers == nil {
		k.servers = map[serverKey]*serverState{}
	}

	if k.servers[key] == nil || k.servers[key].uid != s.UID {
		k.servers[key] = &serverState{uid: s.UID}
	}

	f(k.servers[key])
}

// Forget drops the state of a resource that was deleted.
func (k *Reconciler) Forget(kind string, name types.NamespacedName) {
	k.mu.Lock()
	defer k.mu.Unlock()
	delete(k.servers, serverKey{kind: kind, name: name})
}

// Ensure puts the policy into the scope's configuration file, after creating what that policy needs. A fault becomes a
// problem in the scope, and the last valid policy stays in force. An error means that the file must not be written.
func (k *Reconciler) Ensure(ctx context.Context, sc *scope.Scope) error {
	if sc.Server.Restoring() {
		return sc.UseBackup(scope.Backup{}) // an archive begins with all of the data
	}

	spec := sc.Server.Spec.Backup
	hold := sc.Paused || sc.Fatal
	if !spec.Managed() && !sc.Paused {
		return sc.UseBackup(scope.Backup{Policy: spec.Policy("")})
	}

	told, err := readDeliveredPolicy(ctx, k.Client, sc.Server)
	if err != nil {
		told, err = readDeliveredPolicy(ctx, k.Live, sc.Server)
	}

	if client.IgnoreNotFound(err) != nil {
		sc.Config = ""
		return err
	}

	if spec.Managed() {
		sc.Poll(inputsRecheck)
	}

	if hold {
		return sc.UseBackup(k.unchangedFindings(ctx, sc, told))
	}

	found := scope.Backup{}
	policy, faults := k.validPolicy(ctx, sc, told)
	if len(faults) > 0 {
		// The cache may not show the last valid policy yet.
		if live, err := readDeliveredPolicy(ctx, k.Live, sc.Server); err == nil {
			told = live
		}

		policy = told
		found.Rejected = reportFaults(sc, faults, told)
	}

	found.Policy = policy
	if isManaged(policy) {
		found = k.withArchive(ctx, sc, found, told)
	}

	found.SavedKey = spec.RecoveryPublicKey
	k.withState(sc.Server, func(s *serverState) {
		if s.inputs.keySaved {
			found.SavedKey = s.inputs.recipient
		}
	})

	return sc.UseBackup(found)
}

// unchangedFindings returns the findings for a resource whose objects must not change.
func (k *Reconciler) unchangedFindings(ctx context.Context, sc *scope.Scope, told *backup.Policy) scope.Backup {
	found := scope.Backup{Policy: told}
	if !isManaged(told) {
		return found
	}

	claims, _ := readClaims(ctx, k.Client, sc.Server) // without them, the status still has the earlier archives

	h := history{statusArchives: archivesInStatus(sc.Server)}.withClaims(claims)
	found.Earlier = h.earlierArchives(told.Archive, nil)
	if i := slices.IndexFunc(h.ownRecords, func(r record) bool { return r.Archive == told.Archive }); i >= 0 {
		found.ConflictAt = h.ownRecords[i].ConflictAt
	}

	return found
}

// validPolicy returns the policy of the spec, without an archive, and passes on its credentials.
// Otherwise it returns the faults.
func (k *Reconciler) validPolicy(ctx context.Context, sc *scope.Scope, told *backup.Policy) (*backup.Policy, []error) {
	spec := sc.Server.Spec.Backup
	policy := spec.Policy(sc.Server.Spec.Timezone)

	faults := checkPolicy(policy, spec.Effective().RestoreTest.Schedule)
	in := k.readInputs(ctx, sc, told)
	if policy.Recipient == "" {
		policy.Recipient = in.recipient
	}

	// With an expired certificate of TDE, backups would fail instead of waiting for a valid one.
	if e := sc.Server.Status().Encryption; policy.Encrypt &&
		e != nil &&
		e.Expires != nil &&
		k.Clock.Now().Before(e.Expires.Time) {
		policy.Encryptor = e.Certificate
	}

	if in.keyErr != nil {
		faults = append(faults, in.keyErr)
	}

	if in.storeErr != nil {
		return nil, append(faults, in.storeErr)
	}

	// A fault elsewhere must not keep a renewed key from the store that stays in force.
	if len(faults) == 0 || (isManaged(told) && reflect.DeepEqual(told.Store, policy.Store)) {
		if err := k.applyCredentials(ctx, sc, in.credentials); err != nil {
			faults = append(faults, err)
		}
	}

	return policy, faults
}

// readInputs returns the credentials and the recovery key. It reads them again after recheck, or when the spec has changed.
func (k *Reconciler) readInputs(ctx context.Context, sc *scope.Scope, told *backup.Policy) inputs {
	var in inputs
	k.withState(sc.Server, func(s *serverState) { in = s.inputs })

	now := k.Clock.Now()
	spec := sc.Server.Spec.Backup
	if in.generation == sc.Resource.GetGeneration() && now.Before(in.validUntil) {
		sc.Poll(in.validUntil.Sub(now))
		return in
	}

	in = inputs{generation: sc.Resource.GetGeneration(), validUntil: now.Add(inputsRecheck)}
	in.credentials, in.storeErr = ResolveStore(ctx, k.Live, sc.Server.Namespace, "spec.backup.store", spec.Store)
	if spec.RecoveryPublicKey == "" {
		before := ""
		if told != nil {
			before = told.Recipient
		}

		in.recipient, in.keySaved, in.keyErr = k.ensureRecoveryKey(ctx, sc, before)
	}

	if in.storeErr != nil || in.keyErr != nil || (sc.Server.Spec.Encrypts() && in.recipient != "" && !in.keySaved) {
		in.validUntil = now.Add(scope.InputRecheck)
	}

	if ctx.Err() == nil {
		k.withState(sc.Server, func(s *serverState) { s.inputs = in })
	}

	return in
}

// withArchive adds the archive to the findings. The instance managers get no policy until a PVC records its archive.
func (k *Reconciler) withArchive(
	ctx context.Context,
	sc *scope.Scope,
	found scope.Backup,
	told *backup.Policy,
) scope.Backup {
	h := history{owner: sc.Server.UID, statusArchives: archivesInStatus(sc.Server)}
	if told != nil {
		h.deliveredArchive = told.Archive
		h.deliveredRecreated = told.Recreated
	}

	k.withState(sc.Server, func(s *serverState) { h.contestedArchive = s.contestedArchive })

	r, err := k.ensureArchive(ctx, sc, h)
	if err != nil {
		sc.AddProblem(scope.Problem{Reason: v1alpha1.ReasonControllerError, Message: err.Error()})
		sc.Requeue(scope.InputRecheck)
	}

	if r.Archive == "" {
		if err != nil {
			found.Rejected = err.Error()
		}

		return scope.Backup{Rejected: found.Rejected}
	}

	policy := *found.Policy
	policy.Archive = r.Archive
	policy.EarlierArchives = r.Earlier
	policy.Recreated = r.Recreated
	found.Policy = &policy

	found.Earlier = r.Earlier
	found.ConflictAt = r.ConflictAt
	if source := restoredFrom(sc.Server, policy); source != "" &&
		!slices.Contains(r.Earlier, source) &&
		len(r.Earlier) < maxEarlierArchives {
		found.Earlier = append(slices.Clip(r.Earlier), source)
	}

	return found
}

// restoredFrom returns the archive that the server was restored from, if that is in its own store, or "". Single
// databases can then be restored to times before that.
func restoredFrom(s desired.Server, policy backup.Policy) string {
	from, done := s.Spec.RestoreFrom, s.Status().Restore
	if from == nil ||
		done == nil ||
		done.Archive == policy.Archive ||
		!reflect.DeepEqual(from.Store.Location(), policy.Store) {
		return ""
	}

	return done.Archive
}

// reportFaults records the faults as problems, and returns the first.
func reportFaults(sc *scope.Scope, faults []error, told *backup.Policy) string {
	effect := ". " + advice.NoBackups
	if told != nil {
		effect = ". The last valid " + advice.PolicyStays
	}

	for _, fault := range faults {
		reason := v1alpha1.ReasonControllerError
		if errors.As(fault, new(SpecError)) {
			reason = v1alpha1.ReasonInvalidSpec
		}

		sc.AddProblem(scope.Problem{Reason: reason, Message: fault.Error() + effect})
	}

	sc.Requeue(scope.InputRecheck)

	return faults[0].Error()
}

// readDeliveredPolicy returns the policy in the instance managers' configuration file, or nil. A file that cannot be
// parsed has none, and neither has that of another resource, such as the original of one that was
// restored from a backup of the cluster.
func readDeliveredPolicy(ctx context.Context, from client.Reader, s desired.Server) (*backup.Policy, error) {
	c, err := readDeliveredConfig(ctx, from, s)
	return c.Backup, err
}

func readDeliveredConfig(ctx context.Context, from client.Reader, s desired.Server) (c config.Config, _ error) {
	var m corev1.ConfigMap
	key := client.ObjectKey{Namespace: s.Namespace, Name: v1alpha1.ConfigMapName(s.Name)}
	if err := from.Get(ctx, key, &m); err != nil {
		return c, fmt.Errorf("read ConfigMap %s: %w", key.Name, err)
	}

	if json.Unmarshal([]byte(m.Data[config.Key]), &c) != nil || c.UID != string(s.UID) {
		c = config.Config{}
	}

	return c, nil
}

// archivesInStatus returns the archives in the resource's status, the newest first.
func archivesInStatus(s desired.Server) []string {
	status := s.Status().Backup
	if status == nil || status.Archive == "" {
		return nil
	}

	return append([]string{status.Archive}, status.EarlierArchives...)
}
