package diagnosis

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// State is what a diagnosis needs besides the findings.
type State struct {
	Writes Writes
	// IsAtRest is true if the server is in a phase in which it is meant to stay, such as Healthy or Hibernated.
	IsAtRest bool
	// IsChangingRoles is true during a switchover, a failover or planned work, after which writes return.
	IsChangingRoles bool
	// IsOpening is true for a standby during its cutover.
	IsOpening bool
	// Outlook returns what the caller expects of the worst cause, or "". It may be nil.
	Outlook func(worst Cause) string
}

// Writes says whether applications can write.
type Writes string

const (
	WritesOK Writes = "OK"
	// WritesInDoubt means that some writes can fail, as on a full volume.
	WritesInDoubt Writes = "MayFail"
	// WritesUnknown means that nothing speaks against writes, and that nothing confirms them.
	WritesUnknown Writes = "Unknown"
	WritesFail    Writes = "Down"
	// WritesNotExpected is the state of a server that is being created, is a standby or is hibernated, or whose
	// standby has taken over.
	WritesNotExpected Writes = "NotExpected"
)

var writesWords = map[Writes]string{
	WritesOK:          "writes OK",
	WritesInDoubt:     "writes may fail",
	WritesUnknown:     "writes unknown",
	WritesFail:        "writes down",
	WritesNotExpected: "no writes",
}

// Text returns the state in words, such as "writes OK".
func (w Writes) Text() string { return writesWords[w] }

// WritesDownTo says that only the writes to these databases are down.
func WritesDownTo(databases []string) string {
	return "writes to " + humanize.Some(databases, 1) + " down"
}

// Health is the overall judgment of a server.
type Health int

const (
	// Healthy means that the server is as it is meant to be. It can still have findings, as about its backups.
	Healthy Health = iota
	// Degraded means that something is missing, and that writes may work.
	Degraded
	// Interrupted means that there are no writes, and that they are expected to come by themselves.
	Interrupted
	// Down means that there are no writes because of a fault.
	Down
)

// StateOf returns the state that the status of a server reports.
func StateOf(view server.View) State {
	status := view.Status()
	available := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionAvailable)

	hasServed := status.Version != ""
	if view.Group != nil {
		hasServed = view.Group.Status.InitializationComplete
	}

	closure := v1alpha1.Closed(view.Meta().Annotations)
	hasHandedOver := status.Phase == v1alpha1.PhaseClosed && closure != nil &&
		closure.Stage == v1alpha1.ClosureHandedOver

	isInService := hasServed && view.ReportedLifecycle().ExpectsServers() && !view.Restoring() && !hasHandedOver

	state := State{Writes: WritesFail, IsChangingRoles: IsChangingRoles(status.Phase)}

	isServing := server.IsServing(status.Conditions) || CommitsSucceedSlowly(view)

	switch {
	case isServing && !ChecksFindWritesDown(view):
		state.Writes = WritesOK
	case !isInService && status.Phase != v1alpha1.PhaseFailed:
		state.Writes = WritesNotExpected
	case available == nil || available.Status == metav1.ConditionUnknown:
		state.Writes = WritesUnknown
	}

	state.IsAtRest = slices.Contains([]v1alpha1.Phase{v1alpha1.PhaseStandby, v1alpha1.PhaseHibernated}, status.Phase) ||
		(IsGoodPhase(status.Phase) && (available == nil || state.Writes == WritesOK))

	state.IsOpening = status.Phase == v1alpha1.PhaseStandby && status.Restore != nil &&
		status.Restore.Reason != v1alpha1.ReasonStandby

	return state
}

// IsGoodPhase reports whether the phase says that the servers of a group or an instance are in order.
func IsGoodPhase(phase v1alpha1.Phase) bool {
	return phase == v1alpha1.PhaseHealthy || phase == v1alpha1.PhaseRunning
}

// IsChangingRoles reports whether the phase is one that the operator ends by itself, and that can pause writes.
func IsChangingRoles(phase v1alpha1.Phase) bool {
	return phase == v1alpha1.PhaseSwitchingOver || phase == v1alpha1.PhaseFailingOver ||
		phase == v1alpha1.PhaseProgressing
}

// judgeHealth derives the health from the state of writes and from the impacts.
func judgeHealth(state State, findings []Finding) Health {
	isDegraded := slices.ContainsFunc(findings, func(f Finding) bool { return f.Impact.Degrades() })
	hasFault := slices.ContainsFunc(findings, func(f Finding) bool { return f.Impact >= ReplicaOut })

	switch {
	case state.IsAtRest && !isDegraded && !state.IsOpening:
		return Healthy
	case state.IsAtRest, state.Writes == WritesOK, state.Writes == WritesUnknown:
		return Degraded
	case state.Writes == WritesFail && hasFault && !state.IsChangingRoles:
		return Down
	}

	return Interrupted
}

