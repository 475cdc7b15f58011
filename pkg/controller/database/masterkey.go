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

// masterKeyPassword reads the Secret of the spec. version changes with it, and why says what keeps it from being used.
func (r *Reconciler) masterKeyPassword(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
) (_ ag.Password, version, why string, _ error) {
	name := db.Spec.MasterKeyPasswordSecretRef.Name

	secret, why, err := declared.Usable(ctx, r.Client, r.Live, db.Namespace, name, v1alpha1.MasterKeyPasswordKey)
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
	o outcome,
	db *v1alpha1.SQLServerDatabase,
	s declared.Server,
	seen *ag.MasterKeyReport,
) outcome {
	o.key = (&keyOutcome{})
	if !o.found {
		return o
	}

	key, err := r.ensureMasterKey(ctx, db, s, seen)
	if err != nil {
		key.ready = declared.Unknown(v1alpha1.ReasonNotChecked, err.Error())
	}

	switch o.key = &key; key.ready.Status {
	case metav1.ConditionFalse:
		o.differences = slices.Insert(o.differences, 0, key.ready.Message)
		o.requeueAfter = min(o.requeueAfter, declared.ForPerson)
	case metav1.ConditionUnknown:
		o.requeueAfter = min(o.requeueAfter, declared.AfterFailure)
	case metav1.ConditionTrue:
	}

	return o
}

// ensureMasterKey has the primary prove the password, and only then gives it to the secondaries. It sends no task while
// nothing has changed since that last succeeded.
func (r *Reconciler) ensureMasterKey(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	s declared.Server,
	seen *ag.MasterKeyReport,
) (keyOutcome, error) {
	password, version, why, err := r.masterKeyPassword(ctx, db)
	if err != nil || why != "" {
		return keyOutcome{
			ready: declared.No(v1alpha1.ReasonMasterKeyBlocked, "cannot read the password of the master key: "+why),
		}, err
	}

	var secondaries []declared.Server
	state := []string{version, s.Primary, s.Pod.UID, fmt.Sprint(s.Epoch), declared.MissingPasswords(s.Group)}
	if s.Group != nil {
		for _, replica := range slices.DeleteFunc(dataReplicas(s.Group), func(name string) bool {
			return name == s.Primary
		}) {
			there, err := s.On(ctx, r.Client, replica)
			if err != nil {
				return keyOutcome{}, err
			}

			// an empty volume comes with a new pod
			secondaries = append(secondaries, there)
			state = append(state, there.Pod.UID)
		}
	}

	good := func(key *ag.MasterKeyReport) keyOutcome {
		sum := sha256.Sum256(fmt.Appendf(nil, "%q %v", state, key))
		message := "the password opens the master key, and is stored on every server that has the database"

		return keyOutcome{ready: declared.Yes(message + flawNote(password)), checked: hex.EncodeToString(sum[:8])}
	}
	if o := good(seen); seen != nil && o.checked == db.Status.MasterKeyChecked {
		return o, nil
	}

	t := ag.MasterKeyTask{Database: db.DatabaseName(), Password: password}

	key, fault := r.sendMasterKey(ctx, db, s, t)
	t.Copy = true
	if fault == nil && key != nil && key.Grouped {
		for _, there := range secondaries {
			_, f := r.sendMasterKey(ctx, db, there, t)
			fault = cmp.Or(fault, f)
		}
	}

	if fault != nil {
		fault.Message += flawNote(password)
		return keyOutcome{ready: *fault}, nil
	}

	return good(key), nil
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

func (r *Reconciler) sendMasterKey(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	there declared.Server,
	t ag.MasterKeyTask,
) (_ *ag.MasterKeyReport, fault *metav1.Condition) {
	cannot := "cannot store the password of the master key on " + there.Primary + ": "
	if there.Why != "" {
		return nil, new(declared.Unknown(v1alpha1.ReasonServerUnavailable, cannot+there.Why))
	}

	a, err := there.Ask(ctx, r.Tasks, db, "/master-key", ag.Task{Kind: ag.TaskMasterKey, MasterKey: &t})
	switch e := cmp.Or(a.Error, &ag.Error{Message: "it gave no reason"}); {
	case tasks.TooOld(a, err):
		return nil, new(declared.No(v1alpha1.ReasonManagerOutdated,
			fmt.Sprintf("%s runs an older instance manager, which does not know master keys; to update it: %s",
				there.Primary, advice.For(db.Namespace, there.Key.Name).RestartReplica(there.Primary))))
	case err != nil:
		return nil, new(declared.Unknown(v1alpha1.ReasonServerUnavailable, cannot+err.Error()))
	case a.State == ag.TaskDone:
		return a.MasterKey, nil
	case e.Kind == ag.ErrPerson:
		_, message := ag.PersonNeeded(e.Message)
		return nil, new(declared.No(v1alpha1.ReasonMasterKeyBlocked, message))
	case e.Kind == ag.ErrMsg:
		return nil, new(declared.No(v1alpha1.ReasonMasterKeyPasswordMissing,
			cannot+e.Error()+"; the operator tries again every minute, and after a failover"))
	default:
		return nil, new(declared.Unknown(v1alpha1.ReasonServerUnavailable, cannot+e.Error()))
	}
}

// fillMasterKey writes key into the status. Nil keeps what is there, unless the spec no longer has the field.
func fillMasterKey(db *v1alpha1.SQLServerDatabase, key *keyOutcome, now metav1.Time) {
	switch s := &db.Status; {
	case db.Spec.MasterKeyPasswordSecretRef == nil, key != nil && key.ready.Status == "":
		s.MasterKeyChecked = ""
		meta.RemoveStatusCondition(&s.Conditions, v1alpha1.ConditionMasterKeyReady)
	case key != nil:
		c := key.ready
		c.Type = v1alpha1.ConditionMasterKeyReady
		c.ObservedGeneration = db.Generation
		c.LastTransitionTime = now
		s.MasterKeyChecked = key.checked
		meta.SetStatusCondition(&s.Conditions, c)
	}
}
