package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// AlmostFullPercent is the use of a volume, in percent, from which the verdict names it.
const AlmostFullPercent = 95

// Verdict is the first line of status, which must make sense on its own: phase, reason, writes and safe targets.
type Verdict struct {
	// Word is the phase, for people.
	Word string
	// Level chooses the mark and the color.
	Level Level
	// Reason may be empty. A terminal truncates it, so that the line does not wrap.
	Reason string

	parts           []string
	reasonComesLast bool
}

// Text returns the first line of status after the phase: the reason and the other parts, separated by dots.
func (v Verdict) Text() string {
	switch {
	case v.Reason == "":
		return strings.Join(v.parts, " · ")
	case v.reasonComesLast:
		return strings.Join(slices.Concat(v.parts, []string{v.Reason}), " · ")
	}

	return strings.Join(slices.Concat([]string{v.Reason}, v.parts), " · ")
}

// addPart appends a phrase to the first line of status.
func (v *Verdict) addPart(format string, args ...any) {
	v.parts = append(v.parts, fmt.Sprintf(format, args...))
}

// Verdict returns the first line of a group's status. What it says depends on the phase: the ready replicas of a
// healthy group, the progress of a role change, or otherwise the reason and whether writes work. wide selects the
// longer wording for a wide terminal.
func (d *Document) Verdict(now time.Time, wide bool) Verdict {
	verdict := Verdict{Word: PhaseDisplayName(d.Phase)}
	switch v1alpha1.Phase(d.Phase) {
	case v1alpha1.PhaseHealthy:
		switch {
		case d.FullVolume != "":
			verdict.parts = []string{d.WritesText(wide), "primary " + d.Primary}
		case wide:
			verdict.parts = []string{
				formatFraction(d.ReadyReplicas, len(d.Replicas)) + " replicas ready",
				"primary " + d.Primary,
				d.safeTargetsText(wide),
			}
		default:
			verdict.parts = []string{
				formatFraction(d.ReadyReplicas, len(d.Replicas)) + " ready",
				"primary " + d.Primary,
				d.safeTargetsText(wide),
			}
		}
	case v1alpha1.PhaseStandby:
		verdict.addPart("%s", d.Reason)
	case v1alpha1.PhaseSwitchingOver, v1alpha1.PhaseFailingOver:
		d.addRoleChange(&verdict, now, wide)
		verdict.addPart("%s", d.WritesText(wide))
	case v1alpha1.PhaseBlocked:
		verdict.addPart("%s", d.WritesText(wide))
		verdict.Reason = d.blockedText(wide)
		verdict.reasonComesLast = true
	default:
		verdict.Reason = verdictReason(d.Reason, d.Doubt, wide)
		verdict.addPart("%s", d.WritesText(wide))

		if v1alpha1.Phase(d.Phase) == v1alpha1.PhaseDegraded {
			verdict.addPart("%s", d.safeTargetsText(wide))
		}
	}

	verdict.addRisks(d.common())
	verdict.setLevel(d.Level, d.Problems, wide)

	return verdict
}

// Verdict returns the first line of an instance's status: the phase, whether clients can use the server, and any risks.
// wide selects the longer wording for a wide terminal.
func (d *InstanceDocument) Verdict(wide bool) Verdict {
	verdict := Verdict{Word: d.Phase, Reason: verdictReason(d.Reason, d.Doubt, wide), parts: []string{"not available"}}
	switch {
	case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseRunning:
		verdict.Reason = ""
		verdict.parts = []string{"ready", "endpoint " + cmp.Or(d.Endpoint, "-")}
		if !d.Ready {
			verdict.parts[0] = "not ready"
		}
	case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseStandby:
		verdict.Reason = ""
		verdict.parts = []string{d.Reason}
	case d.Writable:
		verdict.parts[0] = "writes OK"
	}

	if d.FullVolume != "" {
		verdict.parts[0] = WritesMayFail(d.FullVolume)
	}

	verdict.addRisks(d.common())
	verdict.setLevel(d.Level, d.Problems, wide)

	return verdict
}

// setLevel sets the level that colors the first line. A healthy server with problems is shown as a warning. A wide
// terminal then also gets the number of problems, unless all are about backups, which the line already mentions.
func (v *Verdict) setLevel(level Level, problems []Problem, wide bool) {
	v.Level = level.displayLevel(len(problems) > 0)
	if v.Level != level && wide && len(reasonsExceptBackups(problems)) > 0 {
		v.addPart("%s", humanize.Count(len(problems), "problem"))
	}
}

// displayLevel returns the level for people to see: OK becomes a warning if there are problems. The documents for
// scripts keep the original level.
func (l Level) displayLevel(hasProblems bool) Level {
	if l == LevelOK && hasProblems {
		return LevelWarn
	}

	return l
}

