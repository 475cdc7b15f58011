package overview

import (
	"html/template"
	"strconv"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// cells is the data of fleetrow.html. A cell is "?" if its value is unknown, and "–" if it does not apply.
type cells struct {
	Namespace, Name, Type, Primary, Ready string
	Level                                 status.Level
	BackupsFailing                        bool
	Key, Path, Word, Detail               string
	Safe, Lag                             string
	Volume                                fullness
	Loss                                  string
}

// fleetRow is one group or instance.
type fleetRow struct {
	cells
	HTML template.HTML

	source source
	// noSecondary is true without a secondary.
	noSecondary bool
	// backups is what the status says of them.
	backups status.Backups
}

// fullness is the use of a volume. Label is empty if it is unknown.
type fullness struct {
	Label   string
	Percent int
}

// Tone is the level of the bar.
func (f fullness) Tone() string {
	if f.Percent >= status.AlmostFullPercent {
		return toneError
	}

	return toneUnknown
}

// newFleetRow returns the Fleet page's row for a group or an instance. The lag and the possible loss stay empty until
// showSample fills them.
func newFleetRow(item status.ListRow) fleetRow {
	row := fleetRow{
		source:  source{pod: client.ObjectKey{Namespace: item.Namespace}, view: item.View()},
		backups: item.Backups,
		cells: cells{
			Namespace:      item.Namespace,
			Name:           item.Name,
			Type:           item.Type,
			Primary:        item.Primary,
			Ready:          item.Ready,
			BackupsFailing: item.BackupsFailing,
			Key:            item.Namespace + "/" + item.Name,
			Path:           web.Target{Namespace: item.Namespace, Name: item.Name}.Path(""),
			Safe:           "–",
		},
	}
	// The verdict turns a healthy server with a problem or with failing backups into a warning.
	row.Level = item.Verdict.Level
	row.Word, row.Detail = describeVerdict(item)

	if item.Level != status.LevelOK {
		// The sample of a server in trouble counts as older by this much, so that it is refreshed sooner.
		row.source.headStart = time.Minute
	}

	if volume := item.FullestVolume; volume != nil {
		row.Volume = fullness{Label: string(volume.Name), Percent: volume.UsedPercent}
	}

	replicas := item.View().ReplicaNames()
	row.noSecondary = len(replicas) == 1

	if item.View().Group != nil {
		row.Safe = strconv.Itoa(item.SafeTargets)
		row.source.pod.Name = item.Primary
	} else {
		row.source.pod.Name = replicas[0]
	}

	return row
}

// describeVerdict returns the cell Verdict: in trouble the state of writes and the worst cause, as on the server's own
// page, and otherwise the phase and its reason.
func describeVerdict(item status.ListRow) (word, detail string) {
	found := item.Verdict.Diagnosis
	phase := v1alpha1.Phase(item.Phase)
	word = item.Verdict.Word()

	if item.Level != status.LevelOK || phase == v1alpha1.PhaseStandby ||
		server.LifecycleInPhase(phase).HasStoppedServers() {
		detail = item.Reason
	}

	costsNothing := found.Impact() == diagnosis.NoImpact && item.Verdict.ExitCode == exit.OK

	switch {
	case found.Writes == diagnosis.WritesFail && len(found.Causes) == 0:
		return found.Headline(), backups.JoinClauses(word, detail)
	case len(found.Causes) == 0:
		return word, detail
	case costsNothing, found.Writes == diagnosis.WritesNotExpected:
		return word, found.Title()
	}

	return found.Headline(), found.Title()
}

// showSample fills the cells Lag and Loss from the latest sample of the row's primary. The sample is the zero
// value if there is none yet.
func (r *fleetRow) showSample(sampled sample, now time.Time) {
	switch {
	case r.noSecondary:
		r.Lag = "–"
	case sampled.lag == nil:
		r.Lag = "?"
	default:
		r.Lag = humanize.Seconds(*sampled.lag)
	}

	state := r.backups
	if sampled.backups.Mode == state.Mode {
		state = sampled.backups
	}

	r.Loss = backups.ShortLoss(state, now)
}

// sortRank is 0 for a row whose writes are down, 1 for another that needs attention, and otherwise 2.
func (r fleetRow) sortRank() int {
	switch {
	case r.Level == status.LevelBad:
		return 0
	case r.Level != status.LevelOK || r.Volume.Percent >= status.AlmostFullPercent:
		return 1
	}

	return 2
}
