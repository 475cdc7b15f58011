package restore

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// maxWindows is how many of the newest lines about restorable times are shown.
	maxWindows = 6
	// minReportedClockSkew is the smallest difference between the local and the server's clock that the plan mentions.
	minReportedClockSkew = time.Minute
)

// formatLocalTime formats a moment in the terminal's zone.
func (r *restore) formatLocalTime(t time.Time) string {
	return humanize.Stamp(t, r.Factory.Clock().Now().Location())
}

// commandAt returns this command for another moment.
func (r *restore) commandAt(at time.Time) string { return r.commandFor(r.archive, r.database, at) }

// commandFor returns this command for another archive, database name and moment.
func (r *restore) commandFor(archive, database string, at time.Time) string {
	args := []string{r.Name, "--database", database}
	if !at.IsZero() {
		args = append(args, "--at", backups.Exact(at))
	} else if r.backup != "" {
		args = append(args, "--backup", r.backup)
	}

	if r.newName != "" {
		args = append(args, "--new-name", r.newName)
	}

	if archive != "" {
		args = append(args, "--archive", archive)
	}

	if r.replace && database == r.database {
		args = append(args, "--replace")
	}

	return r.Command("restore", args...)
}

// suggestedQuery matches a command of the verb sql, up to its flag -Q.
var suggestedQuery = regexp.MustCompile(`mssql sql( [\w.-]+)+? -Q `)

// addClusterFlags inserts this call's flags that select the cluster into each `sql … -Q` command that a
// message suggests.
func (r *restore) addClusterFlags(message string) string {
	return insertBeforeQuery(message, r.Factory.Program().ClusterFlags)
}

// insertBeforeQuery inserts flags before the flag -Q of each suggested command. The name of a database stays as it is,
// even if it contains "-Q".
func insertBeforeQuery(message, flags string) string {
	return suggestedQuery.ReplaceAllStringFunc(message, func(command string) string {
		return strings.TrimSuffix(command, " -Q ") + flags + " -Q "
	})
}

// describeRestore turns the instance manager's restore plan into the plan that the user confirms. objectExists is true
// if a SQLServerDatabase already declares the database.
func (r *restore) describeRestore(
	plan backup.RestorePlan,
	database *v1alpha1.SQLServerDatabase,
	objectExists bool,
) *change.Plan {
	source := backups.Printable(r.database)
	userPlan := &change.Plan{
		Title: fmt.Sprintf("Restore database %s of %s/%s", source, r.Namespace, r.Name),
		Level: change.Outage,
	}
	userPlan.Add("result", "%s", r.describeOutcome(plan, database))

	isDamaged := ag.DatabaseState(plan.LiveState).IsDamaged()
	if isDamaged {
		userPlan.Add("damage", "%s is %s, and stays so. To repair it instead, use --replace", source, plan.LiveState)
	}

	switch isLatest := plan.LogFirst && r.moment.At.IsZero(); {
	case isLatest && isDamaged:
		userPlan.Add("time", "the last commit before the damage, because the log of %s is backed up first", source)
	case isLatest:
		userPlan.Add("time", "the moment at which the restore starts")
		userPlan.Add("missing", "what is committed in %s after that moment", source)
	default:
		userPlan.Add("time", "%s, %s ago", r.formatLocalTime(plan.Until), humanize.Age(plan.Now.Sub(plan.Until)))
		userPlan.Add("missing", "everything that was committed in %s after that time", source)
	}

	r.describeSource(userPlan, plan)
	userPlan.DetailIf(len(plan.Leftovers) > 0, "effect",
		"nothing that runs is touched: no database is overwritten, and logins and jobs stay as they are")
	r.describeTDE(userPlan, plan, database.Spec.JoinMode == v1alpha1.JoinManual)

	if objectExists {
		userPlan.Detail("object", "%s declares it, and gets spec.restoreFrom", database.Name)
	} else {
		userPlan.Detail("object", "%s is created, of the kind SQLServerDatabase", database.Name)
	}

	return userPlan
}

// describeSource adds the lines that every restore's plan has: warnings about the time zone and the clock, the
// restorable time ranges, the backups that are used, and the space and time needed.
func (r *restore) describeSource(userPlan *change.Plan, plan backup.RestorePlan) {
	now := r.Factory.Clock().Now()
	r.addZoneWarning(userPlan, plan, now.Location())

	if skew := now.Sub(plan.Now).Abs(); skew >= minReportedClockSkew && backups.MeansAge(r.at) {
		userPlan.Add("clock", "this machine's clock and that of %s are %s apart; --at was counted from this machine's",
			plan.Replica, humanize.Age(skew))
	}

	for _, note := range plan.Notes {
		userPlan.Add("note", "%s", backups.Printable(note))
	}

	for _, line := range r.windowLines(plan) {
		userPlan.DetailIf(!line.IsLoss, "window", "%s", strings.Join(strings.Fields(line.Text), " "))
	}

	hasLiveWindow := slices.ContainsFunc(plan.Windows, func(w backup.Window) bool { return w.LiveLog })
	if plan.LogFirst && !plan.FullFirst && !hasLiveWindow {
		userPlan.Detail("window", "and from then until now, with the log backup that is taken first")
	}

	userPlan.DetailIf(!plan.FullFirst, "backups", "%s", r.describeBackupChain(plan))
	userPlan.Detail("space", "%s on %s, which has %s free",
		humanize.Size(plan.DatabaseBytes), plan.Replica, humanize.Size(plan.FreeBytes))
	userPlan.Add("duration", "about %s; this is an estimate", humanize.Seconds(plan.EstimatedSeconds))
}

