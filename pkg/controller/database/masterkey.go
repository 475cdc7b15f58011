package database

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/passwordflaw"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// keyOutcome is the condition MasterKeyReady, and status.masterKeyChecked if that is True. The zero value removes both.
type keyOutcome struct {
	ready   metav1.Condition
	checked string
}

// masterKeyPassword returns the password from spec.masterKeyPasswordSecretRef, or why the Secret cannot be used.
// version changes whenever the Secret does.
func (r *Reconciler) masterKeyPassword(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
) (_ ag.Password, version, why string, _ error) {
	name := db.Spec.MasterKeyPasswordSecretRef.Name

	secret, why, err := declared.UsableSecretObject(
		ctx, r.Client, r.Live, db.Namespace, name, v1alpha1.MasterKeyPasswordKey,
	)
	if err != nil || why != "" {
		return "", "", why, err
	}

	password, err := textfile.SecretLine(secret.Data[v1alpha1.MasterKeyPasswordKey])
	if err != nil {
		return "", "", fmt.Sprintf("Secret %s must have the key %s, with one line of text; its value %v",
			name, v1alpha1.MasterKeyPasswordKey, err), nil
	}

	return ag.Password(password), string(secret.UID) + "/" + secret.ResourceVersion, "", nil
}

// withMasterKey adds the master key to the outcome of a database task that has ended. seen is that task's report.
func (r *Reconciler) withMasterKey(
	ctx context.Context,
	result outcome,
	db *v1alpha1.SQLServerDatabase,
	server declared.Server,
	seen *ag.MasterKeyReport,
) outcome {
	result.key = &keyOutcome{}
	if !result.found {
		return result
	}

	key, err := r.ensureMasterKey(ctx, db, server, seen)
	if err != nil {
		key.ready = declared.ReadyUnknown(v1alpha1.ReasonNotChecked, err.Error())
	}

	result.key = &key

	switch key.ready.Status {
	case metav1.ConditionFalse:
		result.differences = slices.Insert(result.differences, 0, key.ready.Message)
		result.requeueAfter = min(result.requeueAfter, declared.UserActionDelay)
	case metav1.ConditionUnknown:
		result.requeueAfter = min(result.requeueAfter, declared.RetryDelay)
	case metav1.ConditionTrue:
	}

	return result
}

// ensureMasterKey has the primary verify the password of the master key, and only then gives it to the secondaries. It
// sends no task while nothing has changed since that last succeeded. status.masterKeyChecked holds a digest of the
// inputs for that purpose. seen is what the database task has reported about the key, or nil.
func (r *Reconciler) ensureMasterKey(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	server declared.Server,
	seen *ag.MasterKeyReport,
) (keyOutcome, error) {
	password, version, why, err := r.masterKeyPassword(ctx, db)
	if err != nil || why != "" {
		return keyOutcome{
			ready: declared.NotReady(v1alpha1.ReasonMasterKeyBlocked,
				"cannot read the password of the master key: "+why),
		}, err
	}

	var secondaries []declared.Server
	inputs := []string{
		version,
		server.Primary,
		server.Pod.UID,
		fmt.Sprint(server.Epoch),
		declared.MissingPasswords(server.Group),
	}
	if server.Group != nil {
		for _, replica := range dataReplicas(server.Group) {
			if replica == server.Primary {
				continue
			}

			replicaServer, err := server.ForReplica(ctx, r.Client, replica)
			if err != nil {
				return keyOutcome{}, err
			}

			// The pod's UID is an input, because a new pod may have an empty volume.
			secondaries = append(secondaries, replicaServer)
			inputs = append(inputs, replicaServer.Pod.UID)
		}
	}

	readyOutcome := func(key *ag.MasterKeyReport) keyOutcome {
		sum := sha256.Sum256(fmt.Appendf(nil, "%q %v", inputs, key))
		message := "the password opens the master key, and is stored on every server that has the database"

		return keyOutcome{ready: declared.Ready(message + flawNote(password)), checked: hex.EncodeToString(sum[:8])}
	}
	if o := readyOutcome(seen); seen != nil && o.checked == db.Status.MasterKeyChecked {
		return o, nil
	}

	task := ag.MasterKeyTask{Database: db.DatabaseName(), Password: password}

	key, fault := r.sendMasterKey(ctx, db, server, task)
	task.Copy = true
	if fault == nil && key != nil && key.Grouped {
		for _, replicaServer := range secondaries {
			_, secondaryFault := r.sendMasterKey(ctx, db, replicaServer, task)
			if fault == nil {
				fault = secondaryFault
			}
		}
	}

	if fault != nil {
		fault.Message += flawNote(password)
		return keyOutcome{ready: *fault}, nil
	}

	return readyOutcome(key), nil
}

