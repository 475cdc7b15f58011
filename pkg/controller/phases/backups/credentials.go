package backups

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// applyCredentials writes the store's credentials and the manifest key into the Secret <name>-backup, which the pods
// mount. It returns a [SpecError] if a user's Secret has that name.
func (r *Reconciler) applyCredentials(ctx context.Context, sc *scope.Scope, credentials backup.Credentials) error {
	// The replicas authenticate the manifests of their backups with this key.
	manifestKey, err := r.readOrCreateManifestKey(ctx, sc.Server)
	if err != nil {
		return err
	}

	credentials.ManifestKey = manifestKey

	text, err := json.Marshal(credentials)
	if err != nil {
		return fmt.Errorf("cannot encode the %s: %w", credentials, err)
	}

	want := sc.Server.BackupSecret(text)
	errNameTaken := specErrorf("the operator needs the name %[1]s for a Secret of its own, "+
		"and does not overwrite yours; "+
		"move the contents of "+
		"Secret %[1]s to a Secret with another name, such as %[1]s-keys, use that name wherever you refer to it, "+
		"and delete Secret %[1]s", want.Name)
	if keys, _ := sc.Server.Spec.Backup.Store.References(); keys != nil && keys.Name == want.Name {
		return errNameTaken
	}

	if owned, err := r.ApplyIfOwned(ctx, want); err != nil || owned {
		return err
	}

	return errNameTaken
}

// Deliver makes changed backup settings and credentials reach the pods at once, instead of at the kubelet's next
// periodic refresh. It also deletes the Secret with the credentials once no policy needs it. It reads the cache on
// purpose: a change that the cache shows has also been sent to the kubelets.
func (r *Reconciler) Deliver(ctx context.Context, sc *scope.Scope) error {
	delivered, err := readDeliveredConfig(ctx, r.Client, sc.Server)
	if err != nil {
		return client.IgnoreNotFound(err)
	}

	policy := delivered.Backup

	encryptionDigest := ""
	if delivered.Encryption != nil {
		encryptionDigest = delivered.Encryption.Digest()
	}

	var secret corev1.Secret

	key := client.ObjectKey{Namespace: sc.Server.Namespace, Name: v1alpha1.BackupSecretName(sc.Server.Name)}
	if err := r.Get(ctx, key, &secret); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read Secret %s: %w", key.Name, err)
	}

	// A changed annotation of a pod makes the kubelet refresh the pod's mounted files at once.
	r.annotateRevision(ctx, sc, policy, encryptionDigest, secret.ResourceVersion)

	credentialsNeeded := isManaged(policy) || sc.Server.Spec.Backup.Managed()
	if credentialsNeeded || !metav1.IsControlledBy(&secret, sc.Resource) {
		return nil
	}

	err = r.Delete(ctx, &secret, client.Preconditions{UID: &secret.UID})
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
		return fmt.Errorf("delete Secret %s: %w", key.Name, err)
	}

	return nil
}

// annotateRevision gives each pod an annotation that changes with the backup policy, the encryption settings and the
// Secret with the credentials. A changed annotation makes the kubelet refresh the pod's mounted files at once. Pods
// with neither a policy nor encryption lose the annotation.
func (r *Reconciler) annotateRevision(
	ctx context.Context,
	sc *scope.Scope,
	policy *backup.Policy,
	encryptionDigest, secretVersion string,
) {
	for _, pod := range sc.Pods {
		before := pod.DeepCopy()
		if policy == nil && encryptionDigest == "" {
			delete(pod.Annotations, v1alpha1.AnnotationBackupRevision)
		} else {
			// The Secret's version stands for its contents, of which a pod must not show even a hash.
			revision := desired.DigestOf(policy) + encryptionDigest + secretVersion
			metav1.SetMetaDataAnnotation(&pod.ObjectMeta, v1alpha1.AnnotationBackupRevision, revision)
		}

		r.WriteMetadata(ctx, sc, "pod", before, pod)
	}
}
