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
	if d.isStatusUntrusted(in.CommonInput) {
		return
	}

	status := &in.Group.Status

	d.Elected = status.Elected
	d.Waiting = waitOf(in, status.Waiting)
	for _, finding := range status.Findings {
		rule, message := splitRule(finding.Message)
		d.Findings = append(d.Findings, Finding{
			Replica: finding.Replica,
			Rule:    rule,
			Code:    reasons.Code(rule),
			Message: message,
		})
	}
}

// waitOf converts what the operator is waiting for to an entry of the document, with the time that is left.
func waitOf(in Input, wait *v1alpha1.WaitStatus) *Waiting {
	if wait == nil {
		return nil
	}

	waiting := &Waiting{For: wait.For}
	if wait.Until != nil {
		left := max(0, wait.Until.Sub(in.Now).Seconds())
		waiting.Until = humanize.Instant(wait.Until.Time)
		waiting.LeftSeconds = &left
	}

	return waiting
}

// splitRule splits "R13: no answer" into the rule and the sentence.
func splitRule(text string) (rule, message string) {
	r, message := ag.SplitRefusal(text)
	if reasons.Code(string(r)) == "" {
		return "", text
	}

	return string(r), message
}