// Impact returns the impact of the worst cause.
func (d Diagnosis) Impact() Impact {
	if len(d.Causes) == 0 {
		return NoImpact
	}

	return d.Causes[0].Impact
}

// Headline returns the state of writes in words, and what is wrong although they work.
func (d Diagnosis) Headline() string { return d.HeadlineWith(d.Writes.Text()) }

// HeadlineWith is Headline for a caller that has more exact words for the state of writes, such as
// "writes down for 31s".
func (d Diagnosis) HeadlineWith(writes string) string {
	exceptions := d.WritesToSome()
	caveat := d.Impact().Caveat()

	switch {
	case exceptions != "":
		writes = exceptions
	case d.Writes == WritesOK && caveat != "":
		writes += ", but " + caveat
	case writes == "":
		return ""
	}

	return strings.ToUpper(writes[:1]) + writes[1:]
}

// WritesToSome names the databases that keep writers out although the server accepts writes, as in "writes to orders
// down", or else the logins that are kept out. It is "" if there are none.
func (d Diagnosis) WritesToSome() string {
	if d.Writes != WritesOK {
		return ""
	}

	var down, inDoubt, lockedOut, hindered []string

	for _, cause := range d.Causes {
		for _, finding := range cause.Findings {
			switch row := reasons.Of(finding.Reason); {
			case finding.Login != "" && row.ToLogin == WritesDown:
				lockedOut = append(lockedOut, finding.Login)
			case finding.Login != "":
				hindered = append(hindered, finding.Login)
			case finding.Database == "":
			case finding.Impact == DatabaseDown, row.ToDatabase == WritesDown:
				down = append(down, finding.Database)
			case row.ToDatabase == WritesMayFail:
				inDoubt = append(inDoubt, finding.Database)
			}
		}
	}

	switch {
	case len(down) > 0:
		return WritesDownTo(down)
	case len(lockedOut) > 0:
		return "writes by " + humanize.Some(lockedOut, 1) + " down"
	case len(inDoubt) > 0:
		return "writes to " + humanize.Some(inDoubt, 1) + " may fail"
	case len(hindered) > 0:
		return "writes by " + humanize.Some(hindered, 1) + " may fail"
	}

	return ""
}

// Title names the cause of the headline in a few words, and counts the others. It is "" if there is no cause.
func (d Diagnosis) Title() string {
	switch len(d.Causes) {
	case 0:
		return ""
	case 1:
		return d.Causes[0].Title()
	}

	return d.causeOfHeadline().Title() + " · " + humanize.Count(len(d.Causes)-1, "other problem")
}

// causeOfHeadline returns the worst cause, unless the headline names writes that only a lesser one keeps out.
func (d Diagnosis) causeOfHeadline() Cause {
	exceptions := d.WritesToSome()
	if exceptions == "" {
		return d.Causes[0]
	}

	for i, cause := range d.Causes {
		if lesser := (Diagnosis{Writes: d.Writes, Causes: d.Causes[i+1:]}); lesser.WritesToSome() != exceptions {
			return cause
		}
	}

	return d.Causes[0]
}

// Verdict returns the headline and the title as one line, or "" if there is no cause.
func (d Diagnosis) Verdict() string {
	if len(d.Causes) == 0 {
		return ""
	}

	return d.Headline() + ": " + d.Title()
}

// Title names the cause in a few words, such as "no suitable node (shop-1, shop-2)".
func (c Cause) Title() string {
	title := c.Reason()
	if entry, found := reasons.Find(title); found {
		title = entry.Title
	}

	// An abbreviation such as SQL keeps its capitals.
	if len(title) > 1 && title[1:2] == strings.ToLower(title[1:2]) {
		title = strings.ToLower(title[:1]) + title[1:]
	}

	title = cmp.Or(c.Findings[0].Title, title)

	const maxSubjects = 3

	var subjects []string
	for _, finding := range c.Findings {
		subjects = append(subjects, finding.Replicas...)
		if finding.Database != "" {
			subjects = append(subjects, finding.Database)
		}
	}

	if len(subjects) == 0 {
		return title
	}

	slices.Sort(subjects)

	return title + " (" + humanize.Some(slices.Compact(subjects), maxSubjects) + ")"
}
