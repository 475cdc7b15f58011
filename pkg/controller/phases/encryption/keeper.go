// Package encryption decides when a certificate may encrypt databases and backups: once every data
// replica has it, and a copy exists outside the cluster. The instance managers do the rest. It also
// installs a certificate that the user brings.
package encryption

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/certfile"
)

// recheckInterval is how often the state and the user's Secret are read again, unless the group rests.
const recheckInterval = 15 * time.Second

// Reconciler follows the encryption of groups and instances. It is safe for concurrent use.
type Reconciler struct {
	*kube.Client
	// Tasks reaches the instance managers.
	Tasks tasks.Sender

	mu       sync.Mutex
	readings map[types.UID]secretReading
}

// secretReading is one reading of the user's Secret. It holds no key.
type secretReading struct {
	secret, thumbprint string
	fault              error
	validUntil         time.Time
	// provenVersion is the version of the Secret whose key the primary has accepted.
	provenVersion string
}

// Advance records in the scope how far encryption has come. primary is the replica that holds the grant of the epoch.
func (k *Reconciler) Advance(ctx context.Context, sc *scope.Scope, replicas []ag.Replica, primary string, epoch int64) {
	policy := config.EncryptionOf(sc.Server.View)
	if policy == nil || sc.Paused || sc.Backup == nil {
		return
	}

	f := facts{server: sc.Server.View, policy: *policy, backup: *sc.Backup, now: k.Clock.Now()}
	for i := range replicas {
		if r := &replicas[i]; r.Mode != ag.ModeConfigurationOnly {
			f.replicas = append(f.replicas, r)
			if r.Name == primary && r.Manager.Reach == ag.ReachOK {
				f.primary = r
			}
		}
	}

	if policy.FromSecret {
		f.userCertificate = k.syncUserCertificate(ctx, sc, f, epoch)
	}

	sc.Encryption = f.judgeEncryption()
	if sc.Poll(recheckInterval); sc.Encryption.Condition.Reason != v1alpha1.ReasonAsExpected {
		sc.Requeue(scope.InputRecheck)
	}
}

// syncUserCertificate reads the user's Secret, and has the primary prove and install each new version of it. The relay
// then copies the certificate.
func (k *Reconciler) syncUserCertificate(ctx context.Context, sc *scope.Scope, f facts, epoch int64) secretReading {
	name := sc.Server.Spec.EncryptionSecret()
	k.mu.Lock()
	maps.DeleteFunc(k.readings, func(_ types.UID, b secretReading) bool { return f.now.Sub(b.validUntil) > time.Hour })
	before := k.readings[sc.Server.UID]
	k.mu.Unlock()

	if before.secret == name && f.now.Before(before.validUntil) {
		return before
	}

	b := secretReading{secret: name, validUntil: f.now.Add(scope.InputRecheck)}

	key, version, err := k.readUserCertificate(ctx, sc.Server.Namespace, name)
	b.fault = err
	if err == nil {
		b.thumbprint = key.Thumbprint()
		key.Prove = true
	}

	has := func(r *ag.Replica) bool { return r.Manager.Keys != nil && !r.Manager.Keys.Lacks(b.thumbprint) }
	switch {
	case err != nil:
	case version == before.provenVersion && slices.ContainsFunc(f.replicas, has):
		b.provenVersion = version
		b.validUntil = f.now.Add(recheckInterval)
	case f.primary == nil || f.primary.Manager.Keys == nil:
		// as soon as it reports
		b.provenVersion = before.provenVersion
		b.validUntil = f.now
	default:
		task := ag.Task{
			ID:          "encryption",
			Kind:        ag.TaskCertificate,
			AGUID:       string(sc.Server.UID),
			Epoch:       epoch,
			Certificate: &key,
		}

		b.fault = k.installCertificate(ctx, sc, f.primary, task)
		if b.fault == nil {
			b.provenVersion = version
		}
	}

	k.mu.Lock()
	defer k.mu.Unlock()

	if k.readings == nil {
		k.readings = map[types.UID]secretReading{}
	}

	k.readings[sc.Server.UID] = b

	return b
}

func (k *Reconciler) readUserCertificate(
	ctx context.Context,
	namespace, name string,
) (_ ag.CertificateTask, version string, _ error) {
	var secret corev1.Secret
	if err := k.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &secret); apierrors.IsNotFound(err) {
		return ag.CertificateTask{}, "", errors.New("it does not exist")
	} else if err != nil {
		return ag.CertificateTask{}, "", err
	}

	t, err := certfile.NewCertificateTask(secret.Data)
	if err != nil {
		return t, "", err
	}

	return t, string(secret.UID) + "/" + secret.ResourceVersion, nil
}

func (k *Reconciler) installCertificate(ctx context.Context, sc *scope.Scope, r *ag.Replica, t ag.Task) error {
	a, err := tasks.Ask(ctx, k.Tasks, tasks.Target{
		Key:     ag.Key{Namespace: sc.Server.Namespace, Name: sc.Server.Name},
		Replica: r.Name,
		Pod:     r.Pod,
	}, t)
	if err == nil && a.State != ag.TaskDone {
		return cmp.Or(a.Error, &ag.Error{Message: r.Name + " gave no reason"})
	}

	return err
}
