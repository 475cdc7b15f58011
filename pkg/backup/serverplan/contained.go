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

// For returns the objects as a new server gets them. contained says whether that server is a contained group. If only
// the new server is contained, the logins, messages and jobs move inside the group; the logins also stay outside, for
// databases that do not join. If only the old one was, they move out and replace the server's of the same name.
func (o Objects) For(contained bool) Objects {
	insideSecrets := o.Secrets.Inside
	switch {
	case contained && o.Inside == nil:
		o.Inside = &serverset.Inside{Logins: o.Logins, Messages: o.Messages}
		o.Secrets.Inside = serverset.InsideSecrets{Hashes: o.Secrets.Hashes, Jobs: o.Secrets.Jobs}
		o.Secrets.Jobs = nil
	case !contained && o.Inside != nil:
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

func isSameLogin(a, b ag.Login) bool {
	neitherIsRole := a.Kind != ag.LoginRole && b.Kind != ag.LoginRole

	return strings.EqualFold(a.Name, b.Name) || (neitherIsRole && a.SID == b.SID)
}

// mergePreferring returns preferred, followed by those of others that are not the same as one in preferred.
func mergePreferring[T any](preferred, others []T, isSame func(a, b T) bool) []T {
	remaining := slices.DeleteFunc(slices.Clone(others), func(other T) bool {
		return slices.ContainsFunc(preferred, func(kept T) bool { return isSame(kept, other) })
	})

	return append(slices.Clone(preferred), remaining...)
}

// AllLogins returns the logins and server roles outside and inside, each name once.
func (o Objects) AllLogins() []ag.Login { return o.For(false).Logins }

// isSystemDatabase reports whether a database is one of SQL Server's own: of the server, of the archive's contained
// group, or of the new one.
func (p *planner) isSystemDatabase(l archive.Listed) bool {
	return l.IsSystem() || p.isGroupSystemDatabase(l.Name)
}

func (p *planner) isGroupSystemDatabase(database string) bool {
	return p.objects.Containment().System(database) || p.request.Contained.System(database)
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

// listArchives is [archive.List], but the master and msdb of a contained group do not count as user databases. A group
// that was created again empty has backups of those, and must not hide the archive with the data.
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
