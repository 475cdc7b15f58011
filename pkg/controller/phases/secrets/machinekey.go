package secrets

import (
	"context"
	"crypto/rand"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// The format of a machine key, from Microsoft's page "Prepare machine key for contained availability groups": the byte
// 1, eleven zeros, and 32 random bytes.
const machineKeyHeader, machineKeyBytes = 12, 44

// newMachineKey returns a random machine key for a contained group, in SQL Server's format: a fixed header, then random
// bytes.
func newMachineKey() []byte {
	key := make([]byte, machineKeyBytes)
	key[0] = 1
	_, _ = rand.Read(key[machineKeyHeader:]) // never fails

	return key
}

// EnsureMachineKey creates the Secret with the machine key that the replicas of a contained group share. It generates
// a key only while no volume can have one, and never changes a key. Call CheckSASecret first.
//
// The machine key is the file with which SQL Server opens the service master key in the group's master database.
func (r *Reconciler) EnsureMachineKey(ctx context.Context, sc *scope.Scope) error {
	if sc.Server.Group.Contained() == "" {
		return nil
	}

	name := v1alpha1.MachineKeySecretName(sc.Server.Name)

	secret, err := r.readSecret(ctx, sc.Server.Namespace, name)
	if err != nil {
		return err
	}

	password, err := NewPassword()
	if err != nil {
		return err
	}

	// The Secret also holds the password with which the instance managers log in inside the contained group.
	switch {
	case secret == nil && !mayHaveMachineKey(sc) && sc.BlocksPodCreation: // The volumes are not chosen yet.
	case secret == nil && !mayHaveMachineKey(sc):
		_, err = r.createSecret(ctx, sc.Server.MachineKeySecret(newMachineKey(), password))
	case secret == nil:
		reportMissingMachineKey(sc, v1alpha1.ReasonSecretMissing, "does not exist")
	case secret.Annotations[v1alpha1.AnnotationLogin] != "":
		// The author of that login knows the password, and would be a member of sysadmin.
		sc.Refuse(v1alpha1.ReasonNameTaken, fmt.Sprintf("Secret %s belongs to the SQLServerLogin %s, "+
			"and the operator needs that name for the machine key", name, secret.Annotations[v1alpha1.AnnotationLogin]),
			advice.Do("Delete that object and the Secret", ""))
	case len(secret.Data[v1alpha1.MachineKeyEntry]) != machineKeyBytes:
		reportMissingMachineKey(sc, v1alpha1.ReasonSecretKeyMissing,
			fmt.Sprintf("does not have %d bytes in its entry %q", machineKeyBytes, v1alpha1.MachineKeyEntry))
	case len(secret.Data[v1alpha1.MachineKeyLoginEntry]) == 0: // a person has put the key back
		patch := client.MergeFromWithOptions(secret.DeepCopy(), client.MergeFromWithOptimisticLock{})
		secret.Data[v1alpha1.MachineKeyLoginEntry] = []byte(password)
		if err = r.Patch(ctx, secret, patch, client.FieldOwner(kube.GuestManager)); err != nil {
			err = fmt.Errorf("add a password to Secret %s: %w", name, err)
		}
	}

	return err
}

// mayHaveMachineKey reports whether a server has run on one of the volumes. sa then has a password too.
func mayHaveMachineKey(sc *scope.Scope) bool { return sc.HasPassword || sc.HasTakenBackVolumes }

// reportMissingMachineKey reports a Secret with the machine key that cannot be used. That blocks the creation of pods
// only before the first start, because pods on volumes that have the key must still be recreated.
func reportMissingMachineKey(sc *scope.Scope, reason, fault string) {
	server := sc.Server
	sc.Requeue(scope.InputRecheck)
	sc.AddProblem(scope.Problem{
		Finding: diagnosis.New(reason, diagnosis.NoImpact,
			fmt.Sprintf(
				"Secret %s with the machine key of the contained group %s, so no replica can be added or rebuilt",
				v1alpha1.MachineKeySecretName(server.Name), fault),
			advice.Do("Restore the Secret, or save the key of a replica",
				advice.SaveFile(server.Namespace, server.Replicas[0], v1alpha1.DirData+"/secrets/machine-key")),
			advice.Do("Then create the Secret from that file", advice.SecretFromFile(
				server.Namespace, v1alpha1.MachineKeySecretName(server.Name), v1alpha1.MachineKeyEntry,
			))),
		BlocksPods:          !mayHaveMachineKey(sc),
		BlocksEmptyReplicas: true,
	})
}
