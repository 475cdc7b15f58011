package status

import (
	"encoding/json"
	"slices"
	"strings"
)

// Fingerprint returns a text that changes when the state does. It leaves out queue sizes, ages and other numbers that
// change all the time, so that a watch can skip a result that shows nothing new.
func (s Snapshot) Fingerprint() string {
	if s.Instance != nil {
		return instanceFingerprint(*s.Instance)
	}

	return groupFingerprint(*s.Group)
}

// clearVolatile removes the values that change all the time, such as ages and sizes. Call it on a copy of a document.
func (p commonParts) clearVolatile() {
	p.Doubt = p.Doubt.withoutVolatile()
	p.Operator = p.Operator.withoutVolatile()
	p.Reason = withoutNumbers(p.Reason)
	p.Backups = p.Backups.withoutVolatile()
	p.Volumes = volumesWithoutVolatile(p.Volumes)
	p.FullVolume = withoutNumbers(p.FullVolume)

	p.Problems = slices.Clone(p.Problems)
	for i := range p.Problems {
		p.Problems[i].Message = withoutNumbers(p.Problems[i].Message)
		p.Problems[i].Effects = nil // they follow from the reasons, or are forecasts that come and go
	}
}

// instanceFingerprint returns the JSON of the document without the values that change all the time.
func instanceFingerprint(d InstanceDocument) string {
	d.common().clearVolatile()

	return asJSON(d)
}

// groupFingerprint returns the JSON of the document without the values that change all the time. The document is a
// shallow copy, so each slice and pointer is copied before it is changed.
func groupFingerprint(d Document) string {
	d.clearOutageMeasurements()
	d.common().clearVolatile()
	d.WritesDownSeconds = nil
	d.Advice = nil

	d.clearQueuesAndLag()

	if d.Lease != nil {
		lease := *d.Lease
		lease.Renewed = nil
		lease.Silent = nil
		d.Lease = &lease
	}

	if d.Waiting != nil {
		waiting := *d.Waiting
		waiting.LeftSeconds = nil
		d.Waiting = &waiting
	}

	if d.Operation != nil {
		operation := *d.Operation
		operation.Now = withoutNumbers(operation.Now)
		d.Operation = &operation
	}

	var countsOnly []Seeding
	for _, seeding := range d.Seeding {
		countsOnly = append(countsOnly, Seeding{Replica: seeding.Replica, Done: seeding.Done, Total: seeding.Total})
	}

	d.Seeding = countsOnly

	return asJSON(d)
}

// clearQueuesAndLag removes the queue sizes, the lag and the ages from the replicas and the databases, because they
// change all the time. It clones both lists first, so that the document that d was copied from is not changed.
func (d *Document) clearQueuesAndLag() {
	d.Replicas = slices.Clone(d.Replicas)
	for i := range d.Replicas {
		row := &d.Replicas[i]
		row.SendQueue = nil
		row.RedoQueue = nil
		row.Lag = nil
		row.MeasuredAgo = nil

		row.State = string(row.StateKind)
		if row.Loss == LossOfLag {
			row.IfPromoted = string(row.Loss)
		}
	}

	d.Databases = slices.Clone(d.Databases)
	for i := range d.Databases {
		d.Databases[i].SendQueue = nil
		d.Databases[i].RedoQueue = nil
		d.Databases[i].Lag = nil
	}
}

// Fingerprint returns a text that changes whenever the list does, except for the possible loss.
func (d ListDocument) Fingerprint() string {
	d.Items = slices.Clone(d.Items)
	for i := range d.Items {
		d.Items[i].PossibleLossSeconds = nil
	}

	return asJSON(d)
}

// withoutVolatile returns a copy without the ages, which grow all the time, so that a watch does not take them for a
// new state. It returns nil for nil.
func (d *Doubt) withoutVolatile() *Doubt {
	if d == nil {
		return nil
	}

	return &Doubt{Message: withoutNumbers(d.Message), LastPhase: d.LastPhase}
}

// withoutVolatile returns a copy without the age of the leader Lease, which changes all the time.
func (o *Operator) withoutVolatile() *Operator {
	if o == nil {
		return nil
	}

	stable := *o
	stable.Silent = nil

	return &stable
}

// withoutNumbers removes all digits and periods, so that texts that differ only in an age or a size compare equal.
func withoutNumbers(text string) string {
	return strings.Map(func(r rune) rune {
		if (r >= '0' && r <= '9') || r == '.' {
			return -1
		}

		return r
	}, text)
}

// asJSON returns the value as JSON for a fingerprint. If that fails, the error's text serves as the fingerprint.
func asJSON(v any) string {
	b, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}

	return string(b)
}
