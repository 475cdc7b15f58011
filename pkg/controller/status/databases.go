package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxOutside is the number of databases that the status lists, and maxNamed the number that a condition names.
const maxOutside, maxNamed = 50, 20

// outsideDatabases returns the databases that the primary lacks, followed by those that would be missing
// after a failover.
// total counts all databases that belong in the group. known is false unless a primary responds.
func outsideDatabases(f GroupFacts) (outside []v1alpha1.OutsideDatabase, total int, known bool) {
	primary := f.Report.Snapshot.Find(f.Holder())
	if !f.Initialized() || primary == nil || primary.Local.Reach != ag.ReachOK || primary.Local.Role != ag.RolePrimary {
		return nil, 0, false
	}

	strays := strayDatabases(f)
	outside = absentDatabases(f, primary, strays)

	total = len(outside)
	undeclared := objectsync.Undeclared(f.Report.Policy, primary)
	for _, d := range primary.Local.UserDatabases {
		if !d.Grouped &&
			(objectsync.Ignored(f.Report.Policy.IgnoredDatabases, d.Name) ||
				slices.Contains(primary.Manager.Restores.Beside, d.Name)) {
			continue
		}

		total++

		x := v1alpha1.OutsideDatabase{Name: d.Name, Reason: v1alpha1.ReasonJoining}
		switch {
		case !d.Grouped && primary.Manager.Restores.Has(d.Name):
			x.Message = "it is being restored"
		case !d.Grouped && slices.Contains(primary.Manager.Removed, d.Name):
			x.Reason = v1alpha1.ReasonRemoved
		case slices.Contains(undeclared, d) && !objectsync.JoinsUndeclared(f.Report.Policy, d):
			x.Reason = v1alpha1.ReasonOnPrimaryOnly
		case !d.Grouped, lacksCopy(f, d.Name):
			if replica, reason, why := agops.KeptFrom(f.Report.Memory, d.Name); replica != "" {
				x.Reason = cmp.Or(reason, x.Reason)
				x.Message = "on " + replica + ", " + why
			}
		default:
			continue
		}

		if !d.Grouped {
			others := strays.replicasWith(d.Name)
			x.Replicas = append([]string{primary.Name}, others...)
			if x.Message == "" && len(others) > 0 {
				x.Message = "a database of that name is also outside the group on " + strings.Join(others, ", ")
			}
		}

		outside = append(outside, x)
	}

	for i := range outside {
		correctForInitScripts(f, &outside[i])
	}

	return outside, total, true
}

// AnyOutside reports whether a database is missing on a replica.
func (f GroupFacts) AnyOutside() bool {
	outside, _, _ := outsideDatabases(f)
	return len(outside) > 0
}

// correctForInitScripts corrects the reason of a database that is outside the group because its init scripts have not finished.
func correctForInitScripts(f GroupFacts, x *v1alpha1.OutsideDatabase) {
	for i := range f.Databases {
		switch d := &f.Databases[i]; {
		case !d.InitUnfinished() ||
			!strings.EqualFold(d.DatabaseName(), x.Name) ||
			!slices.Contains(x.Replicas, d.Status.Init.Replica):
		case d.Status.Init.Phase == v1alpha1.InitFailed,
			FindCondition(d.Status.Conditions, v1alpha1.ConditionReady).Reason == v1alpha1.ReasonInitFailed:
			x.Reason = v1alpha1.ReasonInitFailed
			x.Message = "on " + d.Status.Init.Replica
		case x.Reason == v1alpha1.ReasonOnPrimaryOnly:
			x.Reason = v1alpha1.ReasonJoining
			x.Message = "its init scripts are running"
		}
	}
}

