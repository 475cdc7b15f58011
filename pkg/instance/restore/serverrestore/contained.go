//go:build linux

package serverrestore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// containedObjectsFile has the logins and jobs for a contained group. The group exists only after the recovery key is
// no longer sent, so they wait on the volume, which is about to have the same secrets in the group's master and msdb.
const containedObjectsFile = recordFolder + "/inside.json"

// containedObjects is the content of containedObjectsFile.
type containedObjects struct {
	Logins   []ag.Login        `json:"logins,omitempty"`
	Hashes   map[string]string `json:"hashes,omitempty"`
	Jobs     []ag.Job          `json:"jobs,omitempty"`
	Messages []ag.UserMessage  `json:"messages,omitempty"`
	// Enable names the jobs that are enabled as the last step.
	Enable []string `json:"enable,omitempty"`
}

// saveContainedObjects writes the logins and jobs of a contained group to the data volume. They can be restored only
// once the group exists, and by then the recovery key is no longer sent.
func (r *Recoverer) saveContainedObjects(objects serverplan.Objects, enableJobs bool) error {
	// Inside has the objects that belong inside a contained group.
	if objects.Inside == nil {
		return nil
	}

	saved := containedObjects{
		Logins:   objects.Inside.Logins,
		Messages: objects.Inside.Messages,
		Hashes:   objects.Secrets.Inside.Hashes,
		Jobs:     objects.Secrets.Inside.Jobs,
	}
	for _, j := range saved.Jobs {
		if j.Enabled && enableJobs {
			saved.Enable = append(saved.Enable, j.Name)
		}
	}

	text, err := json.Marshal(saved)
	if err != nil {
		return err
	}

	return r.deps.Site.Disk.Write(containedObjectsFile, text)
}

// readContainedObjects returns the objects that wait for the contained group, or nil if there are none.
func (r *Recoverer) readContainedObjects() (*containedObjects, error) {
	text, err := r.deps.Site.Disk.Read(containedObjectsFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	var saved containedObjects
	if err == nil && json.Unmarshal(text, &saved) != nil {
		err = errors.New("it is damaged") // the decoder's error can quote a secret
	}

	if err != nil {
		return nil, fmt.Errorf("cannot read %s: %w", r.deps.Site.Disk.Path(containedObjectsFile), err)
	}

	return &saved, nil
}

// isOwnedByContainedLogin reports whether the owner of a database is a login inside the contained group. Such an owner
// can be set only after the group exists.
func isOwnedByContainedLogin(objects serverplan.Objects, db serverplan.Database) bool {
	// Inside has the contained group's objects, and Outside marks a database that does not join the group.
	return objects.Inside != nil &&
		!db.Outside &&
		slices.ContainsFunc(objects.Inside.Logins, func(l ag.Login) bool { return l.SID == db.Owner })
}

// AwaitsLogins reports whether a restored contained group has yet to get its logins. Until it has them, no other login
// may be created with one of their names.
func (r *Recoverer) AwaitsLogins() bool {
	rec := r.record.Load()
	isJoining := rec != nil && rec.Stage == backup.RecoveryJoining

	return r.Config.Contained && isJoining && !rec.LoginsInside
}

// restoreContainedObjects restores the objects inside a contained group, in two steps. The first creates the logins,
// and sets LoginsInside in the record. The second, after the databases have joined, restores the owners and jobs. done
// is true after both. Only this server has the saved objects, so it waits while another replica is the primary.
func (r *Recoverer) restoreContainedObjects(ctx context.Context, role ag.Role) (done bool, err error) {
	if !r.Config.Contained {
		return true, nil
	}

	rec := r.record.Load()

	saved, err := r.readContainedObjects()
	primaryChangedNote := "the primary changed before the contained group had its logins and jobs. To finish: " +
		advice.For(r.Config.Namespace, r.Config.Name).FailoverTo(r.Identity.Pod)
	switch {
	case err != nil:
		return false, err
	case saved == nil && !rec.LoginsInside: // There is nothing to restore, so the first step is only recorded.
		return false, r.updateRecord(func(next *record) { next.LoginsInside = true })
	case saved == nil:
		return true, nil
	case role != ag.RolePrimary && !slices.Contains(rec.Notes, primaryChangedNote):
		return false, r.updateRecord(func(next *record) {
			next.Notes = slices.Insert(next.Notes, 0, primaryChangedNote)
		})
	case role != ag.RolePrimary:
		return false, nil
	case rec.LoginsInside && len(rec.indexesToJoin()) > 0: // The second step waits for the databases.
		return false, nil
	}

	// Run the step that is due, in a session inside the contained group.
	session := r.NewInsideSession()
	defer session.Close()

	writer := serverobjects.SetWriter{Dial: r.DialInside}
	if writer.Conn, err = session.Open(ctx); err != nil {
		return false, err
	}

	if rec.LoginsInside {
		err = restoreContainedDependents(ctx, &writer, saved, rec)
	} else {
		err = writer.Logins(ctx, saved.Logins, saved.Hashes)
	}

	if err != nil {
		return false, err
	}

	err = r.updateRecord(func(next *record) {
		next.LoginsInside = true
		next.Notes = slices.DeleteFunc(next.Notes, func(note string) bool {
			return note == primaryChangedNote || slices.Contains(writer.Refused, note)
		})
		next.Notes = append(writer.Refused, next.Notes...)
	})
	// rec is the record from before this call, so LoginsInside is false if only the first step has run.
	if err != nil || !rec.LoginsInside {
		return false, err
	}

	return true, r.deps.Site.Disk.Remove(containedObjectsFile)
}

// restoreContainedDependents restores the objects in a contained group that refer to databases: the default databases
// of logins, the owners of databases, and the jobs. It changes nothing else about the logins, because clients already
// use them.
func restoreContainedDependents(
	ctx context.Context,
	writer *serverobjects.SetWriter,
	saved *containedObjects,
	rec *record,
) error {
	err := writer.DefaultDatabases(ctx, saved.Logins)
	for i, db := range rec.Plan.Databases {
		ownerIsInside := slices.ContainsFunc(saved.Logins, func(l ag.Login) bool { return l.SID == db.Owner })
		isInGroup := rec.Results[i].isRestored() && !db.Outside
		if err == nil && ownerIsInside && isInGroup {
			err = writer.Owner(ctx, db.Name, db.Owner)
		}
	}

	if err == nil {
		err = writer.Jobs(ctx, saved.Jobs, saved.Messages)
	}

	if err != nil {
		return err
	}

	return writer.EnableJobs(ctx, saved.Enable)
}
