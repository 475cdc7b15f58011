package status

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Fingerprint returns a text that changes when the state does. It leaves out queue sizes, ages and other numbers that
// change all the time, so that a watch can skip a result that shows nothing new.
func (s Seen) Fingerprint() string {
	if i := s.Instance; i != nil {
		i := *i
		i.Doubt, i.Operator, i.Reason = i.Doubt.withoutVolatile(), i.Operator.withoutVolatile(), withoutNumbers(i.Reason)
		i.Backups, i.Volumes = i.Backups.withoutVolatile(), volumesWithoutVolatile(i.Volumes)
		i.FullVolume = withoutNumbers(i.FullVolume)

		return asJSON(i)
	}

	d := *s.Group
	d.clearOutageMeasurements()
	d.Doubt, d.Operator = d.Doubt.withoutVolatile(), d.Operator.withoutVolatile()
	d.WritesDownSeconds, d.Backups = nil, d.Backups.withoutVolatile()
	d.Reason, d.Volumes = withoutNumbers(d.Reason), volumesWithoutVolatile(d.Volumes)

	d.FullVolume = withoutNumbers(d.FullVolume)
	d.Replicas = slices.Clone(d.Replicas)
	for i := range d.Replicas {
		r := &d.Replicas[i]
		r.SendQueue = nil
		r.RedoQueue = nil
		r.Lag = nil

		r.MeasuredAgo = nil
		r.State, _, _ = strings.Cut(r.State, " ")
		if strings.HasPrefix(r.IfPromoted, ag.IfPromotedLoses) {
			r.IfPromoted = ag.IfPromotedLoses
		}
	}

	d.Databases = slices.Clone(d.Databases)
	for i := range d.Databases {
		d.Databases[i].SendQueue, d.Databases[i].RedoQueue, d.Databases[i].Lag = nil, nil, nil
	}

	if d.Lease != nil {
		l := *d.Lease
		l.Renewed = nil
		l.Silent = nil
		d.Lease = &l
	}

	if d.Waiting != nil {
		w := *d.Waiting
		w.LeftSeconds = nil
		d.Waiting = &w
	}

	if d.Operation != nil {
		op := *d.Operation
		op.Now = withoutNumbers(op.Now)
		d.Operation = &op
	}

	d.Advice = nil
	d.Seeding = nil
	for _, x := range s.Group.Seeding {
		d.Seeding = append(d.Seeding, Seeding{Replica: x.Replica, Done: x.Done, Total: x.Total})
	}

	d.Problems = slices.Clone(d.Problems)
	for i := range d.Problems {
		d.Problems[i].Message = withoutNumbers(d.Problems[i].Message)
	}

	return asJSON(d)
}

// Fingerprint returns a text that changes whenever the list does.
func (d ListDocument) Fingerprint() string { return asJSON(d) }

// withoutVolatile returns a copy without the values that change only with time.
func (x *Doubt) withoutVolatile() *Doubt {
	if x == nil {
		return nil
	}

	return &Doubt{Message: withoutNumbers(x.Message), LastPhase: x.LastPhase}
}

func (o *Operator) withoutVolatile() *Operator {
	if o == nil {
		return nil
	}

	s := *o
	s.Silent = nil

	return &s
}

func withoutNumbers(s string) string {
	return strings.Map(func(r rune) rune {
		if (r >= '0' && r <= '9') || r == '.' {
			return -1
		}

		return r
	}, s)
}

func asJSON(v any) string {
	b, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}

	return string(b)
}
