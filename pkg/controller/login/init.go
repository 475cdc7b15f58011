package login

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// findInitializingDatabase returns a database of the login whose init scripts have not ended, or "". A login that has
// no connection Secret yet waits for it, because the Secret lets applications start.
func (r *Reconciler) findInitializingDatabase(ctx context.Context, login *v1alpha1.SQLServerLogin) (string, error) {
	if login.Status.Binding != nil {
		return "", nil
	}

	var all v1alpha1.SQLServerDatabaseList
	if err := r.List(ctx, &all, client.InNamespace(login.Namespace), client.UnsafeDisableDeepCopy); err != nil &&
		!meta.IsNoMatchError(err) {
		return "", fmt.Errorf("list the databases of namespace %s: %w", login.Namespace, err)
	}

	for i := range all.Items {
		db := &all.Items[i]
		willRunScripts := db.Spec.ServerRef == login.Spec.ServerRef && db.InitPending() && !hasConflict(db)
		isThisDatabase := func(d ag.LoginDatabase) bool { return strings.EqualFold(d.Name, db.DatabaseName()) }

		if willRunScripts && slices.ContainsFunc(taskDatabases(login), isThisDatabase) {
			return db.DatabaseName(), nil
		}
	}

	return "", nil
}

// hasConflict reports whether an older object declares the database, so that this one's scripts never run.
func hasConflict(db *v1alpha1.SQLServerDatabase) bool {
	c := meta.FindStatusCondition(db.Status.Conditions, v1alpha1.ConditionReady)
	return c != nil && c.Reason == v1alpha1.ReasonConflict
}