// verdictReason returns the reason for the first line. On a narrow terminal, a doubt is shown without the last phase.
func verdictReason(reason string, doubt *Doubt, wide bool) string {
	if doubt != nil && !wide {
		return doubt.Message
	}

	return FirstSentence(reason)
}

// FirstSentence returns the first sentence of a text. It shortens a reason for places that have only one line.
func FirstSentence(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	line, _, _ = strings.Cut(line, ". ")

	return line
}

// addRisks adds to the first line what the phase does not show: an unavailable database, a volume that is almost full,
// and failing backups. The volume is left out if the line already names a full one.
func (v *Verdict) addRisks(doc commonParts) {
	if doc.unavailableDatabase != "" {
		v.addPart("%s", doc.unavailableDatabase)
	}

	if len(doc.Volumes) > 0 && doc.FullVolume == "" {
		if fullest := slices.MaxFunc(doc.Volumes, CompareByUsedPercent); fullest.UsedPercent >= AlmostFullPercent {
			v.addPart("%s volume %d%% full", fullest.Name, fullest.UsedPercent)
		}
	}

	if doc.Backups.State == BackupsFailing {
		v.addPart("backups failing")
	}
}

// CompareByUsedPercent orders volumes by their used share.
func CompareByUsedPercent(a, b Volume) int { return cmp.Compare(a.UsedPercent, b.UsedPercent) }

// safeTargetsText says how many replicas can take over without data loss.
func (d *Document) safeTargetsText(wide bool) string {
	switch {
	case wide:
		return fmt.Sprintf("%d can take over without data loss", d.SafeTargets)
	case d.SafeTargets == 1:
		return "1 safe target"
	}

	return fmt.Sprintf("%d safe targets", d.SafeTargets)
}

// addRoleChange adds the old and the new primary of a role change in progress to the verdict, and how long it has run.
func (d *Document) addRoleChange(verdict *Verdict, now time.Time, wide bool) {
	op := d.Operation
	if op == nil {
		verdict.Reason = FirstSentence(d.Reason)
		return
	}

	verdict.addPart("%s -> %s", cmp.Or(op.From, "none"), cmp.Or(op.Target, "-"))

	if op.Started == nil {
		return
	}

	elapsed := humanize.Age(now.Sub(*op.Started))

	// The deadline is shown only while it applies. It does not limit the recovery after the promotion. The operator
	// also waits beyond it while SQL Server is still working on the promotion.
	hasDeadline := op.Deadline != nil && op.Phase != string(ag.PhasePublishing)
	awaitedBeyondDeadline := hasDeadline && d.BlockedReason == ag.ReasonPromotionPending && now.After(*op.Deadline)

	if wide && hasDeadline && !awaitedBeyondDeadline {
		relation := " of at most "
		if now.After(*op.Deadline) {
			relation = ", past its limit of "
		}

		elapsed += relation + humanize.Age(op.Deadline.Sub(*op.Started))
	}

	verdict.addPart("%s", elapsed)
}

// blockedText says in a few words why failover is blocked. A wide terminal gets the title of the reason, and a narrow
// one gets its shorter name.
func (d *Document) blockedText(wide bool) string {
	entry, ok := reasons.Find(d.BlockedReason)
	switch {
	case !ok:
		return FirstSentence(d.Reason)
	case !wide:
		return entry.Name
	}

	return strings.ToLower(entry.Title[:1]) + entry.Title[1:]
}

// WritesText says whether clients can write: "writes OK", "writes down for 31s".
func (d *Document) WritesText(wide bool) string {
	switch {
	case d.FullVolume != "":
		return WritesMayFail(d.FullVolume)
	case d.Writable:
		return "writes OK"
	case d.WritesDownSeconds != nil && wide:
		return "writes down for " + humanize.Age(time.Duration(*d.WritesDownSeconds*float64(time.Second)))
	case d.WritesDownSeconds != nil:
		return "writes down " + humanize.Age(time.Duration(*d.WritesDownSeconds*float64(time.Second)))
	case !d.WritesKnown:
		return "writes unknown"
	// From here on, writes are known to be down, but not since when.
	case d.Phase == string(v1alpha1.PhaseDegraded) || (d.Operation != nil && d.Operation.From != ""):
		return "writes down"
	// In the phases Unattended and Unknown the status is not trusted, so only the roles of the replicas
	// are left to judge by.
	case d.Phase != PhaseUnattended && d.Phase != PhaseUnknown:
		return "no writes yet"
	case !slices.ContainsFunc(d.Replicas, func(r ReplicaRow) bool { return r.Role != "?" }):
		return "no server responds"
	}

	return "writes down"
}
