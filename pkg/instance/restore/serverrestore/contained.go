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

// containedObjectsFile has what a contained group gets. The group exists only after the recovery key is no longer sent,
// so this waits on the volume, which is about to have the same in the group's master and msdb.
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

// saveContainedObjects saves the objects that wait for the contained group.
func (r *Recoverer) saveContainedObjects(o serverplan.Objects, enableJobs bool) error {
	if o.Inside == nil {
		return nil
	}

	in := containedObjects{
		Logins:   o.Inside.Logins,
		Messages: o.Inside.Messages,
		Hashes:   o.Secrets.Inside.Hashes,
		Jobs:     o.Secrets.Inside.Jobs,
	}
	for _, j := range in.Jobs {
		if j.Enabled && enableJobs {
			in.Enable = append(in.Enable, j.Name)
		}
	}

	text, err := json.Marshal(in)
	if err != nil {
		return err
	}

	return r.deps.Site.Disk.Write(containedObjectsFile, text)
}

// readContainedObjects returns nil if nothing waits.
func (r *Recoverer) readContainedObjects() (*containedObjects, error) {
	text, err := r.deps.Site.Disk.Read(containedObjectsFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	var in containedObjects
	if err == nil && json.Unmarshal(text, &in) != nil {
		err = errors.New("it is damaged") // the decoder's error can quote a secret
	}

	if err != nil {
		return nil, fmt.Errorf("cannot read %s: %w", r.deps.Site.Disk.Path(containedObjectsFile), err)
	}

	return &in, nil
}

// isOwnedByContainedLogin reports whether a database gets its owner only inside the contained group.
func isOwnedByContainedLogin(o serverplan.Objects, d serverplan.Database) bool {
	return o.Inside != nil &&
		!d.Outside &&
		slices.ContainsFunc(o.Inside.Logins, func(l ag.Login) bool { return l.SID == d.Owner })
}

// AwaitsLogins reports whether the contained group has yet to get its logins. Until then no other login
// may take their names.
func (r *Recoverer) AwaitsLogins() bool {
	rec := r.record.Load()
	return r.Config.Contained && rec != nil && rec.Stage == backup.RecoveryJoining && !rec.LoginsInside
}

// restoreContainedObjects gives the contained group its logins, and once the databases have joined what names those.
// It reports whether all is done.
// The objects are nowhere else on the new servers, so it waits for as long as another replica is the primary.
func (r *Recoverer) restoreContainedObjects(ctx context.Context, role ag.Role) (done bool, err error) {
	if !r.Config.Contained {
		return true, nil
	}

	rec := r.record.Load()

	in, err := r.readContainedObjects()
	away := "the primary changed before the contained group had its logins and jobs. To finish: " +
		advice.For(r.Config.Namespace, r.Config.Name).FailoverTo(r.Identity.Pod)
	switch {
	case err != nil:
		return false, err
	case in == nil && !rec.LoginsInside:
		return false, r.updateRecord(func(next *record) { next.LoginsInside = true })
	case in == nil:
		return true, nil
	case role != ag.RolePrimary && !slices.Contains(rec.Notes, away):
		return false, r.updateRecord(func(next *record) { next.Notes = slices.Insert(next.Notes, 0, away) })
	case role != ag.RolePrimary, rec.LoginsInside && len(rec.indexesToJoin()) > 0:
		return false, nil
	}

	session := r.NewInsideSession()
	defer session.Close()

	w := serverobjects.SetWriter{Dial: r.DialInside}
	if w.Conn, err = session.Open(ctx); err != nil {
		return false, err
	}

	if rec.LoginsInside {
		err = restoreContainedDependents(ctx, &w, in, rec)
	} else {
		err = w.Logins(ctx, in.Logins, in.Hashes)
	}

	if err != nil {
		return false, err
	}

	err = r.updateRecord(func(next *record) {
		next.LoginsInside, next.Notes = true, slices.DeleteFunc(next.Notes, func(note string) bool {
			return note == away || slices.Contains(w.Refused, note)
		})
		next.Notes = append(w.Refused, next.Notes...)
	})
	if err != nil || !rec.LoginsInside {
		return false, err
	}

	return true, r.deps.Site.Disk.Remove(containedObjectsFile)
}

// restoreContainedDependents restores default databases, owners and jobs. Clients have had the logins for a while, so
// nothing else of them is changed.
func restoreContainedDependents(
	ctx context.Context,
	w *serverobjects.SetWriter,
	in *containedObjects,
	rec *record,
) error {
	err := w.DefaultDatabases(ctx, in.Logins)
	for i, d := range rec.Plan.Databases {
		owned := slices.ContainsFunc(in.Logins, func(l ag.Login) bool { return l.SID == d.Owner })
		if err == nil && owned && rec.Results[i].isRestored() && !d.Outside {
			err = w.Owner(ctx, d.Name, d.Owner)
		}
	}

	if err == nil {
		err = w.Jobs(ctx, in.Jobs, in.Messages)
	}

	if err != nil {
		return err
	}

	return w.EnableJobs(ctx, in.Enable)
}
