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

// inputsRecheck is how often a user's Secret and ConfigMap are read again, unless the group is idle. They are not
// watched, because the operator lists no Secret but its own.
const inputsRecheck = 15 * time.Second

// Reconciler maintains the objects that the backups of groups and instances need, and carries out their backup
// requests. It is safe for concurrent use.
type Reconciler struct {
	*kube.Client
	// Tasks reaches the instance managers.
	Tasks tasks.Sender

	mu      sync.Mutex
	servers map[serverKey]*serverState
	// senders counts the goroutines that are sending tasks.
	senders sync.WaitGroup
}

type serverKey struct {
	kind string
	name types.NamespacedName
}

// serverState is what the process remembers of one resource. A new process can find all of it out again. Reconciler.mu
// guards it.
type serverState struct {
	uid    types.UID
	inputs inputs
	// contestedArchive is the last archive to which an instance manager has seen another cluster write.
	contestedArchive string
	// request is the progress of the latest backup request, or nil.
	request *progress
}

// inputs is one reading of the store's credentials and the recovery key.
type inputs struct {
	// The reading is valid for this generation of the resource, and until this time.
	generation int64
	validUntil time.Time

	credentials backup.Credentials
	// recipient is the public half of the generated recovery key. keySaved is true if a user has saved
	// the private half.
	recipient string
	keySaved  bool
	// storeErr and keyErr say why the credentials or the key cannot be used.
	storeErr error
	keyErr   error
}

// withState calls use with the state of a resource, under the lock.
func (k *Reconciler) withState(server desired.Server, use func(*serverState)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	key := serverKey{kind: server.Kind, name: types.NamespacedName{Namespace: server.Namespace, Name: server.Name}}

	if k.servers == nil {
		k.servers = map[serverKey]*serverState{}
	}

	if k.servers[key] == nil || k.servers[key].uid != server.UID {
		k.servers[key] = &serverState{uid: server.UID}
	}

	use(k.servers[key])
}

// Forget drops the state of a resource that was deleted.
func (k *Reconciler) Forget(kind string, name types.NamespacedName) {
	k.mu.Lock()
	defer k.mu.Unlock()
	delete(k.servers, serverKey{kind: kind, name: name})
}

// Ensure puts the backup policy into the scope's configuration file, after creating what that policy needs. A fault
// becomes a problem in the scope, and the last valid policy still applies. An error means that the file must not be
// written.
func (k *Reconciler) Ensure(ctx context.Context, sc *scope.Scope) error {
	if sc.Server.Restoring() {
		return sc.UseBackup(scope.Backup{}) // an archive must not begin before the server has all of its data
	}

	spec := sc.Server.Spec.Backup
	if !spec.Managed() && !sc.Paused {
		return sc.UseBackup(scope.Backup{Policy: spec.Policy("")})
	}

	// delivered is the policy that the instance managers have now.
	delivered, err := readDeliveredPolicy(ctx, k.Client, sc.Server)
	if err != nil {
		delivered, err = readDeliveredPolicy(ctx, k.Live, sc.Server)
	}

	if client.IgnoreNotFound(err) != nil {
		sc.Config = ""
		return err
	}

	if spec.Managed() {
		sc.Poll(inputsRecheck)
	}

	if sc.Paused || sc.Fatal {
		return sc.UseBackup(k.unchangedFindings(ctx, sc, delivered))
	}

	found := scope.Backup{}

	policy, faults := k.validPolicy(ctx, sc, delivered)
	if len(faults) > 0 {
		// The cache may not show the last valid policy yet.
		if live, err := readDeliveredPolicy(ctx, k.Live, sc.Server); err == nil {
			delivered = live
		}

		policy = delivered
		found.Rejected = reportFaults(sc, faults, delivered)
	}

	found.Policy = policy
	if isManaged(policy) {
		found = k.withArchive(ctx, sc, found, delivered)
	}

	// A user who puts a public key into the spec has its private half already.
	found.SavedKey = spec.RecoveryPublicKey
	k.withState(sc.Server, func(state *serverState) {
		if state.inputs.keySaved {
			found.SavedKey = state.inputs.recipient
		}
	})

	return sc.UseBackup(found)
}

