package cutover

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// formatTimeWithAge formats a time of the status with its age.
func (o *options) formatTimeWithAge(text string) string {
	now := o.Factory.Clock().Now()

	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return "an unknown time"
	}

	return fmt.Sprintf("%s (%s ago)", backups.InZone(text, now), humanize.Age(max(now.Sub(at), 0)))
}

func (o *options) forcedPlan() *change.Plan {
	s := backups.Of(&o.Call)
	source := cmp.Or(s.Restore.Standby.Source, "the source")
	p := &change.Plan{
		Title: fmt.Sprintf("Open the standby %s/%s without its source", o.Namespace, o.Name),
		Level: change.Loss,
		Word:  o.Name,
	}
	p.Add("loss", "what %s has committed after %s is lost, unless the store still gets a backup of it",
		source, o.formatTimeWithAge(s.Restore.RestoredTo))

	now := o.Factory.Clock().Now()
	var earlier []string
	for _, d := range s.Restore.Databases {
		at := backups.InZone(d.RestoredTo, now)
		if !slices.Contains(o.without, d.Name) && at < backups.InZone(s.Restore.RestoredTo, now) {
			earlier = append(earlier, fmt.Sprintf("%s (%s)", backups.Printable(d.Name), at))
		}
	}

	if len(earlier) > 0 {
		p.Add("earlier", "the backups of these databases end earlier, as those of idle ones do: %s",
			serverplan.Some(earlier))
	}

	if s.Restore.Reason != v1alpha1.ReasonStandby {
		p.Add("state", "%s", backups.Printable(s.Restore.Message))
	}

	p.Add("source",
		"nothing here can stop %s: if it runs or comes back, both servers take writes. Keep applications away from it",
		source)
	o.addStandbyEffects(p, s)
	p.Add("undo", "none: an open database takes no more backups of the source")

	return p
}

func (o *options) plannedPlan(source *change.Call, left []string) *change.Plan {
	s := backups.Of(&o.Call)
	name := source.Namespace + "/" + source.Name
	p := &change.Plan{
		Title: fmt.Sprintf("Cut over from %s in context %s to %s/%s", name, o.sourceContext, o.Namespace, o.Name),
		Level: change.Outage,
	}
	p.Add("effect",
		"writes stop until %s is open, usually for under a minute. A database in SIMPLE recovery adds the time of a "+
			"full backup and its restore", o.Name)
	p.Add("source",
		"%s stays closed: its Services route to no pod, and the sessions of clients and jobs are ended, "+
			"also those of sysadmins", name)

	if len(left) > 0 {
		p.Level = change.Loss
		p.Word = o.Name
		p.Add("loss", "all of %s: left behind on the closed source", backups.Printable(serverplan.Some(left)))
		p.Add("kept",
			"what was committed through those Services in the databases of %s, which opens only when it has "+
				"their last backups", o.Name)
	} else {
		p.Add("loss", "none of what was committed through those Services: %s opens only when it has the last backups",
			o.Name)
	}

	p.Add("limit",
		"a client that connects straight to a pod of the source, a job or a Service Broker procedure can "+
			"still commit there "+
			"before its session is ended. Such a commit can be lost, so stop them first")

	if names := s.Spec.RestoreFrom.Databases; len(names) > 0 {
		p.Add("missing", "all databases of the source except %s", backups.Printable(serverplan.Some(names)))
	}

	o.addStandbyEffects(p, s)
	p.Add("undo", "until the standby opens: %s", source.Command("reopen", source.Name))

	return p
}

func (o *options) addStandbyEffects(p *change.Plan, s backups.Server) {
	dropped := slices.DeleteFunc(slices.Clone(o.without), func(name string) bool { return lacksDatabase(s, name) })
	if len(dropped) > 0 {
		p.Add("given up", "%s: dropped from the standby", backups.Printable(serverplan.Some(dropped)))
		p.Level = change.Loss
		p.Word = o.Name
	}

	for _, note := range s.Restore.Notes {
		p.Add("note", "%s", backups.Printable(note))
	}

	if s.Spec.RestoreFrom.Jobs != v1alpha1.JobsEnabled {
		p.Add("jobs", "SQL Server Agent jobs stay disabled")
	}

	if !s.Spec.Backup.Managed() {
		p.Add("backups", "the operator takes no backups of %s", o.Name)
	}
}
