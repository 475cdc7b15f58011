package serverrestore

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	maxNotes = 20
	// maxTextBytes is the length in bytes of a note or of the message about one database.
	maxTextBytes = 1000
)

func inProgressStatus(s *v1alpha1.ServerRestoreStatus, message string) *v1alpha1.ServerRestoreStatus {
	s.Reason = v1alpha1.ReasonRestoringServer
	s.Message = message

	return s
}

// waitingStatus is the status while a replica does not answer. Once the data is back, that changes nothing.
func (p pass) waitingStatus(why error) *v1alpha1.ServerRestoreStatus {
	if p.status.Phase == v1alpha1.ServerRestoreJoining {
		return p.status
	}

	return inProgressStatus(p.status, why.Error())
}

func (p pass) statusWithReason(reason, message string) *v1alpha1.ServerRestoreStatus {
	p.status.Reason = reason
	p.status.Message = message

	return p.status
}

func (p pass) now() *metav1.Time { return new(metav1.NewTime(p.Clock.Now())) }

func (p pass) skippedStatus(message string) *v1alpha1.ServerRestoreStatus {
	return &v1alpha1.ServerRestoreStatus{
		Phase:       v1alpha1.ServerRestoreSkipped,
		Reason:      v1alpha1.ReasonRestoreSkipped,
		Message:     message,
		CompletedAt: p.now(),
	}
}

func (p pass) skippedForDataStatus(replica string) *v1alpha1.ServerRestoreStatus {
	return p.skippedStatus("the volume of " + replica + " has data already, so spec.restoreFrom does nothing")
}

// statusFromReport converts the report of the first replica into a status.
func (p pass) statusFromReport(r backup.RecoveryReport) *v1alpha1.ServerRestoreStatus {
	s := p.status
	if (r.Total > 0 || r.Standby != nil) &&
		!slices.ContainsFunc(r.Obstacles, func(o backup.Obstacle) bool { return o.Reason == backup.ObstacleVolume }) {
		p.recordProgress(r)
	}

	if len(r.Obstacles) > 0 {
		return p.obstructedStatus(r.Obstacles[0], r.Archive)
	}

	switch r.Stage {
	case backup.RecoveryHasData:
		if s.Phase == v1alpha1.ServerRestorePending {
			return p.skippedForDataStatus(p.firstReplica())
		}

		return p.statusWithReason(v1alpha1.ReasonServerRestoreBlocked, fmt.Sprintf(
			"the volume of %s has data, but no record of this restore. To use that data as it is: %s",
			p.firstReplica(), p.removeFieldCommand(),
		))
	case backup.RecoveryEmpty:
		if s.Phase == v1alpha1.ServerRestoreJoining {
			s.Notes = append(
				[]string{
					"the volume of " + p.firstReplica() + " was replaced before all databases had joined the group",
				},
				s.Notes[:min(len(s.Notes), maxNotes-1)]...,
			)

			return p.restoredStatus(v1alpha1.ServerRestoreDone)
		}

		return p.skippedStatus("spec.restoreFrom was removed before anything was restored")
	case backup.RecoveryIncomplete:
		return p.statusWithReason(v1alpha1.ReasonRestoreIncomplete, fmt.Sprintf(
			"%d of %s restored, but not %s. To try again: %s. To continue without them: %s",
			s.RestoredDatabases, humanize.Count(s.TotalDatabases, "database"), describeFailures(s),
			advice.On(p.server.Namespace, "pod", p.firstReplica()).Delete(), p.removeFieldCommand()))
	case backup.RecoveryJoining:
		return p.restoredStatus(v1alpha1.ServerRestoreJoining)
	case backup.RecoveryDone:
		return p.restoredStatus(v1alpha1.ServerRestoreDone)
	case backup.RecoveryRestoring:
		if r.Standby != nil {
			return p.closedStandbyStatus(r)
		}

		return inProgressStatus(s, cmp.Or(r.Step, fmt.Sprintf("restoring %s from archive %s to %s",
			humanize.Count(s.TotalDatabases, "database"), s.Archive, s.RestoredTo)))
	case backup.RecoveryPlanning:
	}

	return p.waitingStatus(errors.New(r.Step))
}