// unchangedFindings returns the findings for a resource whose objects must not change: the policy that the instance
// managers already have, and what the PVCs record about its archive.
func (k *Reconciler) unchangedFindings(ctx context.Context, sc *scope.Scope, delivered *backup.Policy) scope.Backup {
	found := scope.Backup{Policy: delivered}
	if !isManaged(delivered) {
		return found
	}

	claims, _ := readClaims(ctx, k.Client, sc.Server) // without them, the status still has the earlier archives
	known := history{statusArchives: archivesInStatus(sc.Server)}.withClaims(claims)

	found.Earlier = known.earlierArchives(delivered.Archive, nil)
	if current, ok := known.findRecord(delivered.Archive); ok {
		found.ConflictAt = current.ConflictAt
	}

	return found
}

// validPolicy returns the policy of the spec, still without an archive, and writes its credentials to the Secret that
// the pods mount. The policy must not be used if there are faults.
func (k *Reconciler) validPolicy(
	ctx context.Context,
	sc *scope.Scope,
	delivered *backup.Policy,
) (policy *backup.Policy, faults []error) {
	spec := sc.Server.Spec.Backup
	policy = spec.Policy(sc.Server.Spec.Timezone)
	faults = checkPolicy(policy, spec.Effective().RestoreTest.Schedule)

	reading := k.readInputs(ctx, sc, delivered)
	if policy.Recipient == "" {
		policy.Recipient = reading.recipient
	}

	if encryption := sc.Server.Status().Encryption; policy.Encrypt && encryption != nil {
		// With an expired certificate of TDE, backups would fail instead of waiting for a valid one.
		if encryption.Expires != nil && k.Clock.Now().Before(encryption.Expires.Time) {
			policy.Encryptor = encryption.Certificate
		}
	}

	if reading.keyErr != nil {
		faults = append(faults, reading.keyErr)
	}

	if reading.storeErr != nil {
		return nil, append(faults, reading.storeErr)
	}

	// After a fault the delivered policy still applies. If it has the same store, it must still get
	// renewed credentials.
	sameStore := isManaged(delivered) && reflect.DeepEqual(delivered.Store, policy.Store)
	if len(faults) == 0 || sameStore {
		if err := k.applyCredentials(ctx, sc, reading.credentials); err != nil {
			faults = append(faults, err)
		}
	}

	return policy, faults
}

// readInputs returns the store's credentials and the recovery key. It reuses the last reading until that expires or
// the spec changes.
func (k *Reconciler) readInputs(ctx context.Context, sc *scope.Scope, delivered *backup.Policy) inputs {
	var last inputs
	k.withState(sc.Server, func(state *serverState) { last = state.inputs })

	now := k.Clock.Now()
	if last.generation == sc.Resource.GetGeneration() && now.Before(last.validUntil) {
		sc.Poll(last.validUntil.Sub(now))
		return last
	}

	spec := sc.Server.Spec.Backup
	reading := inputs{generation: sc.Resource.GetGeneration(), validUntil: now.Add(inputsRecheck)}
	reading.credentials, reading.storeErr = ResolveStore(
		ctx, k.Live, sc.Server.Namespace, "spec.backup.store", spec.Store,
	)

	if spec.RecoveryPublicKey == "" {
		deliveredKey := ""
		if delivered != nil {
			deliveredKey = delivered.Recipient
		}

		reading.recipient, reading.keySaved, reading.keyErr = k.ensureRecoveryKey(ctx, sc, deliveredKey)
	}

	// Read again sooner while the operator waits for a person.
	encryptionAwaitsSavedKey := sc.Server.Spec.Encrypts() && reading.recipient != "" && !reading.keySaved
	if reading.storeErr != nil || reading.keyErr != nil || encryptionAwaitsSavedKey {
		reading.validUntil = now.Add(scope.InputRecheck)
	}

	if ctx.Err() == nil { // the errors of a canceled pass are not worth remembering
		k.withState(sc.Server, func(state *serverState) { state.inputs = reading })
	}

	return reading
}

