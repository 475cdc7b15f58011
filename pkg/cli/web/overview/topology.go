package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// topology is what the drawing shows. layout.go places it.
type topology struct {
	Replicas []replica
	Services []service
}

// replica is one box.
type replica struct {
	Name, Node, Role, State, Version string
	Tone                             string
	// Look is the variant of the icon: "primary", "fenced", "down", "seeding", "witness" or "".
	Look string
	// Percent is the progress of the seeding.
	Percent int
	// Link is the arrow from the primary. It is nil for the primary, and while there is none.
	Link *link

	primary bool
	zone    string
}

// link is the data movement to one secondary.
type link struct {
	// Mode is "sync", "async" or "config".
	Mode, Tone string
	// Broken is true if the secondary receives nothing.
	Broken bool
	// Lag and Queues are the two lines of the label.
	Lag, Queues string
}

// service is a Service with the replicas that it routes to.
type service struct {
	Name, Purpose, Tone string
	to                  []string
}

func groupTopology(d *status.Document) (t topology) {
	for _, row := range d.Replicas {
		t.Replicas = append(t.Replicas, newReplica(d, row))
	}

	writers := d.WritesLeadTo
	if writers == nil && d.Writable {
		writers = []string{d.Primary}
	}

	write := service{Name: d.WriteEndpoint, Purpose: d.WritesText(true), Tone: writesTone(d), to: writers}
	if v1alpha1.Phase(d.Phase) == v1alpha1.PhaseStandby {
		write.Purpose = "closed: a standby"
		write.Tone = toneUnknown
	}

	t.Services = []service{write}
	if d.ReadEndpoint == "" {
		return t
	}

	read := service{Name: d.ReadEndpoint, Purpose: "reads", Tone: toneUnknown, to: d.ReadsLeadTo}
	if read.to == nil && d.Primary != "" && d.Writable {
		read.to = d.Readers()
	}

	if d.ReadsLeadTo != nil && len(read.to) == 0 {
		read.Purpose = "reads: routes to no pod"
	}

	t.Services = append(t.Services, read)

	return t
}

func writesTone(d *status.Document) string {
	switch {
	case d.Writable:
		return toneOK
	case d.FullVolume != "":
		return toneWarning
	case d.WritesKnown && (d.WritesDownSeconds != nil || d.Level == status.LevelBad || d.Operation != nil):
		return toneError
	}

	return toneUnknown
}

func newReplica(d *status.Document, row status.ReplicaRow) replica {
	r := replica{
		Name:    row.Name,
		Node:    row.Node,
		Role:    row.Role,
		State:   cmp.Or(row.State, "?"),
		Version: d.ServerVersion,
		primary: row.Name == d.Primary,
	}
	r.Tone, r.Look = toneAndIcon(r.State, row.Mode)
	for _, v := range d.OtherVersions {
		if v.Replica == row.Name {
			r.Version = v.Version
		}
	}

	if r.Look == "" && row.Role == "PRIMARY" {
		r.Look = "primary"
	}

	for _, s := range d.Seeding {
		if s.Replica == row.Name && r.Look == "seeding" {
			r.Percent = seededPercent(s)
		}
	}

	if d.Primary != "" && !r.primary && row.Role != "PRIMARY" {
		r.Link = newLink(row, r)
	}

	return r
}

// toneAndIcon returns the tone and the icon for the state of a replica. A state of a later release is a warning.
func toneAndIcon(state, mode string) (tone, look string) {
	switch firstWord(state) {
	case "online", "synchronized", "running":
		return toneOK, ""
	case "witness":
		return toneOK, "witness"
	case "synchronizing":
		if mode == "async" {
			return toneOK, ""
		}

		return toneBusy, ""
	case "seeding":
		return toneBusy, "seeding"
	case "promoting", "starting", "stopping", "connected", "initializing", "reverting":
		return toneBusy, ""
	case "fenced", "fencing":
		return toneWarning, "fenced"
	case "lost", "unreachable", "missing":
		return toneError, "down"
	case "?":
		return toneUnknown, ""
	}

	return toneWarning, ""
}

// seededPercent returns the progress of the transfers that are running, in percent of their bytes. The state
// counts the databases.
func seededPercent(s status.Seeding) int {
	var done, all float64
	for _, db := range s.Databases {
		if share, _ := db.Share(); db.State != "done" && db.Size != nil {
			done = done + share*float64(*db.Size)
			all = all + float64(*db.Size)
		}
	}

	return int(100 * done / max(all, 1))
}

func newLink(row status.ReplicaRow, r replica) *link {
	l := &link{Mode: row.Mode, Tone: r.Tone, Lag: "configuration only"}
	l.Broken = r.Tone == toneError ||
		r.Tone == toneWarning ||
		slices.Contains([]string{"starting", "stopping"}, r.State)
	if row.Mode == "config" {
		return l
	}

	if r.Look == "seeding" && row.Lag == nil {
		l.Lag = row.Mode + " · seeding"
		return l
	}

	measured := func(v *int64, print func(int64) string) string {
		if v == nil {
			return "?"
		}

		return print(*v)
	}

	l.Lag = row.Mode + " · lag " + measured(row.Lag, humanize.Seconds)
	l.Queues = "send " + measured(row.SendQueue, humanize.Size) + " · redo " + measured(row.RedoQueue, humanize.Size)
	if row.MeasuredAgo != nil && *row.MeasuredAgo > 10 {
		l.Lag += " · " + humanize.Seconds(int64(*row.MeasuredAgo)) + " old"
	}

	return l
}

func instanceTopology(d *status.InstanceDocument) topology {
	r := replica{Name: d.Name + "-0", Node: d.Node, Role: "instance", State: d.State, Version: d.ServerVersion}
	r.Tone, r.Look = toneAndIcon(d.State, "")
	if d.State == "?" && d.Waiting != "" { // its instance manager is down, and the pod says why
		r.State = "not running"
		r.Tone = toneError
		r.Look = "down"
	}

	s := service{Name: cmp.Or(d.Endpoint, "no Service yet"), Purpose: "not available", Tone: string(d.Level)}
	switch {
	case d.FullVolume != "":
		s.Purpose = status.WritesMayFail(d.FullVolume)
		s.to = []string{r.Name}
	case d.Writable, v1alpha1.Phase(d.Phase) == v1alpha1.PhaseRunning && d.Ready:
		s.Purpose = "writes OK"
		s.Tone = toneOK
		s.to = []string{r.Name}
	case d.Level == status.LevelOK:
		s.Tone = toneUnknown
	}

	return topology{Replicas: []replica{r}, Services: []service{s}}
}

// Word is the first word of the state, for selectors.
func (r replica) Word() string { return firstWord(r.State) }

// Text describes the box in full, because the drawing shortens names.
func (r replica) Text() string {
	text := fmt.Sprintf("%s: %s, %s", r.Name, r.Role, r.State)
	if r.Node != "" {
		text += ", on " + r.Node
	}

	if l := r.Link; l != nil {
		text += ", " + strings.TrimSuffix(l.Lag+" · "+l.Queues, " · ")
	}

	return text
}

// Text describes the Service in full.
func (s service) Text() string {
	return fmt.Sprintf("%s: %s, routes to %s", s.Name, s.Purpose, cmp.Or(strings.Join(s.to, ", "), "no known pod"))
}

// Text describes the drawing for a screen reader.
func (t topology) Text() string {
	var all []string
	for _, s := range t.Services {
		all = append(all, s.Text())
	}

	for _, r := range t.Replicas {
		all = append(all, r.Text())
	}

	return strings.Join(all, ". ")
}
