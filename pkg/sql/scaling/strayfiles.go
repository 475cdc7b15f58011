package scaling

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxShownFiles is how many files a message names.
const maxShownFiles = 5

// surveyedAfterMinutes is the age from which a database is certain to be covered by the instance manager's last survey
// of stray files, which runs once a minute. SQL Server counts the beginnings of minutes, so an age of 3 means that at
// least two minutes have passed.
const surveyedAfterMinutes = 3

// losesFilesWithoutConsent reports whether deleting the replica's pod can destroy the only copy of a database, and no
// person has accepted that. The volumes are retained, so only stray files, which are on no persistent volume, are lost.
// A replica whose instance manager does not respond does not delay its removal, because it may never return.
func (g Group) losesFilesWithoutConsent(replica *ag.Replica) bool {
	if replica.Manager.Reach != ag.ReachOK || len(replica.Manager.StrayFiles) == 0 {
		return false
	}

	// A server that is stopped cannot tell which databases it has.
	mayHaveOnlyCopy := !replica.Local.Responded() || slices.ContainsFunc(replica.Local.UserDatabases, g.isOnlyCopy)

	return mayHaveOnlyCopy && !g.mayLoseFiles(replica)
}

// findUnsurveyedDatabase returns a database that only this replica has, and that may be newer than the replica's list
// of stray files, or "". An instance manager of 0.4.0 or before cannot be asked for a new list, so the removal waits
// for its next survey.
func (g Group) findUnsurveyedDatabase(replica *ag.Replica) string {
	if !replica.FilesNotRead || g.mayLoseFiles(replica) {
		return ""
	}

	for _, db := range replica.Local.UserDatabases {
		if g.isOnlyCopy(db) && db.AgeMinutes < surveyedAfterMinutes {
			return db.Name
		}
	}

	return ""
}

// mayLoseFiles reports whether a person has accepted that the removal of a replica loses its stray files.
func (g Group) mayLoseFiles(replica *ag.Replica) bool {
	return slices.ContainsFunc(g.Policy.Replicas, func(policy ag.ReplicaPolicy) bool {
		return policy.Name == replica.Name && policy.MayLoseFiles
	})
}

// awaitConsentForFiles names the files that the removal would lose, and the command that gives them up.
func (g Group) awaitConsentForFiles(replica *ag.Replica) Removal {
	staying := 0
	for _, policy := range g.Policy.Replicas {
		if !policy.IsBeingRemoved {
			staying++
		}
	}

	return blockedRemoval("it may have a database outside the group, and these files are on no persistent volume, "+
		"so they are lost with its pod: %s. Move them to /var/opt/mssql/data. "+
		"To give them up, confirm this with a plugin newer than 0.4.0: %s",
		humanize.Some(replica.Manager.StrayFiles, maxShownFiles), g.Policy.Commands().Scale(staying))
}
