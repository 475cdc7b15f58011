package agops

import (
	"context"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// The master and msdb of a contained group are copied, compared and repaired like its other databases.
// This file has what differs.

// msgMasterFirst refuses the copy of a database until that of the group's master has joined and recovered.
const msgMasterFirst = 47148

// checkContainmentSupport reports whether a server can have the policy's kind of group, and why not.
func checkContainmentSupport(draft *draftPlan, policy ag.Policy, replica *ag.Replica) bool {
	if major := ag.Major(replica.Local.Version); policy.Contained && major > 0 && major < ag.FirstContainedMajor {
		draft.addBlock(reasonNotInitialized, replica.Name,
			"%s runs %s, and a contained group needs SQL Server 2022 or later: change spec.image",
			replica.Name, ag.ProductName(replica.Local.Version))

		return false
	}

	return true
}

// whyContainmentDiffers returns why a group that was on the volumes before does not fit spec.contained, or "". A group
// that has its own master and msdb counts as contained, because servers before 2022 have no column that tells.
func whyContainmentDiffers(policy ag.Policy, members []*ag.Replica) string {
	own := ag.Contained(policy.Group)

	known := false
	contained := false
	for _, r := range members {
		system := 0
		for _, d := range r.Local.Databases {
			if own.System(d.Name) {
				system++
			}
		}

		known = known || len(r.Local.Databases) > 0 || r.Local.Role == ag.RolePrimary
		contained = contained || system == 2
	}

	switch {
	case !known || contained == policy.Contained:
		return ""
	case contained:
		return "is contained. Delete the resource, and create it again with spec.contained"
	}

	return "is not contained. Delete the resource, and create it again without spec.contained"
}

// awaitsMaster reports whether a secondary cannot join its copy of a database yet.
func awaitsMaster(policy ag.Policy, replica *ag.Replica, database string) bool {
	master := policy.Containment().Master()

	return policy.Contained && !strings.EqualFold(database, master) && replica.Remote != nil &&
		!slices.ContainsFunc(replica.Remote.Databases, func(x ag.Database) bool {
			return strings.EqualFold(x.Name, master) && x.Joined
		})
}

// canReuseSystemDatabases reports whether an earlier contained group of this name has left its master and msdb, with
// the logins and jobs that its databases need. It refuses what is left in part: new ones must not hide that loss.
func canReuseSystemDatabases(ctx context.Context, conn mssql.Conn, group ag.Contained, server string) (bool, error) {
	if group == "" {
		return false, nil
	}

	var online, left []string
	for _, name := range []string{group.Master(), group.MSDB()} {
		row, err := mssql.FirstRow(conn.Query(ctx, tsql.DatabaseFacts(name)))
		if err != nil {
			return false, err
		}

		if row == nil || row.Bool(tsql.DatabaseGrouped) {
			continue
		}

		left = append(left, name)
		if mssql.Word(*row, tsql.DatabaseState, ag.DatabaseStates) == ag.DatabaseOnline {
			online = append(online, name)
		}
	}

	if len(left) > 0 && len(online) < 2 {
		return false, ag.NeedPerson(ag.ReasonCopyInTheWay,
			"an earlier contained group has left %s on %s, and its logins and jobs can be used again only if both %s "+
				"and %s are online. "+
				"Restore or recover both there; or, if you need nothing in them, drop what is left",
			strings.Join(left, " and "), server, group.Master(), group.MSDB())
	}

	return len(online) == 2, nil
}

// refuseSystemDatabase keeps tasks on the primary away from the group's master and msdb, under whatever spelling
// the server finds them.
func (j *Joining) refuseSystemDatabase(ctx context.Context) error {
	if j.Contained == "" {
		return nil
	}

	name := j.Task.Name
	db, err := j.readDatabase(ctx)
	if db != nil {
		name = db.name
	}

	if err == nil && j.Contained.System(name) {
		return ag.NeedPerson(ag.ReasonNameTaken,
			"%s is a system database of the contained group, which the operator neither adds nor drops", name)
	}

	return err
}

// copyLoginsIntoGroup keeps the users of a database from losing access when it joins a contained group. Only a person
// accepts that some do.
func (j *Joining) copyLoginsIntoGroup(ctx context.Context, name string) error {
	if j.Contained == "" {
		return nil
	}

	refused, err := j.Admit(ctx, name)
	if err == nil && len(refused) > 0 && !j.Task.Agreed {
		return ag.NeedPerson(ag.ReasonJoinNeedsConsent,
			"logins would lose access to database %s when it joins: %s. To add it all the same: %s",
			name, strings.Join(refused, "; "), j.addCommand())
	}

	j.Differences = append(j.Differences, refused...)

	return err
}
