package serverplan

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// ChooseForRebuild returns the recovery that brings a lost server back. Its Archive is empty if there is nothing to
// restore. An error is a [*Refusal]. key is nil without the recovery key.
func (l Lineage) ChooseForRebuild(rebuild backup.Rebuild, key serverset.Key, now time.Time) (backup.Recovery, error) {
	candidates := l.Candidates()
	if len(candidates) == 0 {
		return backup.Recovery{}, nil
	}

	if rebuild.Wait {
		return backup.Recovery{}, candidates.refuse(backup.ObstacleArchiveExists,
			"the store has backups of an earlier server of this name: %s", candidates)
	}

	chosen, err := candidates.choose(rebuild.Archive)
	if err == nil {
		err = l.checkNamedArchive(rebuild.Archive, chosen)
	}

	if err == nil && rebuild.WithoutKey != chosen.ID {
		err = chosen.checkKey(key)
	}

	if err == nil {
		err = l.checkSilence(rebuild, now)
	}

	if err != nil {
		return backup.Recovery{}, err
	}

	// The plan refuses an archive that has a newer one, unless it is told that this was seen.
	recovery := backup.Recovery{Archive: chosen.ID}
	if i := slices.IndexFunc(l, archiveContents.hasUserData); i >= 0 {
		recovery.IgnoredArchive = l[i].ID
	}

	return recovery, nil
}

// refuse returns a refusal that is about these archives.
func (l Lineage) refuse(reason backup.ObstacleReason, format string, args ...any) error {
	return &Refusal{Obstacle: backup.Obstacle{Reason: reason, Message: fmt.Sprintf(format, args...)}, Archives: l.IDs()}
}

// choose returns the only candidate, or the one that a person has named.
func (l Lineage) choose(namedID string) (archiveContents, error) {
	if i := slices.Index(l.IDs(), namedID); i >= 0 {
		return l[i], nil
	}

	switch {
	case len(l) > 1 && l[0].unusableRecord() != "":
		return archiveContents{}, l.likeliestFirst().refuse(backup.ObstacleSeveralArchives,
			"without a readable %s, nothing shows that the newest archive of this server has replaced "+
				"the earlier ones: %s", l[0].unusableRecord(), l)
	case len(l) > 1:
		return archiveContents{}, l.likeliestFirst().refuse(backup.ObstacleSeveralArchives,
			"nothing shows that the newest archive of this server has replaced the earlier ones: %s", l)
	case l[0].Name == "":
		return archiveContents{}, l.refuse(backup.ObstacleSeveralArchives,
			"this archive lacks a readable archive.json, so it may be of another namespace: %s", l)
	}

	return l[0], nil
}

// unusableRecord returns the key of the object that should say whose archive this is or how it began, but does not.
func (c archiveContents) unusableRecord() string {
	switch {
	case c.Name == "":
		return c.ID + "/archive.json"
	case c.origin == "":
		return c.ID + "/origin.json"
	}

	return ""
}

// checkNamedArchive refuses if a person has named an archive that the chosen one has replaced with other databases. The
// name may be meant, or may have stayed in Git since an earlier rebuild.
func (l Lineage) checkNamedArchive(namedID string, chosen archiveContents) error {
	i := slices.Index(l.IDs(), namedID)
	if i < 0 || namedID == chosen.ID || l[i].sharesFamilyWith(chosen) {
		return nil
	}

	return &Refusal{Archives: []string{chosen.ID}, Obstacle: backup.NewObstacle(backup.ObstacleSeveralArchives,
		fmt.Sprintf("archive %s is asked for, but a later server has replaced it with %s", namedID, chosen),
		"to restore "+namedID+" all the same, delete the server, "+
			"and create it again with that archive in spec.restoreFrom")}
}

// likeliestFirst moves the newest archive that has not begun empty to the front. That is the newest one which shares a
// database with the archive before it, or else the oldest.
func (l Lineage) likeliestFirst() Lineage {
	i := 0
	for i+1 < len(l) && !l[i].sharesFamilyWith(l[i+1]) {
		i++
	}

	return slices.Concat(l[i:i+1], l[:i], l[i+1:])
}

// checkKey refuses to go on without the key that opens the archive's passwords, jobs and certificates.
func (c archiveContents) checkKey(key serverset.Key) error {
	if c.objects.Recipient == "" {
		return nil
	}

	if key != nil {
		if _, err := c.objects.Open(key); err == nil {
			return nil
		}
	}

	return Lineage{c}.refuse(backup.ObstacleKey, "archive %s needs the recovery key whose public half is %s",
		c.ID, c.objects.Recipient)
}

// checkSilence refuses while an archive has an object from the last two log intervals, because its server may still
// take writes.
func (l Lineage) checkSilence(rebuild backup.Rebuild, now time.Time) error {
	for _, contents := range l {
		interval := time.Duration(max(rebuild.LogIntervalSeconds, contents.objects.LogIntervalSeconds)) * time.Second

		if silentAt := contents.lastWrite().Add(2 * interval); now.Before(silentAt) {
			return Lineage{contents}.refuse(backup.ObstacleArchiveInUse,
				"a server of this name wrote to archive %s at %s, and may still run; "+
					"the restore begins at %s if it writes nothing more",
				contents.ID, humanize.RFC3339(contents.lastWrite()), humanize.RFC3339(silentAt))
		}
	}

	return nil
}
