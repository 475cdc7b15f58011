package status

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Recovery is the progress of a copy that SQL Server recovers, reverts or rolls back.
type Recovery struct {
	Replica string `json:"replica"`
	ag.Work
}

// Text says how far it is, and what is unknown.
func (r Recovery) Text() string {
	text := "progress unknown"
	if r.Percent != nil {
		text = fmt.Sprintf("%d%%", *r.Percent)
	} else if r.Advancing {
		text = "making progress"
	}

	if r.LeftSeconds == nil {
		return text + " · time left unknown"
	}

	return text + " · about " + humanize.Seconds(*r.LeftSeconds) + " left"
}

// setOutageEstimate lists the recoveries, and estimates the takeover by the elected replica, or else by the first
// that loses nothing.
func (d *Document) setOutageEstimate(in Input) {
	target := ""
	for _, r := range d.Replicas {
		if b := in.Reports[r.Name].Backlog; b != nil {
			for _, w := range b.Work {
				d.Recoveries = append(d.Recoveries, Recovery{Replica: r.Name, Work: w})
			}
		}

		if r.IfPromoted == ag.IfPromotedNoLoss && (target == "" || r.Name == d.Elected) {
			target = r.Name
		}
	}

	if target != "" && d.Primary != "" && d.Operation == nil && d.DatabasesTotal > 0 {
		o := in.Reports[d.Primary].Outage(target)
		d.Outage = &o
	}
}

// clearOutageMeasurements removes the measured values from a copy of the document.
func (d *Document) clearOutageMeasurements() {
	outage := d.Outage
	recoveries := d.Recoveries

	d.Outage = nil
	d.Recoveries = nil
	if outage != nil && outage.Long() {
		d.Outage = &ag.Outage{Target: outage.Target}
	}

	for _, r := range recoveries {
		d.Recoveries = append(d.Recoveries, Recovery{
			Replica: r.Replica,
			Work:    ag.Work{Database: r.Database, Kind: r.Kind},
		})
	}
}
