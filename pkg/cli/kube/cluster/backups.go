package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

// timelineTimeout limits one request for a timeline.
const timelineTimeout = 3 * time.Minute

// timelineRetryInterval is the time between two requests for a timeline that is not ready.
const timelineRetryInterval = 500 * time.Millisecond

// Timeline asks the instance manager of a pod to which times the databases in its archive can be restored.
// It waits for up to an hour while the instance manager lists the archive. database can be empty, for all.
func (m *Managers) Timeline(ctx context.Context, namespace, pod, database string) (backup.Listing, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Hour+timelineTimeout)
	defer cancel()

	request := managerRequest{namespace: namespace, pod: pod, path: managerapi.PathBackups, timeout: timelineTimeout}
	if database != "" {
		request.path += "?database=" + url.QueryEscape(database)
	}

	text, err := m.fetchFromManager(ctx, request)
	if err != nil {
		return backup.Listing{}, err
	}

	var listing backup.Listing
	if err := json.Unmarshal(text, &listing); err != nil {
		return backup.Listing{}, fmt.Errorf("read the answer of the manager of %s: %w", pod, err)
	}

	return listing, nil
}

// fetchUntilListed calls fetch, and repeats the call for as long as the instance manager responds that it is still
// listing its archive.
func (r managerRequest) fetchUntilListed(
	ctx context.Context,
	attemptTimeout time.Duration,
	fetch fetcher,
) ([]byte, error) {
	retry := time.NewTicker(timelineRetryInterval)
	defer retry.Stop()

	for {
		attemptCtx, cancel := context.WithTimeout(ctx, attemptTimeout)
		text, err := fetch(attemptCtx, r)
		cancel()

		if !errors.As(err, new(stillListingError)) {
			return text, err
		}

		select {
		case <-ctx.Done():
			return nil, err
		case <-retry.C:
		}
	}
}

// HasRecoveryKey reports whether the operator keeps a recovery key for a server with this policy.
func HasRecoveryKey(policy *v1alpha1.BackupSpec) bool {
	return policy.Managed() && policy.RecoveryPublicKey == "" && policy.RecoveryKeySecretRef == nil
}

// RecoveryKeySaved reports whether a user has recorded that the recovery key of a server is stored outside the cluster.
// It asks only for the metadata of the Secret, so the key stays in the cluster.
func RecoveryKeySaved(ctx context.Context, reader client.Reader, namespace, name string) (bool, error) {
	var secret metav1.PartialObjectMetadata
	secret.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))

	key := client.ObjectKey{Namespace: namespace, Name: v1alpha1.RecoverySecretName(name)}
	if err := reader.Get(ctx, key, &secret); err != nil {
		return false, err
	}

	return secret.Annotations[v1alpha1.AnnotationRecoveryKeySaved] == "true", nil
}
