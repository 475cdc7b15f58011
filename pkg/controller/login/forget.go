package login

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// eventRightsKept names the rights that forgetUndeclared has taken out of the record.
const eventRightsKept = "RightsKept"

// forgetUndeclared migrates a record that was written while omitted rights meant Additive. The operator forgets the
// grants that the spec already lacks, because applications may still need them. It does so at first sight, and not with
// the next task, so that it revokes what is removed from then on.
func (r *Reconciler) forgetUndeclared(ctx context.Context, login *v1alpha1.SQLServerLogin) error {
	rights := login.Status.Rights
	if rights == nil || rights.Policy != "" {
		return nil
	}

	before := login.DeepCopy()
	rights.Policy = login.EffectiveRights()

	named, rest := objectsync.SplitByDeclared(recordedGrants(login), taskDatabases(login))

	forgets := login.Spec.Rights == "" && len(rest) > 0
	if forgets {
		rights.Granted, rights.Forgotten = statusRecord(named), statusRecord(rest)
	}

	written, err := declared.WriteStatus(ctx, r.Client, before, login)
	if written && forgets {
		// The API server refuses an event of more than 1 KiB.
		r.Recorder.Eventf(login, nil, corev1.EventTypeWarning, eventRightsKept, "Reconcile",
			"login %s keeps rights that its spec no longer names: %.600s. Revoke unneeded ones with T-SQL",
			login.LoginName(), describeGrants(rest))
	}

	return err
}

// forgottenGrants returns what forgetUndeclared has taken out of the record.
func forgottenGrants(login *v1alpha1.SQLServerLogin) []v1alpha1.LoginGrant {
	if login.Status.Rights == nil {
		return nil
	}

	return login.Status.Rights.Forgotten
}

func describeGrants(grants []ag.LoginGrant) string {
	var parts []string

	for _, grant := range grants {
		rights := slices.Clone(grant.Roles)
		if grant.User {
			rights = slices.Insert(rights, 0, "its user")
		}

		for _, permission := range grant.Permissions {
			rights = append(rights, strings.TrimSuffix(permission.Name+":"+permission.Schema, ":"))
		}

		parts = append(parts, "in "+grant.Database+" "+strings.Join(rights, ", "))
	}

	return strings.Join(parts, "; ")
}
