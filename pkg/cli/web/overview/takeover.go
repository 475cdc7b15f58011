package overview

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// takeover says what happens if the primary fails now or, once it has, what is happening.
type takeover struct {
	Title string
	// Tone, Answer and Detail are the answer in a few words, and its reason.
	Tone, Answer, Detail string
	Operation            *status.Operation
	Outage               *ag.Outage
	Candidates           []candidate
	// Notes are the operator's findings, and what it waits for.
	Notes  []string
	Advice []status.Advice
	// Switchover is the command for a planned change of the primary, or "".
	Switchover string
}

// candidate is a replica with the data loss of its promotion, and the rule that refuses it.
type candidate struct{ Name, Loss, Why string }

const titleIfPrimaryFails = "If the primary fails now"

func instanceTakeover() takeover {
	return takeover{
		Title:  "If the server fails now",
		Tone:   toneUnknown,
		Answer: "Writes stop until it has restarted",
		Detail: "An instance has no secondary.",
	}
}

func groupTakeover(d *status.Document, target web.Target) takeover {
	t := takeover{Title: titleIfPrimaryFails, Operation: d.Operation, Advice: d.Advice, Notes: takeoverNotes(d)}
	switch phase := v1alpha1.Phase(d.Phase); {
	case d.Operation != nil:
		t.Title, t.Tone, t.Answer, t.Detail = d.Operation.Title()+" in progress", toneBusy, describePromotion(d.Operation.Target),
			d.Operation.Cause
	case phase == v1alpha1.PhaseBlocked:
		t.Title = "Why failover is blocked"
		t.Tone = toneError
		t.Answer = "No replica is promoted"
		t.Detail = d.BlockedReason
		t.Candidates = refusedCandidates(d)
	case phase == v1alpha1.PhaseFailingOver:
		t.Title, t.Tone, t.Answer, t.Candidates = "Failover candidates", toneBusy, describePromotion(d.Elected), refusedCandidates(d)
	default:
		t.Tone, t.Answer = describeFailoverReadiness(d)

		t.Outage = d.Outage
		t.Detail, t.Candidates = "Automatic failover: "+d.AutomaticText(true), secondaryCandidates(d)
		if safe := slices.DeleteFunc(slices.Clone(t.Candidates), func(c candidate) bool {
			return c.Loss != ag.IfPromotedNoLoss
		}); len(safe) > 0 {
			to := safe[max(0, slices.IndexFunc(safe, func(c candidate) bool { return c.Name == d.Elected }))]
			t.Switchover = target.Self.Command("failover", d.Name, "--to", to.Name)
		}
	}

	return t
}

func describePromotion(replica string) string {
	if replica == "" {
		return "No replica is chosen yet"
	}

	return replica + " is to become the primary"
}

// describeFailoverReadiness words the condition FailoverReady. Only an armed failover and a status that is trusted give an all-clear.
func describeFailoverReadiness(d *status.Document) (tone, answer string) {
	ready := metav1.ConditionUnknown
	for _, c := range d.Conditions {
		if c.Type == v1alpha1.ConditionFailoverReady {
			ready = metav1.ConditionStatus(c.Status)
		}
	}

	switch {
	case d.Doubt != nil:
		return toneUnknown, "Unknown"
	case !strings.HasPrefix(d.AutomaticFailover, ag.FailoverArmed):
		return toneWarning, "No automatic failover"
	case d.Primary == "":
		return toneUnknown, "There is no primary"
	case ready == metav1.ConditionFalse || d.SafeTargets == 0:
		return toneWarning, "Writes stop: no replica can take over"
	case ready != metav1.ConditionTrue:
		return toneUnknown, "Unknown"
	case d.Elected == "" || d.Elected == d.Primary:
		return toneOK, "A secondary takes over without data loss"
	}

	return toneOK, d.Elected + " takes over without data loss"
}

func secondaryCandidates(d *status.Document) (all []candidate) {
	for _, r := range d.Replicas {
		if r.IfPromoted == "-" {
			continue
		}

		c := candidate{Name: r.Name, Loss: r.IfPromoted, Why: r.Refusal}
		if r.IfPromoted == ag.IfPromotedNoLoss {
			c.Why = ""
		}

		all = append(all, c)
	}

	return all
}

func refusedCandidates(d *status.Document) (all []candidate) {
	for _, x := range d.Refusals {
		c := candidate{Name: x.Replica, Why: x.Text()}
		if i := slices.IndexFunc(d.Replicas, func(r status.ReplicaRow) bool { return r.Name == x.Replica }); i >= 0 &&
			d.Replicas[i].IfPromoted != "-" {
			c.Loss = d.Replicas[i].IfPromoted
		}

		all = append(all, c)
	}

	return all
}

func takeoverNotes(d *status.Document) (all []string) {
	for _, f := range d.Findings {
		switch {
		case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseBlocked && d.Operation == nil: // the refusals repeat them
		case f.Replica == "" || strings.Contains(f.Message, f.Replica):
			all = append(all, f.Text())
		default:
			all = append(all, f.Replica+": "+f.Text())
		}
	}

	if w := d.Waiting; w != nil && (w.Until != nil || d.Operation != nil) {
		all = append(all, "waiting "+w.Text())
	}

	return all
}

// lossTone returns the tone of a value of ReplicaRow.IfPromoted.
func lossTone(loss string) string {
	switch {
	case loss == ag.IfPromotedNoLoss:
		return toneOK
	case loss == ag.IfPromotedMayLose || strings.HasPrefix(loss, ag.IfPromotedLoses):
		return toneError
	case loss == ag.IfPromotedNever:
		return toneWarning
	}

	return toneUnknown
}
