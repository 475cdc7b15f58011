package secrets

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// passwordCheckTimeout is the deadline for finding out which password the servers have.
const passwordCheckTimeout = 3 * time.Second

// HasPasswordFunc reports whether the operator's login on a server has a password.
type HasPasswordFunc func(ctx context.Context, key ag.Key, replica string, pod ag.Pod, password string) (bool, error)

// PasswordRotator carries out requests of the kind rotate-password. It is safe for concurrent use on
// different resources.
//
// One write puts a new password into the operator's Secret, and the old one beside it. Each instance
// manager sets the new one when the kubelet has updated its file. Meanwhile controller and plugin try
// both. The old one is removed when every server has the new one. The Secret records all of this, so a
// controller that is killed at any point continues from there.
type PasswordRotator struct {
	*kube.Client
	HasPassword HasPasswordFunc
}

// Advance starts a requested rotation of the operator's password or continues one, and records the result in the scope.
// servers is the observed state of the replicas. Without a rotation, it reads only the cache.
func (r *PasswordRotator) Advance(ctx context.Context, sc *scope.Scope, servers []ag.Replica) error {
	request := pendingRotation(sc)
	lastStatus := sc.Server.Status().PasswordRotation
	key := client.ObjectKey{Namespace: sc.Server.Namespace, Name: v1alpha1.OperatorSecretName(sc.Server.Name)}

	cached := &corev1.Secret{}
	hasBegun := r.Get(ctx, key, cached) == nil && isRotatingPassword(cached)

	hasWork := request != nil || lastStatus != nil || hasBegun
	if sc.Paused || !hasWork {
		return nil
	}

	sc.Requeue(scope.InputRecheck)

	secret := &corev1.Secret{}
	if err := r.Live.Get(ctx, key, secret); err != nil {
		return fmt.Errorf("read Secret %s: %w", key.Name, err)
	}

	if request != nil {
		answer, err := r.beginRotation(ctx, sc, request, secret, servers)
		if err != nil {
			return err
		}

		sc.Password.Answer = answer
	}

	if !isRotatingPassword(secret) && lastStatus == nil {
		return nil
	}

	return r.continueRotation(ctx, sc, secret, lastStatus, servers)
}

// continueRotation records in the scope which servers still lack the new password of the operator's login. Once all
// have it, it ends the rotation by removing the old password from the Secret.
func (r *PasswordRotator) continueRotation(
	ctx context.Context,
	sc *scope.Scope,
	secret *corev1.Secret,
	lastStatus *v1alpha1.PasswordRotationStatus,
	servers []ag.Replica,
) error {
	rotation := rotationProgress(secret, lastStatus, sc.Server.Replicas)
	newPassword := textfile.SharedPassword(secret.Data[desired.KeyPassword])
	rotation.WaitingFor = r.replicasWithoutPassword(ctx, sc, rotation.WaitingFor, servers, newPassword)

	sc.Password.Known = true
	sc.Password.Rotation = rotation

	if len(rotation.WaitingFor) > 0 {
		return nil
	}

	if isRotatingPassword(secret) {
		removeOldPassword := func() { delete(secret.Data, v1alpha1.PreviousPasswordKey) }
		if err := r.editSecret(ctx, secret, removeOldPassword); err != nil {
			return err
		}

		r.RecordEvent(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventPasswordRotated, "Rotate",
			"every server has the new password of the login kubectl_mssql")
	}

	sc.Password.Rotation = nil

	return nil
}

// beginRotation writes a new password into the Secret, and returns the result of the request. It writes nothing if the
// request is refused, or if an earlier pass has already written a password for it.
func (r *PasswordRotator) beginRotation(
	ctx context.Context,
	sc *scope.Scope,
	request *v1alpha1.Request,
	secret *corev1.Secret,
	servers []ag.Replica,
) (*v1alpha1.LastRequestStatus, error) {
	now := metav1.NewTime(r.Clock.Now())

	answer := &v1alpha1.LastRequestStatus{
		ID:          request.ID,
		Kind:        string(request.Kind),
		CompletedAt: &now,
		Result:      v1alpha1.RequestDone,
		Message: "Secret " + secret.Name +
			" has a new password; status.passwordRotation lists the servers that do not have it yet",
	}
	if secret.Annotations[v1alpha1.AnnotationRotation] == request.ID {
		return answer, nil // an earlier pass has written the password for this request
	}

	if why := whyRotationRefused(sc.Server, request, secret, servers); why != "" {
		answer.Result = v1alpha1.RequestRefused
		answer.Reason = v1alpha1.ReasonRotationRefused
		answer.Message = why

		return answer, nil
	}

	password, err := NewPassword()
	if err != nil {
		return nil, err
	}

	err = r.editSecret(ctx, secret, func() {
		secret.Data[v1alpha1.PreviousPasswordKey] = secret.Data[desired.KeyPassword]
		secret.Data[desired.KeyPassword] = []byte(password)
		metav1.SetMetaDataAnnotation(&secret.ObjectMeta, v1alpha1.AnnotationRotation, request.ID)
		metav1.SetMetaDataAnnotation(&secret.ObjectMeta, v1alpha1.AnnotationRotatedAt, now.UTC().Format(time.RFC3339))
	})
	if err != nil {
		return nil, err
	}

	r.RecordEvent(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventPasswordRotated, "Request",
		"Secret %s has a new password, requested by %s (%s)", secret.Name, cmp.Or(request.By, "unknown"), request.ID)

	return answer, nil
}

// editSecret edits the Secret and writes it, unless it has changed since it was read.
func (r *PasswordRotator) editSecret(ctx context.Context, secret *corev1.Secret, edit func()) error {
	patch := client.MergeFromWithOptions(secret.DeepCopy(), client.MergeFromWithOptimisticLock{})
	edit()

	if err := r.Patch(ctx, secret, patch, client.FieldOwner(kube.FieldManager)); err != nil {
		return fmt.Errorf("write Secret %s: %w", secret.Name, err)
	}

	return nil
}

// replicasWithoutPassword returns those of the replicas that are not proven to have the password. It checks the ready
// ones in parallel.
func (r *PasswordRotator) replicasWithoutPassword(
	ctx context.Context,
	sc *scope.Scope,
	replicas []string,
	servers []ag.Replica,
	password string,
) []string {
	ctx, cancel := context.WithTimeout(ctx, passwordCheckTimeout)
	defer cancel()

	key := ag.Key{Namespace: sc.Server.Namespace, Name: sc.Server.Name}

	// Each check blanks only its own entry, so no lock is needed.
	remaining := slices.Clone(replicas)

	var checks sync.WaitGroup

	for _, server := range servers {
		i := slices.Index(replicas, server.Name)
		if i < 0 || server.Manager.Reach != ag.ReachOK || !workload.Ready(sc.Pods[server.Name]) {
			continue
		}

		checks.Go(func() {
			hasPassword, err := r.HasPassword(ctx, key, server.Name, server.Pod, password)
			if err != nil {
				log := ctrl.LoggerFrom(ctx).V(1)
				log.Info("Cannot check the operator's password", "replica", server.Name, "error", err.Error())
			} else if hasPassword {
				remaining[i] = ""
			}
		})
	}

	checks.Wait()

	return slices.DeleteFunc(remaining, func(name string) bool { return name == "" })
}
