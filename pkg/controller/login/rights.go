package login

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// databases are those of the spec, for a task.
func databases(l *v1alpha1.SQLServerLogin) []ag.LoginDatabase {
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

// granted is the record of what the operator has granted. Release 0.2.0 kept none: the roles that it has put in force
// count as the operator's.
func granted(l *v1alpha1.SQLServerLogin) []ag.LoginGrant {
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
	for _, d := range databases(l) {
		out = append(out, ag.LoginGrant{Database: d.Name, Roles: d.Roles})
	}
	return out
}

// rightsStatus is the status after an answer. An instance manager of release 0.2.0 tells no rights, and grants all that is
// declared.
func rightsStatus(l *v1alpha1.SQLServerLogin, told *ag.LoginRights) *v1alpha1.LoginRightsStatus {
	if told == nil {
		told = &ag.LoginRights{Granted: objectsync.JoinGrants(granted(l), declaredGrants(l))}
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

// unrevoked tells whether the record has a grant that an exact spec no longer names.
func unrevoked(l *v1alpha1.SQLServerLogin) bool {
	return l.Spec.Rights == v1alpha1.RightsExact && objectsync.AnyUndeclared(granted(l), databases(l))
}
