package objectsync

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Admitted returns the logins of a server that its contained group lacks, and that have one of the SIDs
// of a database's users. The server roles of people come with their members, so that a login has the same
// rights and the same denials inside.
func Admitted(outside, inside []ag.Login, sids []string) (needed []ag.Login) {
	lacks := func(l ag.Login) bool {
		same := func(x ag.Login) bool {
			return x.Kind == l.Kind &&
				((l.Kind == ag.LoginRole && x.Name == l.Name) || (l.Kind != ag.LoginRole && x.SID == l.SID))
		}

		return !slices.ContainsFunc(inside, same) && !slices.ContainsFunc(needed, same)
	}
	for _, l := range outside {
		if l.Kind != ag.LoginRole && l.SID != ag.SIDOfSA && slices.Contains(sids, l.SID) && lacks(l) {
			needed = append(needed, l)
		}
	}

	for i := 0; i < len(needed); i++ { // the list grows
		for _, r := range outside {
			if r.Kind == ag.LoginRole && slices.Contains(needed[i].Roles, r.Name) && lacks(r) {
				needed = append(needed, r)
			}
		}
	}

	for i := range needed {
		needed[i].Permissions = slices.DeleteFunc(slices.Clone(needed[i].Permissions),
			func(p ag.ServerPermission) bool {
				named := func(x ag.Login) bool { return x.Name == p.On }
				there := slices.IndexFunc(outside, named)
				// A permission on a login must not come to name another one.
				return p.On != "" && (there < 0 || lacks(outside[there]))
			})
	}

	return needed
}

// InsideSA returns what the sa of a contained group becomes: it has the password of the server's sa, and is disabled or
// renamed if that one is. It is never enabled, and never gets the name sa back.
func InsideSA(inside, outside ag.Login) ag.Login {
	inside.Hash = outside.Hash
	inside.Disabled = inside.Disabled || outside.Disabled
	if outside.Name != "sa" {
		inside.Name = outside.Name
	}

	return inside
}
