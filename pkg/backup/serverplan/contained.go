package serverplan

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The master and msdb of a contained group are not restored. The new group creates its own, and gets the logins and
// jobs of the set, so that it can have another name and another machine key, and so that no job runs unasked.

// AdaptToContainment adapts the logins, messages and jobs to a new server that is, or is not, a contained availability
// group. Such a group keeps these objects in its own master and msdb, which o.Inside stands for.
func (o Objects) AdaptToContainment(targetIsContained bool) Objects {
	insideSecrets := o.Secrets.Inside
	switch {
	// The objects move into the group. The logins also stay outside, for databases that do not join it.
	case targetIsContained && o.Inside == nil:
		o.Inside = &serverset.Inside{Logins: o.Logins, Messages: o.Messages}
		o.Secrets.Inside = serverset.InsideSecrets{Hashes: o.Secrets.Hashes, Jobs: o.Secrets.Jobs}
		o.Secrets.Jobs = nil
	// The group's objects move out, and replace the server's objects of the same name.
	case !targetIsContained && o.Inside != nil:
		o.Logins = mergePreferring(o.Inside.Logins, o.Logins, isSameLogin)
		o.Messages = mergePreferring(o.Inside.Messages, o.Messages, func(a, b ag.UserMessage) bool {
			return a.Number == b.Number
		})
		o.Secrets.Jobs = mergePreferring(insideSecrets.Jobs, o.Secrets.Jobs, func(a, b ag.Job) bool {
			return strings.EqualFold(a.Name, b.Name)
		})
		hashes := map[string]string{}
		maps.Copy(hashes, o.Secrets.Hashes)
		maps.Copy(hashes, insideSecrets.Hashes)
		o.Inside = nil
		o.Secrets.Inside = serverset.InsideSecrets{}
		o.Secrets.Hashes = hashes
	}

	return o
}

// isSameLogin reports whether two logins or server roles are the same. They are if their names match. Two logins also
// are if their SIDs match.
func isSameLogin(a, b ag.Login) bool {
	neitherIsRole := a.Kind != ag.LoginRole && b.Kind != ag.LoginRole

	return strings.EqualFold(a.Name, b.Name) || (neitherIsRole && a.SID == b.SID)
}

// mergePreferring joins two lists. If an item is in both, it keeps only the one from the preferred list.
func mergePreferring[T any](preferred, others []T, isSame func(a, b T) bool) []T {
	remaining := slices.DeleteFunc(slices.Clone(others), func(other T) bool {
		return slices.ContainsFunc(preferred, func(kept T) bool { return isSame(kept, other) })
	})

	return append(slices.Clone(preferred), remaining...)
}

// AllLogins returns the logins and server roles of the server and of its contained group, if it has one. Each name
// appears once.
func (o Objects) AllLogins() []ag.Login {
	const targetIsContained = false // A server that is not contained gets both kinds in one list.
	return o.AdaptToContainment(targetIsContained).Logins
}

// isSystemDatabase reports whether a database is a system database of the server or of a contained group. Those are not
// restored.
func (p *planner) isSystemDatabase(database archive.Listed) bool {
	return database.IsSystem() || p.isGroupSystemDatabase(database.Name)
}

// isGroupSystemDatabase reports whether a name is that of the master or msdb of a contained group: either the group
// that wrote the archive, or the new one.
func (p *planner) isGroupSystemDatabase(database string) bool {
	return p.objects.Containment().IsSystemDatabase(database) || p.request.Contained.IsSystemDatabase(database)
}

// noteContainment adds a note on what happens to the logins and jobs if the old or the new server is a contained group.
func (p *planner) noteContainment() {
	wasContained := p.objects.Inside != nil
	isContained := p.request.Contained != ""

	switch {
	case wasContained && !isContained:
		p.addNote("archive %s is that of a contained group, and %s is not one: the group's logins and jobs become the "+
			"server's, and replace those of the same name", p.Archive, p.request.Name)
	case isContained && !wasContained && p.Set != "":
		p.addNote("archive %s is not that of a contained group, and %s is one: "+
			"the server's logins and jobs are restored inside the group", p.Archive, p.request.Name)
	case wasContained:
		p.addNote("the contained group gets its logins and jobs back, but nothing else that was in %s and %s, "+
			"such as credentials, linked servers and job history",
			p.objects.Containment().Master(), p.objects.Containment().MSDB())
	}
}

// listArchives lists the archives in a store, without counting the master and msdb of a contained group as user
// databases. A group that was created again empty has backups of those two, and must not hide the archive with the
// data.
func listArchives(ctx context.Context, s store.Store) ([]archive.Summary, error) {
	all, err := archive.List(ctx, s)
	for i := range all {
		mayHaveOnlyMasterAndMSDB := all[i].UserDatabases == 1 || all[i].UserDatabases == 2
		if err == nil && mayHaveOnlyMasterAndMSDB {
			var c archiveContents
			c, err = readContents(ctx, s, all[i])
			all[i].UserDatabases -= c.groupSystemDatabases
		}
	}

	return all, err
}
