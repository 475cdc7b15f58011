package secrets

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/passwordflaw"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// CheckSASecret validates the Secret with the password of sa. If the Secret is missing, it records either a problem or
// that a password must be generated. A password is generated only while no server has one, because the instance
// managers would otherwise overwrite the existing password with it.
func (r *Reconciler) CheckSASecret(ctx context.Context, sc *scope.Scope) error {
	name, key := sc.Server.Spec.SAPasswordSecret(sc.Server.Name)
	secret, err := r.readSecret(ctx, sc.Server.Namespace, name)
	if apierrors.IsForbidden(err) {
		sc.Refuse(v1alpha1.ReasonSecretMissing, fmt.Sprintf("the operator is not allowed to %v", err))
		sc.Requeue(scope.InputRecheck)

		return nil
	}

	if err != nil {
		return err
	}

	if sc.HasPassword, err = r.mayHaveSAPassword(ctx, sc); err != nil {
		return err
	}

	createCommand := advice.SecretFromLiteral(sc.Server.Namespace, name, key)
	switch {
	case secret != nil:
		checkPasswordSecret(secret, key, sc)
		r.keepSASecretFromPruning(ctx, sc, secret)
	case sc.HasPassword:
		sc.NoteLostPassword(v1alpha1.ReasonSecretMissing, name, "does not exist",
			advice.Do("Restore the Secret, or create it again; sa then gets the password that you put into it",
				createCommand))
	case sc.Server.Spec.SAPasswordSecretRef == nil:
		sc.GenerateSA = true
	default:
		sc.Refuse(v1alpha1.ReasonSecretMissing,
			fmt.Sprintf("Secret %s in spec.saPasswordSecretRef does not exist", name),
			advice.Do("Create it", createCommand))
		sc.Requeue(scope.InputRecheck)
	}

	return nil
}

// checkPasswordSecret records what is wrong with the password of sa in a Secret: its key is missing, it is too weak for
// SQL Server, or it has a flaw such as an invisible character.
func checkPasswordSecret(secret *corev1.Secret, key string, sc *scope.Scope) {
	value, hasKey := secret.Data[key]

	weakness := passwordWeakness(textfile.SharedPassword(value))
	flaw := passwordflaw.InSecret(secret.Namespace, secret.Name, key, value)
	if weakness == "" && flaw == nil {
		return
	}

	sc.Requeue(scope.InputRecheck)
	edit := advice.On(secret.Namespace, "secret", secret.Name).Edit()

	switch {
	case !hasKey && sc.HasPassword:
		sc.NoteLostPassword(v1alpha1.ReasonSecretKeyMissing, secret.Name, "does not have the key "+key,
			advice.Do("Add the key to the Secret; sa then gets the password that you put into it", edit))
	case !hasKey:
		sc.Refuse(v1alpha1.ReasonSecretKeyMissing, fmt.Sprintf(
			"Secret %s does not have the key %s with the password of sa", secret.Name, key),
			advice.Do("Add the key to the Secret, or name another key in spec.saPasswordSecretRef", edit))
	case weakness == "": // SQL Server accepts the password despite its flaw
		sc.SAPasswordFlaw = flaw.WarningForLogin("sa")
	default:
		message := fmt.Sprintf("the password in Secret %s, key %s, does not meet SQL Server's policy: %s. "+
			"It needs 8 to 128 characters from at least three of these classes: "+
			"uppercase letters, lowercase letters, digits, symbols", secret.Name, key, weakness)
		step := advice.Do("Correct the Secret. sa gets the password only then", edit)

		if flaw != nil {
			message += ". It " + flaw.Cause
		}

		if flaw != nil && flaw.HasByteOrderMark() {
			step = advice.Do("Remove the mark. sa gets the password only then", flaw.Command)
		}

		sc.AddProblem(scope.Problem{
			Finding: diagnosis.New(v1alpha1.ReasonWeakPassword, diagnosis.NoImpact, message, step),
			// A weak password blocks only the first start. Later, an evicted pod must still be recreated.
			BlocksPods: !scope.HasStarted(sc.Server),
		})
	}
}

// mayHaveSAPassword reports whether a server may already have a password of sa: a server has run, or a pod was created
// on one of the volumes, perhaps by an earlier resource of the same name.
func (r *Reconciler) mayHaveSAPassword(ctx context.Context, sc *scope.Scope) (bool, error) {
	if scope.HasStarted(sc.Server) {
		return true, nil
	}

	for _, replica := range sc.Server.Replicas {
		claim := &corev1.PersistentVolumeClaim{}
		key := client.ObjectKey{Namespace: sc.Server.Namespace, Name: desired.DataClaimName(replica)}
		if err := r.Get(ctx, key, claim); client.IgnoreNotFound(err) != nil {
			return false, fmt.Errorf("read PVC %s: %w", key.Name, err)
		}

		if !workload.Unbound(claim) && claim.Annotations[v1alpha1.AnnotationLastPod] != "" {
			return true, nil
		}
	}

	return false, nil
}

// keepSASecretFromPruning marks a Secret of sa that an earlier release has generated, so that GitOps tools do not prune
// it. It does not change a user's Secret.
func (r *Reconciler) keepSASecretFromPruning(ctx context.Context, sc *scope.Scope, secret *corev1.Secret) {
	if sc.Server.Spec.SAPasswordSecretRef != nil || secret.Labels[v1alpha1.LabelManagedBy] != v1alpha1.ManagedBy {
		return
	}

	before := secret.DeepCopy()
	desired.KeepFromPruning(&secret.ObjectMeta)
	r.WriteMetadata(ctx, sc, "Secret", before, secret)
}
