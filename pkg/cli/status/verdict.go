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

// AlmostFull is the use of a volume, in percent, from which the verdict names it.
const AlmostFull = 95

// Verdict is the first line of status, which must make sense on its own: phase, reason, writes and safe targets.
type Verdict struct {
	// Word is the phase, for people.
	Word string
	// Level chooses the mark and the color.
	Level Level
	// Reason may be empty. A terminal truncates it, so that the line does not wrap.
	Reason string

	parts      []string
	reasonLast bool
}

// Text returns what follows the word.
func (v Verdict) Text() string {
	switch {
	case v.Reason == "":
		return strings.Join(v.parts, " · ")
	case v.reasonLast:
		return strings.Join(slices.Concat(v.parts, []string{v.Reason}), " · ")
	}

	return strings.Join(slices.Concat([]string{v.Reason}, v.parts), " · ")
}

func (v *Verdict) addPart(format string, args ...any) {
	v.parts = append(v.parts, fmt.Sprintf(format, args...))
}

// Verdict returns the first line. Unless wide is set, it uses the shorter words of a narrow terminal.
func (d *Document) Verdict(now time.Time, wide bool) Verdict {
	v := Verdict{Word: PhaseWord(d.Phase)}
	switch v1alpha1.Phase(d.Phase) {
	case v1alpha1.PhaseHealthy:
		switch {
		case d.FullVolume != "":
			v.parts = []string{d.WritesText(wide), "primary " + d.Primary}
		case wide:
			v.parts = []string{
				formatFraction(d.ReadyReplicas, len(d.Replicas)) + " replicas ready",
				"primary " + d.Primary,
				d.safeTargetsText(wide),
			}
		default:
			v.parts = []string{
				formatFraction(d.ReadyReplicas, len(d.Replicas)) + " ready",
				"primary " + d.Primary,
				d.safeTargetsText(wide),
			}
		}
	case v1alpha1.PhaseStandby:
		v.addPart("%s", d.Reason)
	case v1alpha1.PhaseSwitchingOver, v1alpha1.PhaseFailingOver:
		d.addRoleChange(&v, now, wide)
		v.addPart("%s", d.WritesText(wide))
	case v1alpha1.PhaseBlocked:
		v.addPart("%s", d.WritesText(wide))
		v.Reason = d.blockedText(wide)
		v.reasonLast = true
	default:
		v.Reason = verdictReason(d.Reason, d.Doubt, wide)
		v.addPart("%s", d.WritesText(wide))

		if v1alpha1.Phase(d.Phase) == v1alpha1.PhaseDegraded {
			v.addPart("%s", d.safeTargetsText(wide))
		}
	}

	v.addRisks(d.Volumes, d.FullVolume, d.unavailableDatabase, d.Backups)
	v.setLevel(d.Level, d.Problems, wide)

	return v
}

// Verdict returns the first line of an instance.
func (d *InstanceDocument) Verdict(wide bool) Verdict {
	v := Verdict{Word: d.Phase, Reason: verdictReason(d.Reason, d.Doubt, wide), parts: []string{"not available"}}
	switch {
	case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseRunning:
		v.Reason = ""
		v.parts = []string{"ready", "endpoint " + cmp.Or(d.Endpoint, "-")}
		if !d.Ready {
			v.parts[0] = "not ready"
		}
	case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseStandby:
		v.Reason = ""
		v.parts = []string{d.Reason}
	case d.Writable:
		v.parts[0] = "writes OK"
	}

	if d.FullVolume != "" {
		v.parts[0] = WritesMayFail(d.FullVolume)
	}

	v.addRisks(d.Volumes, d.FullVolume, d.unavailableDatabase, d.Backups)
	v.setLevel(d.Level, d.Problems, wide)

	return v
}

// setLevel sets the level, and counts the problems that a good phase would hide.
func (v *Verdict) setLevel(level Level, problems []Problem, wide bool) {
	v.Level = level.displayLevel(len(problems) > 0)
	if v.Level != level && wide && len(reasonsOf(problems)) > 0 {
		v.addPart("%s", humanize.Count(len(problems), "problem"))
	}
}

// displayLevel is the level that people see: never green beside a problem. Scripts get the level itself.
func (l Level) displayLevel(problems bool) Level {
	if l == LevelOK && problems {
		return LevelWarn
	}

	return l
}

func verdictReason(reason string, doubt *Doubt, wide bool) string {
	if doubt != nil && !wide {
		return doubt.Message
	}

	return FirstSentence(reason)
}

// FirstSentence returns the first sentence of a reason. The problems have the rest.
func FirstSentence(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	line, _, _ = strings.Cut(line, ". ")

	return line
}

// addRisks adds an unavailable database, failing backups, and a volume that is almost full unless the line
// names a full one already.
func (v *Verdict) addRisks(volumes []Volume, full, unavailable string, b Backups) {
	if unavailable != "" {
		v.addPart("%s", unavailable)
	}

	if len(volumes) > 0 && full == "" {
		if x := slices.MaxFunc(volumes, ByUse); x.UsedPercent >= AlmostFull {
			v.addPart("%s volume %d%% full", x.Name, x.UsedPercent)
		}
	}

	if b.State == BackupsFailing {
		v.addPart("backups failing")
	}
}

// ByUse orders volumes by their used share.
func ByUse(a, b Volume) int { return cmp.Compare(a.UsedPercent, b.UsedPercent) }

func (d *Document) safeTargetsText(wide bool) string {
	switch {
	case wide:
		return fmt.Sprintf("%d can take over without data loss", d.SafeTargets)
	case d.SafeTargets == 1:
		return "1 safe target"
	}

	return fmt.Sprintf("%d safe targets", d.SafeTargets)
}

func (d *Document) addRoleChange(v *Verdict, now time.Time, wide bool) {
	op := d.Operation
	if op == nil {
		v.Reason = FirstSentence(d.Reason)
		return
	}

	v.addPart("%s -> %s", cmp.Or(op.From, "none"), cmp.Or(op.Target, "-"))

	if op.Started == nil {
		return
	}

	run := humanize.Age(now.Sub(*op.Started))
	// A promotion is awaited beyond the deadline while SQL Server works on it, and no deadline limits the
	// recovery after it.
	if wide &&
		op.Deadline != nil &&
		op.Phase != string(ag.PhasePublishing) &&
		(d.BlockedReason != ag.ReasonPromotionPending || !now.After(*op.Deadline)) {
		relation := " of at most "
		if now.After(*op.Deadline) {
			relation = ", past its limit of "
		}

		run += relation + humanize.Age(op.Deadline.Sub(*op.Started))
	}

	v.addPart("%s", run)
}

// blockedText returns the title of the reason why failover is blocked, or its shorter name on a narrow terminal.
func (d *Document) blockedText(wide bool) string {
	e, ok := reasons.Find(d.BlockedReason)
	switch {
	case !ok:
		return FirstSentence(d.Reason)
	case !wide:
		return e.Name
	}

	return strings.ToLower(e.Title[:1]) + e.Title[1:]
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
	case d.Phase == string(v1alpha1.PhaseDegraded) || (d.Operation != nil && d.Operation.From != ""):
		return "writes down"
	case d.Phase != PhaseUnattended && d.Phase != PhaseUnknown:
		return "no writes yet"
	case !slices.ContainsFunc(d.Replicas, func(r ReplicaRow) bool { return r.Role != "?" }):
		return "no server responds"
	}

	return "writes down"
}
