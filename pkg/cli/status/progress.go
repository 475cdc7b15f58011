package status

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// setProgress copies the operator's findings and what it is waiting for. It copies nothing if the status
// cannot be trusted.
func (d *Document) setProgress(in Input) {
	if d.isStatusUntrusted(in) {
		return
	}

	st := &in.Group.Status
	d.Elected, d.Waiting = st.Elected, waitOf(in, st.Waiting)
	for _, f := range st.Findings {
		rule, message := splitRule(f.Message)
		d.Findings = append(d.Findings, Finding{
			Replica: f.Replica,
			Rule:    rule,
			Code:    reasons.Code(rule),
			Message: message,
		})
	}
}

func waitOf(in Input, w *v1alpha1.WaitStatus) *Waiting {
	if w == nil {
		return nil
	}

	out := &Waiting{For: w.For}
	if w.Until != nil {
		left := max(0, w.Until.Sub(in.Now).Seconds())
		out.Until = humanize.Instant(w.Until.Time)
		out.LeftSeconds = &left
	}

	return out
}

// splitRule splits "R13: no answer" into the rule and the sentence.
func splitRule(text string) (rule, message string) {
	r, message := ag.SplitRefusal(text)
	if reasons.Code(string(r)) == "" {
		return "", text
	}

	return string(r), message
}