// flawNote names invisible characters in a password, for the end of a message. They stay part of the password, because
// a master key may have been created with them.
func flawNote(password ag.Password) string {
	flaw := passwordflaw.Describe(string(password))
	if flaw == "" {
		return ""
	}

	return "; the password in the Secret " + flaw + ", which counts as part of it"
}

// sendMasterKey has one replica store the password of the master key. It returns the replica's report, or else the
// condition MasterKeyReady that describes the failure.
func (r *Reconciler) sendMasterKey(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	replicaServer declared.Server,
	task ag.MasterKeyTask,
) (_ *ag.MasterKeyReport, fault *metav1.Condition) {
	cannot := "cannot store the password of the master key on " + replicaServer.Primary + ": "
	if replicaServer.Why != "" {
		return nil, new(declared.ReadyUnknown(v1alpha1.ReasonServerUnavailable, cannot+replicaServer.Why))
	}

	answer, err := replicaServer.SendTask(ctx, r.Tasks, db, "/master-key", ag.Task{
		Kind:      ag.TaskMasterKey,
		MasterKey: &task,
	})
	switch taskErr := cmp.Or(answer.Error, &ag.Error{Message: "it gave no reason"}); {
	case tasks.IsManagerTooOld(answer, err):
		return nil, new(declared.NotReady(v1alpha1.ReasonManagerOutdated,
			fmt.Sprintf("%s runs an older instance manager, which does not know master keys; to update it: %s",
				replicaServer.Primary,
				advice.For(db.Namespace, replicaServer.Key.Name).RestartReplica(replicaServer.Primary))))
	case err != nil:
		return nil, new(declared.ReadyUnknown(v1alpha1.ReasonServerUnavailable, cannot+err.Error()))
	case answer.State == ag.TaskDone:
		return answer.MasterKey, nil
	case taskErr.Kind == ag.ErrPerson:
		_, message := ag.SplitPersonError(taskErr.Message)
		return nil, new(declared.NotReady(v1alpha1.ReasonMasterKeyBlocked, message))
	case taskErr.Kind == ag.ErrMsg:
		return nil, new(declared.NotReady(v1alpha1.ReasonMasterKeyPasswordMissing,
			cannot+taskErr.Error()+"; the operator tries again every minute, and after a failover"))
	default:
		return nil, new(declared.ReadyUnknown(v1alpha1.ReasonServerUnavailable, cannot+taskErr.Error()))
	}
}

// fillMasterKey writes key into the status. A nil key keeps what is there, unless the spec no longer names a password.
func fillMasterKey(db *v1alpha1.SQLServerDatabase, key *keyOutcome, now metav1.Time) {
	switch status := &db.Status; {
	case db.Spec.MasterKeyPasswordSecretRef == nil, key != nil && key.ready.Status == "":
		status.MasterKeyChecked = ""
		meta.RemoveStatusCondition(&status.Conditions, v1alpha1.ConditionMasterKeyReady)
	case key != nil:
		ready := key.ready
		ready.Type = v1alpha1.ConditionMasterKeyReady
		ready.ObservedGeneration = db.Generation
		ready.LastTransitionTime = now
		status.MasterKeyChecked = key.checked
		meta.SetStatusCondition(&status.Conditions, ready)
	}
}
