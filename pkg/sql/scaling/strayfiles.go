package scaling

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxShownFiles is how many files a message names.
const maxShownFiles = 5

// surveyedAfterMinutes is the age from which a database was there at the last survey, which runs once a minute. SQL
// Server counts the beginnings of minutes, so this is at least two minutes.
const surveyedAfterMinutes = 3

// losesFilesWithoutConsent reports whether the only copy of a database can end with the replica's pod, and no person
// has accepted that. The volumes are retained, so only files outside them are lost. A replica whose instance manager
// does not respond holds nothing up, because it may never return.
func (g Group) losesFilesWithoutConsent(r *ag.Replica) bool {
	if r.Manager.Reach != ag.ReachOK || len(r.Manager.StrayFiles) == 0 {
		return false
	}

	// A server that is stopped cannot tell which databases it has.
	mayHaveOnlyCopy := !r.Local.Answered() || slices.ContainsFunc(r.Local.UserDatabases, g.isOnlyCopy)

	return mayHaveOnlyCopy && !g.mayLoseFiles(r)
}

// findUnsurveyedDatabase returns a database that only this replica has, and that its list of stray files can predate, or
// "". An instance manager of 0.4.0 or before cannot be asked for a new list, so its next survey is awaited.
func (g Group) findUnsurveyedDatabase(r *ag.Replica) string {
	if !r.FilesNotRead || g.mayLoseFiles(r) {
		return ""
	}

	for _, d := range r.Local.UserDatabases {
		if g.isOnlyCopy(d) && d.AgeMinutes < surveyedAfterMinutes {
			return d.Name
		}
	}

	return ""
}

// mayLoseFiles reports whether a person has accepted that the removal of a replica loses its stray files.
func (g Group) mayLoseFiles(r *ag.Replica) bool {
	return slices.ContainsFunc(g.Policy.Replicas, func(p ag.ReplicaPolicy) bool {
		return p.Name == r.Name && p.MayLoseFiles
	})
}

// awaitConsentForFiles names the files that the removal would lose, and the command that gives them up.
func (g Group) awaitConsentForFiles(r *ag.Replica) Removal {
	staying := 0
	for _, p := range g.Policy.Replicas {
		if !p.Leaves {
			staying++
		}
	}

	return blockedRemoval("it may have a database outside the group, and these files are on no persistent volume, "+
		"so they are lost with its pod: %s. Move them to /var/opt/mssql/data. "+
		"To give them up, confirm this with a plugin newer than 0.4.0: %s",
		humanize.Some(r.Manager.StrayFiles, maxShownFiles), g.Policy.Commands().Scale(staying))
}
