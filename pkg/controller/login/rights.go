package login

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// taskDatabases converts the databases in the spec for a task.
func taskDatabases(l *v1alpha1.SQLServerLogin) []ag.LoginDatabase {
	var out []ag.LoginDatabase
	for _, d := range l.Spec.Databases {
		x := ag.LoginDatabase{Name: d.Name}
		for _, role := range d.Roles {
			x.Roles = append(x.Roles, objectsync.PlainRole(role))
		}

		out = append(out, x)
	}

	return out
}

// recordedGrants returns the recorded grants of the operator. Release 0.2.0 kept no record, so the roles that it has
// applied count as granted by the operator.
func recordedGrants(l *v1alpha1.SQLServerLogin) []ag.LoginGrant {
	if l.Status.Rights == nil {
		if l.Status.SID != "" && l.Status.AppliedGeneration == l.Generation {
			return declaredGrants(l)
		}

		return nil
	}

	var out []ag.LoginGrant
	for _, g := range l.Status.Rights.Granted {
		out = append(out, ag.LoginGrant(g))
	}

	return out
}

func declaredGrants(l *v1alpha1.SQLServerLogin) []ag.LoginGrant {
	var out []ag.LoginGrant
	for _, d := range taskDatabases(l) {
		out = append(out, ag.LoginGrant{Database: d.Name, Roles: d.Roles})
	}

	return out
}

// rightsStatus returns status.rights after a task. An instance manager of release 0.2.0 reports no rights, and grants
// everything that is declared.
func rightsStatus(l *v1alpha1.SQLServerLogin, told *ag.LoginRights) *v1alpha1.LoginRightsStatus {
	if told == nil {
		told = &ag.LoginRights{Granted: objectsync.JoinGrants(recordedGrants(l), declaredGrants(l))}
	}

	s := &v1alpha1.LoginRightsStatus{Known: told.Complete}
	for _, d := range told.Databases {
		s.Databases = append(s.Databases, v1alpha1.DatabaseRoles(d))
	}

	for _, g := range told.Granted {
		s.Granted = append(s.Granted, v1alpha1.LoginGrant(g))
	}

	return s
}

// hasUnrevokedGrants reports whether spec.rights is Exact and a recorded grant is no longer declared.
func hasUnrevokedGrants(l *v1alpha1.SQLServerLogin) bool {
	return l.Spec.Rights == v1alpha1.RightsExact && objectsync.AnyUndeclared(recordedGrants(l), taskDatabases(l))
}