// addZoneWarning warns in the plan if --at has no offset, and would mean another moment in the server's time zone than
// in the user's.
func (r *restore) addZoneWarning(userPlan *change.Plan, plan backup.RestorePlan, userZone *time.Location) {
	if inServerZone := r.moment.InOtherZone(plan.Zone); !inServerZone.IsZero() {
		userPlan.Add("zone",
			"that is %s on the server, whose zone is %s. If you meant %s on the server's clock, which is %s here, "+
				"answer no and use --at %s",
			humanize.Stamp(r.moment.At, inServerZone.Location()), plan.Zone,
			humanize.Stamp(inServerZone, inServerZone.Location()),
			humanize.Stamp(inServerZone, userZone), backups.Exact(inServerZone))
	}
}

// describeTDE warns in the plan that the restored database may be unencrypted, because a restore to a time before TDE
// was turned on has no TDE. outsideGroup is true if the result stays outside the group, where the operator does not
// encrypt it again.
func (r *restore) describeTDE(userPlan *change.Plan, plan backup.RestorePlan, outsideGroup bool) {
	spec := r.ServerSpec()
	status := r.Status().Encryption
	wantsTDE := ag.NameList(spec.EncryptedDatabases()).Matches(r.database)

	// A certificate that the operator has recorded for the database is a sign of TDE, even if the spec asks for none.
	isForDatabase := func(c v1alpha1.EncryptionCertificate) bool { return strings.EqualFold(c.Database, r.database) }
	hasCertificate := r.Group != nil &&
		slices.ContainsFunc(cmp.Or(r.Group.Status.Memory, &v1alpha1.MemoryStatus{}).Certificates, isForDatabase)

	// No warning is needed if encryption began before the restored moment. With encrypted backups that time proves
	// nothing, because it can be earlier than TDE.
	if wantsTDE && !r.EncryptsBackups() {
		hadTDE := status != nil && status.Since != nil && plan.Until.After(status.Since.Time)
		if hadTDE {
			return
		}
	}

	const warningPrefix = "if it had no TDE at that time, the restored database "
	switch {
	case wantsTDE && !outsideGroup && r.EncryptsBackups():
		userPlan.Add("TDE", warningPrefix+"is unencrypted until the operator has encrypted it again")
	case wantsTDE && !outsideGroup:
		userPlan.Add("TDE",
			warningPrefix+"is unencrypted until the operator has encrypted it again, and its first backup can be "+
				"unencrypted too")
	case wantsTDE || hasCertificate:
		userPlan.Add("TDE", warningPrefix+"stays unencrypted")
	}
}

// describeOutcome says what the user has after the restore: a copy for inspection, or a regular database that is backed
// up.
func (r *restore) describeOutcome(plan backup.RestorePlan, database *v1alpha1.SQLServerDatabase) string {
	name := backups.Printable(database.DatabaseName())
	switch {
	case database.Spec.JoinMode == v1alpha1.JoinManual:
		return fmt.Sprintf("a new database %s to look at: on %s only, in SIMPLE recovery, without backups",
			name, plan.Replica)
	case r.Group != nil:
		return fmt.Sprintf("database %s is on %s again; then it joins the group and is backed up", name, plan.Replica)
	}

	return fmt.Sprintf("database %s is on %s again, and is backed up", name, plan.Replica)
}

// windowLines returns the newest time ranges to which the database can be restored. If there are earlier ones, the
// first line has the command that lists them.
func (r *restore) windowLines(plan backup.RestorePlan) []backups.WindowLine {
	if len(plan.Windows) == 0 {
		return nil
	}

	lines := backups.WindowLines(plan.Windows, time.Time{}, plan.Now.In(r.Factory.Clock().Now().Location()))
	if !plan.ListedFrom.IsZero() {
		return append(
			[]backups.WindowLine{
				{Text: "earlier times: " + r.Command("backup list", r.Name, "--database", plan.Database)},
			},
			lines[max(0, len(lines)-maxWindows):]...,
		)
	}

	if more := len(lines) - maxWindows; more > 0 {
		return append([]backups.WindowLine{
			{Text: fmt.Sprintf("%d earlier ones: %s", more, r.Command("backup list", r.Name))},
		}, lines[more:]...)
	}

	return lines
}

