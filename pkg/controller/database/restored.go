package database

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// outcomeIfHeldByRestore returns the outcome for an object whose past restore keeps the primary from
// working on its database.
func outcomeIfHeldByRestore(
	db *v1alpha1.SQLServerDatabase,
	s declared.Server,
	request *v1alpha1.Request,
) (outcome, bool) {
	o := outcome{requeueAfter: declared.AtRest}
	switch r := db.Status.Restore; {
	case r == nil:
		return o, false
	case r.Phase == v1alpha1.RestoreFailed && hasBackupSource(db):
		o.ready = storedReadyCondition(db)
	case isCopyOnFormerPrimary(db, s):
		o.ready = declared.No(v1alpha1.ReasonOnAnotherReplica,
			fmt.Sprintf("database %s was restored on %s, which is no longer the primary. It stays there, and is not "+
				"restored again. To query it: %s; to add it to the group, first run: %s",
				db.DatabaseName(), r.Replica, advice.For(s.Key.Namespace, s.Key.Name).SQL(r.Replica),
				advice.For(s.Key.Namespace, s.Key.Name).FailoverTo(r.Replica)))
	default:
		return o, false
	}

	if request != nil {
		o.request = declared.Answer(request, v1alpha1.RequestRefused, o.ready.Reason, o.ready.Message)
	}

	return o, true
}

// isCopyOnFormerPrimary reports whether the database is a copy to look at on a replica that is not the primary. After a
// request to add it, it may be in the group, and only the primary can tell.
func isCopyOnFormerPrimary(db *v1alpha1.SQLServerDatabase, s declared.Server) bool {
	r := db.Status.Restore
	last := db.Status.LastRequest

	return r != nil &&
		r.Beside &&
		s.Primary != "" &&
		r.Replica != s.Primary &&
		db.Spec.JoinMode == v1alpha1.JoinManual &&
		(last == nil || last.Result != v1alpha1.RequestRunning)
}

// applyPastRestore adds to the outcome of a database task what follows from the object's past restore.
func applyPastRestore(o outcome, db *v1alpha1.SQLServerDatabase, s declared.Server, a ag.TaskAnswer) outcome {
	if db.Status.Restore == nil {
		return o
	}

	r := db.Status.Restore.DeepCopy()
	name := db.DatabaseName()

	if a.State == ag.TaskDone || (a.State == ag.TaskFailed && o.found) {
		r.Beside = a.Beside
		o.restore = r
	}

	missing := o.ready.Reason == v1alpha1.ReasonDropped || o.ready.Reason == v1alpha1.ReasonHistoryUnknown
	switch {
	case a.Beside && o.ready.Status == metav1.ConditionTrue:
		o.ready.Message = fmt.Sprintf("database %s is a copy of %s as of %s, on %s only and without backups",
			name, r.Database, r.RestoredTo, s.Primary)
	case missing && r.Phase != v1alpha1.RestoreDone && !db.Status.Found:
		o.ready.Message = fmt.Sprintf("the restore of database %s did not finish, and no empty one takes its place "+
			"until a person asks for it: %s",
			name, advice.For(s.Key.Namespace, s.Key.Name).AddDatabase(name))
	case missing && wasImported(db) && r.Replica != s.Primary:
		o.ready.Message = fmt.Sprintf("database %s was imported on %s and is not on the primary. "+
			"If it had not joined the group, switch back: %s; otherwise: %s",
			name, r.Replica, advice.For(db.Namespace, s.Key.Name).FailoverTo(r.Replica), o.ready.Message)
	case missing && r.Phase == v1alpha1.RestoreDone && r.Replica != s.Primary:
		o.ready.Message = fmt.Sprintf("database %s was restored on %s, which may still have it; %s",
			name, r.Replica, o.ready.Message)
	}

	return o
}

// isForeignDatabase reports whether the primary's database of that name, if there is one, did not come
// from the object's restore.
func isForeignDatabase(db *v1alpha1.SQLServerDatabase, s declared.Server) bool {
	r := db.Status.Restore

	return db.RestoreAsked() || db.ImportAsked() || isCopyOnFormerPrimary(db, s) ||
		(r != nil && r.Phase != v1alpha1.RestoreDone && (hasBackupSource(db) || !db.Status.Found))
}

func hasBackupSource(db *v1alpha1.SQLServerDatabase) bool {
	return db.Spec.RestoreFrom != nil || db.Spec.ImportFrom != nil
}
