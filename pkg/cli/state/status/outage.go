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

// Text describes the progress of the recovery and the time that is left, for example "40% · about 50s left". It says so
// if either is unknown.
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

// setOutageEstimate lists the database recoveries in progress, and estimates how long a failover would
// interrupt writes. The estimate is for a replica that can take over without data loss: the elected one
// if possible, or else the first.
func (d *Document) setOutageEstimate(in Input) {
	target := ""
	for _, replica := range d.Replicas {
		if backlog := in.Reports[replica.Name].Backlog; backlog != nil {
			for _, w := range backlog.Work {
				d.Recoveries = append(d.Recoveries, Recovery{Replica: replica.Name, Work: w})
			}
		}

		if replica.Loss.keepsCommits() && (target == "" || replica.Name == d.Elected) {
			target = replica.Name
		}
	}

	hasStablePrimary := d.Primary != "" && d.Operation == nil
	if target != "" && hasStablePrimary && d.DatabasesTotal > 0 {
		outage := in.Reports[d.Primary].Outage(target)
		d.Outage = &outage
	}
}

// clearOutageMeasurements removes the durations and percentages from the outage estimate and the recoveries, so that a
// watch does not take their changes for a new state. Of the estimate, only the target of a long outage remains. Call it
// on a copy of the document.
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