// describeBackupChain says which backups are restored, and which are taken first.
func (r *restore) describeBackupChain(plan backup.RestorePlan) string {
	if plan.FullFirst {
		return "a full backup is taken first, because no log backup leads to the present; " +
			"the figures below are from older backups, and do not include it"
	}

	now := r.Factory.Clock().Now()

	text := "the full backup of " + humanize.Stamp(plan.Full, now.Location())
	if plan.Backup != "" {
		text += ", named " + plan.Backup
	}

	if !plan.Differential.IsZero() {
		text += ", the differential of " + humanize.Stamp(plan.Differential, now.Location())
	}

	if plan.Logs > 0 {
		text += " and " + humanize.Count(plan.Logs, "log backup")
	}

	text += fmt.Sprintf(": %s from archive %s", humanize.Size(plan.Bytes), plan.Archive)
	if plan.LogFirst {
		text += "; one more log backup is taken first"
	}

	if plan.LogFirst && r.moment.At.IsZero() {
		text += ", and a full backup if the log chain is broken"
	}

	return text
}

// refuseAmbiguousTime returns an error if --at has no offset and means different moments in the user's and the server's
// time zone. It accepts such a time if the user will see the plan first, because the plan warns of the difference.
func (r *restore) refuseAmbiguousTime(plan backup.RestorePlan) error {
	inServerZone := r.moment.InOtherZone(plan.Zone)
	if inServerZone.IsZero() || r.Dry() {
		return nil
	}

	willPrompt := !r.Yes && r.Confirm == "" && r.Streams.CanPrompt()
	if willPrompt {
		return nil
	}

	return exit.Errorf(exit.NotConfirmed,
		joinIndented("in your zone: "+r.commandAt(r.moment.At), "in the server's zone: "+r.commandAt(inServerZone)),
		"--at %q needs an offset with --yes or without a terminal: your zone is %s, and the server's is %s",
		r.at, humanize.Zone(r.moment.At), plan.Zone)
}

// refuseObstacles returns an error that names all obstacles of the restore plan with their remedies, or
// nil if there are none.
func (r *restore) refuseObstacles(plan backup.RestorePlan) error {
	if len(plan.Obstacles) == 0 {
		return nil
	}

	code := exit.Refused

	zone := r.Factory.Clock().Now().Location()

	remedies := r.suggestEarlierArchives(plan)
	if failover := r.suggestFailover(plan); failover != "" {
		remedies = slices.Insert(remedies, 0, failover)
	}

	var lines []string
	for _, obstacle := range plan.Obstacles {
		lines = append(lines, backups.Printable(obstacle.Message))
		switch obstacle.Reason {
		case backup.ObstacleDatabase:
			code = exit.NotFound
			remedies = append(remedies, backups.Printable(obstacle.Remedy))
		case backup.ObstacleName:
			remedies = append(remedies, r.suggestOtherName(obstacle))
		case backup.ObstacleTime:
			remedies = append(remedies, r.suggestOtherMoments(obstacle, plan, zone)...)

			lines = append(lines, backups.Texts(r.windowLines(plan))...)

			fallthrough
		default:
			// If the obstacle names an earlier moment (Before), suggestOtherMoments has given the command for it.
			if obstacle.Remedy != "" && obstacle.Before.IsZero() {
				remedies = append(remedies, obstacle.Remedy)
			}
		}
	}

	r.result.Reason = string(plan.Obstacles[0].Reason)

	return exit.Errorf(code, joinIndented(remedies...), "%s", joinIndented(append(lines, "nothing was changed")...))
}

// suggestOtherMoments returns commands to try when the requested moment cannot be restored: with the database's later
// name, at the nearest restorable moments, or with the time read in the server's zone.
func (r *restore) suggestOtherMoments(obstacle backup.Obstacle, plan backup.RestorePlan, zone *time.Location) []string {
	var remedies []string
	if obstacle.RenamedTo != "" {
		remedies = append(remedies, "under its later name: "+r.commandFor(r.archive, obstacle.RenamedTo, r.moment.At))
	}

	if !obstacle.Before.IsZero() {
		remedies = append(remedies, "the nearest earlier moment: "+r.commandAt(obstacle.Before.In(zone)))
	}

	if !obstacle.After.IsZero() {
		remedies = append(remedies, "the nearest later moment: "+r.commandAt(obstacle.After.In(zone)))
	}

	if inServerZone := r.moment.InOtherZone(plan.Zone); !inServerZone.IsZero() {
		remedies = append(remedies, "if you meant the server's zone, "+plan.Zone+": "+r.commandAt(inServerZone))
	}

	return remedies
}

// joinIndented joins lines so that each stands below the first one of an error or a hint.
func joinIndented(lines ...string) string { return strings.Join(lines, "\n       ") }

// suggestOtherName returns the remedy for a name that is taken, with the plugin's flags. The obstacle's first step is
// always to choose another name.
func (r *restore) suggestOtherName(obstacle backup.Obstacle) string {
	steps := slices.Clone(obstacle.Steps)
	if len(steps) > 0 {
		steps[0].Action += " with --new-name"
	}

	for i, step := range steps {
		steps[i].Command = r.Factory.Program().Adopt(step.Command)
	}

	return backup.RemedyOf(steps...)
}