// judgeDatabasesJoined returns the verdict for DatabasesJoined, and whether it is known. The message lists all
// databases that the primary lacks, and the most urgent kind of those that a failover would lose. The
// reason is that of the first kind listed.
func judgeDatabasesJoined(f GroupFacts) (Verdict, bool) {
	outside, total, known := outsideDatabases(f)
	if !known {
		return Verdict{}, false
	}

	var reason string
	var parts []string
	for _, x := range []struct {
		reason, text string
		absent       bool
	}{
		{reason: v1alpha1.ReasonStranded, text: " not on the primary " + f.Holder() + ": ", absent: true},
		{reason: v1alpha1.ReasonDropped, text: " declared, but dropped or left behind: ", absent: true},
		{
			reason: v1alpha1.ReasonHistoryUnknown,
			text:   " declared, but missing on " + f.Holder() + ", which is probably new: ",
			absent: true,
		},
		{reason: v1alpha1.ReasonInitFailed, text: " left unfinished by init scripts: ", absent: true},
		{reason: v1alpha1.ReasonOnPrimaryOnly, text: " on " + f.Holder() + " only: ", absent: false},
		{
			reason: v1alpha1.ReasonRemoved,
			text:   " on " + f.Holder() + " only, taken out of the group by a person: ",
			absent: false,
		},
		{
			reason: v1alpha1.ReasonCopyInTheWay,
			text:   " kept off a replica by another database of that name: ",
			absent: false,
		},
		{reason: v1alpha1.ReasonJoining, text: " joining the group: ", absent: false},
	} {
		var names []string
		for _, d := range outside {
			switch {
			case d.Reason != x.reason:
			case d.Message != "":
				names = append(names, d.Name+" ("+d.Message+")")
			default:
				names = append(names, d.Name)
			}
		}

		if len(names) == 0 {
			continue
		}

		reason, parts = cmp.Or(reason, x.reason), append(parts,
			countOfDatabasesText(len(names), total)+x.text+humanize.Some(names, maxNamed))
		if !x.absent {
			break
		}
	}

	if reason != "" {
		return falseVerdict(reason, strings.Join(parts, "; ")), true
	}

	return trueVerdict(v1alpha1.ReasonAsExpected, "every database on "+f.Holder()+" is in the group and on every replica"), true
}

// judgeLogsBackedUp returns the verdict for LogsBackedUp of a group, from its primary, and whether it is known.
func judgeLogsBackedUp(f GroupFacts) (Verdict, bool) {
	primary := f.Report.Snapshot.Find(f.Holder())
	if !f.Initialized() || primary == nil {
		return Verdict{}, false
	}

	return judgeServerLogsBackedUp(primary.Name, primary.Manager)
}

// judgeServerLogsBackedUp returns the verdict that names a server's transaction logs that are filling the volume for
// lack of log backups.
// It returns false if the instance manager does not respond.
func judgeServerLogsBackedUp(server string, m ag.ManagerStatus) (Verdict, bool) {
	if m.Reach != ag.ReachOK {
		return Verdict{}, false
	}

	var logs []string
	for _, l := range m.UnsavedLogs {
		logs = append(logs, fmt.Sprintf("%s (%d %%)", l.Database, l.Percent))
	}

	if len(logs) == 0 {
		return trueVerdict(v1alpha1.ReasonAsExpected,
			"no transaction log fills much of the volume for want of a log backup"), true
	}

	return falseVerdict(v1alpha1.ReasonLogBackupMissing,
		"transaction logs fill the volume of "+server+", because only a log backup truncates them: "+
			humanize.Some(logs, maxNamed)), true
}

// lacksCopy reports whether a connected data replica does not yet have a joined copy of the database.
func lacksCopy(f GroupFacts, name string) bool {
	return slices.ContainsFunc(f.Report.Snapshot.Replicas, func(r ag.Replica) bool {
		return r.Mode != ag.ModeConfigurationOnly && r.Remote != nil && r.Remote.Connected &&
			!slices.ContainsFunc(r.Remote.Databases, func(x ag.Database) bool {
				return x.Name == name && x.Joined && x.Sync != ag.SyncInitializing
			})
	})
}

func countOfDatabasesText(n, total int) string {
	if n == 1 {
		return fmt.Sprintf("1 of %d databases is", total)
	}

	return fmt.Sprintf("%d of %d databases are", n, total)
}
