package login

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// taskDatabases converts the databases in the spec for a task.
func taskDatabases(login *v1alpha1.SQLServerLogin) []ag.LoginDatabase {
	var out []ag.LoginDatabase
	for _, declared := range login.Spec.Databases {
		database := ag.LoginDatabase{Name: declared.Name}
		for _, role := range declared.Roles {
			database.Roles = append(database.Roles, objectsync.PlainRole(role))
		}

		out = append(out, database)
	}

	return out
}

// recordedGrants returns the roles that the operator has granted to the login, according to the status. Release 0.2.0
// did not record them. If that release has applied the current spec, the roles in the spec count as granted.
func recordedGrants(login *v1alpha1.SQLServerLogin) []ag.LoginGrant {
	if login.Status.Rights == nil {
		if login.Status.SID != "" && login.Status.AppliedGeneration == login.Generation {
			return declaredGrants(login)
		}

		return nil
	}

	var out []ag.LoginGrant
	for _, g := range login.Status.Rights.Granted {
		out = append(out, ag.LoginGrant(g))
	}

	return out
}

func declaredGrants(login *v1alpha1.SQLServerLogin) []ag.LoginGrant {
	var out []ag.LoginGrant
	for _, d := range taskDatabases(login) {
		out = append(out, ag.LoginGrant{Database: d.Name, Roles: d.Roles})
	}

	return out
}

// rightsStatus converts the rights that an instance manager has reported into status.rights. A manager of release 0.2.0
// reports none, but grants everything in the spec, so the spec's roles are added to the recorded ones.
func rightsStatus(login *v1alpha1.SQLServerLogin, reported *ag.LoginRights) *v1alpha1.LoginRightsStatus {
	if reported == nil {
		reported = &ag.LoginRights{Granted: objectsync.JoinGrants(recordedGrants(login), declaredGrants(login))}
	}

	status := &v1alpha1.LoginRightsStatus{Known: reported.Complete}
	for _, d := range reported.Databases {
		status.Databases = append(status.Databases, v1alpha1.DatabaseRoles(d))
	}

	for _, g := range reported.Granted {
		status.Granted = append(status.Granted, v1alpha1.LoginGrant(g))
	}

	return status
}

// hasUnrevokedGrants reports whether spec.rights is Exact and a recorded grant is no longer declared.
func hasUnrevokedGrants(login *v1alpha1.SQLServerLogin) bool {
	return login.Spec.Rights == v1alpha1.RightsExact &&
		objectsync.AnyUndeclared(recordedGrants(login), taskDatabases(login))
}