// recordProgress copies the progress.
func (p pass) recordProgress(r backup.RecoveryReport) {
	s := p.status
	if s.Phase == v1alpha1.ServerRestorePending {
		s.Phase = v1alpha1.ServerRestoreRunning
	}

	s.Archive, s.RestoredTo, s.StartedAt = r.Archive, formatTime(r.Until),
		new(metav1.NewTime(r.Started.Truncate(time.Second)))

	s.Bytes, s.TotalBytes, s.RestoredDatabases, s.TotalDatabases = r.Bytes, r.TotalBytes, int32(
		r.Restored,
	), int32(
		r.Total,
	) //nolint:gosec // at most 32,767
	s.Databases, s.Notes, s.Standby = nil, nil, standbyStatus(r.Standby)
	for _, d := range r.Databases[:min(len(r.Databases), v1alpha1.MostRestoredDatabases)] {
		s.Databases = append(s.Databases, v1alpha1.RestoredDatabase{
			Name:       d.Name,
			State:      string(d.State),
			Percent:    int32(d.Percent),
			RestoredTo: formatTime(d.Until),
			Message:    humanize.Shorten(d.Message, maxTextBytes), //nolint:gosec // at most 100
		})
	}

	for _, note := range r.Notes[:min(len(r.Notes), maxNotes)] {
		s.Notes = append(s.Notes, humanize.Shorten(note, maxTextBytes))
	}
}

func (p pass) restoredStatus(phase v1alpha1.ServerRestorePhase) *v1alpha1.ServerRestoreStatus {
	s := p.status
	s.Phase = phase

	s.Reason = v1alpha1.ReasonServerRestored
	s.Message = fmt.Sprintf("restored %s from archive %s to %s",
		humanize.Count(s.RestoredDatabases, "database"), s.Archive, s.RestoredTo)
	if s.RestoredDatabases < s.TotalDatabases {
		s.Message += ", but not " + serverplan.Some(failedDatabaseNames(s))
	}

	if phase == v1alpha1.ServerRestoreDone {
		s.CompletedAt = p.now()
	}

	return s
}

// obstructedStatus adds to an obstacle how it is removed from an immutable field.
func (p pass) obstructedStatus(o backup.Obstacle, archive string) *v1alpha1.ServerRestoreStatus {
	p.status.Obstacle = string(o.Reason)
	message := o.String()
	switch o.Reason {
	case backup.ObstacleNewerArchive:
		return p.statusWithReason(v1alpha1.ReasonNewerArchive, fmt.Sprintf(
			"%s. To restore the newer one, run %s, and create it again with restoreFrom.archive: %s. "+
				"To restore the older one all the same: %s",
			message, p.adviceObject().Delete(), archive,
			p.adviceObject().Annotate(v1alpha1.AnnotationIgnoreArchive, archive)))
	case backup.ObstacleKey:
		message += ". Put it into the entry \"" + v1alpha1.RecoveryKeyPrivate + "\" of Secret " +
			p.server.Spec.RestoreFrom.RecoveryKeySecretRef.Name
	case backup.ObstacleVolume:
		message += fmt.Sprintf(". To discard what it has, run %s, delete its PVCs, and create it again",
			p.adviceObject().Delete())
	case backup.ObstacleStore, backup.ObstacleArchive, backup.ObstacleTime, backup.ObstacleDatabase:
		if p.status.Phase == v1alpha1.ServerRestorePending {
			message += ". " + p.howToCorrect()
		}
	case backup.ObstacleFile, backup.ObstacleVersion, backup.ObstacleCertificate, backup.ObstacleSpace,
		backup.ObstacleName, backup.ObstacleFeature:
	}

	return p.statusWithReason(v1alpha1.ReasonServerRestoreBlocked, message)
}

func (p pass) howToCorrect() string {
	return advice.NothingRestored + ". If spec.restoreFrom is wrong, run " + p.adviceObject().Delete() +
		", and create it again: that field cannot be changed"
}

// adviceObject names the server in a kubectl command.
func (p pass) adviceObject() advice.Object {
	kind := "sqli"
	if p.server.Group != nil {
		kind = "sqlag"
	}

	return advice.On(p.server.Namespace, kind, p.server.Name)
}

// removeFieldCommand is the command that ends a restore with what it has.
func (p pass) removeFieldCommand() string {
	return p.adviceObject().RemoveField("restoreFrom")
}

func failedDatabaseNames(s *v1alpha1.ServerRestoreStatus) (names []string) {
	for _, d := range s.Databases {
		if d.State == string(backup.DatabaseFailed) {
			names = append(names, d.Name)
		}
	}

	return names
}

// describeFailures names the databases that have failed, and why the first has.
func describeFailures(s *v1alpha1.ServerRestoreStatus) string {
	if len(s.Databases) == 0 {
		return "the others"
	}

	return fmt.Sprintf(
		"%s (%s: %s)", serverplan.Some(failedDatabaseNames(s)), s.Databases[0].Name, s.Databases[0].Message,
	)
}

func formatTime(t time.Time) string {
	if t.IsZero() {
		return ""
	}

	return t.UTC().Format(time.RFC3339Nano)
}