// withArchive adds the archive to the findings. The instance managers get no policy until a PVC records its archive.
func (k *Reconciler) withArchive(
	ctx context.Context,
	sc *scope.Scope,
	found scope.Backup,
	delivered *backup.Policy,
) scope.Backup {
	known := history{owner: sc.Server.UID, statusArchives: archivesInStatus(sc.Server)}
	if delivered != nil {
		known.deliveredArchive = delivered.Archive
		known.deliveredRecreated = delivered.Recreated
	}

	k.withState(sc.Server, func(state *serverState) { known.contestedArchive = state.contestedArchive })

	current, err := k.ensureArchive(ctx, sc, known)
	if err != nil {
		sc.AddProblem(scope.Problem{Reason: v1alpha1.ReasonControllerError, Message: err.Error()})
		sc.Requeue(scope.InputRecheck)
	}

	if current.Archive == "" {
		if err != nil {
			found.Rejected = err.Error()
		}

		return scope.Backup{Rejected: found.Rejected}
	}

	policy := *found.Policy
	policy.Archive = current.Archive
	policy.EarlierArchives = current.Earlier
	policy.Recreated = current.Recreated

	found.Policy = &policy
	found.Earlier = current.Earlier
	found.ConflictAt = current.ConflictAt

	// The source of a restore is listed in the status, but not in the policy.
	source := restoredFrom(sc.Server, policy)
	if source != "" && !slices.Contains(current.Earlier, source) && len(current.Earlier) < maxEarlierArchives {
		found.Earlier = append(slices.Clip(current.Earlier), source)
	}

	return found
}

// restoredFrom returns the archive that the server was restored from, if that is another archive in the policy's store,
// or "". With that archive, single databases can be restored to times before the restore.
func restoredFrom(server desired.Server, policy backup.Policy) string {
	source := server.Spec.RestoreFrom
	restore := server.Status().Restore
	if source == nil || restore == nil {
		return ""
	}

	if restore.Archive == policy.Archive || !reflect.DeepEqual(source.Store.Location(), policy.Store) {
		return ""
	}

	return restore.Archive
}

// reportFaults records the faults as problems, and returns the first.
func reportFaults(sc *scope.Scope, faults []error, delivered *backup.Policy) string {
	effect := ". " + advice.NoBackups
	if delivered != nil {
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

// readDeliveredPolicy returns the policy in the instance managers' configuration file, or nil.
func readDeliveredPolicy(ctx context.Context, from client.Reader, server desired.Server) (*backup.Policy, error) {
	delivered, err := readDeliveredConfig(ctx, from, server)
	return delivered.Backup, err
}

// readDeliveredConfig returns the instance managers' configuration file. The result is empty if the file cannot be
// parsed or belongs to another resource, as happens after the resource was restored from a backup of the cluster.
func readDeliveredConfig(ctx context.Context, from client.Reader, server desired.Server) (config.Config, error) {
	var configMap corev1.ConfigMap

	key := client.ObjectKey{Namespace: server.Namespace, Name: v1alpha1.ConfigMapName(server.Name)}
	if err := from.Get(ctx, key, &configMap); err != nil {
		return config.Config{}, fmt.Errorf("read ConfigMap %s: %w", key.Name, err)
	}

	var delivered config.Config
	if json.Unmarshal([]byte(configMap.Data[config.Key]), &delivered) != nil || delivered.UID != string(server.UID) {
		delivered = config.Config{}
	}

	return delivered, nil
}

// archivesInStatus returns the archives in the resource's status, the newest first.
func archivesInStatus(server desired.Server) []string {
	status := server.Status().Backup
	if status == nil || status.Archive == "" {
		return nil
	}

	return append([]string{status.Archive}, status.EarlierArchives...)
}
