package decide

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// draft is a decision in the making.
type draft struct {
	v *view
	d ag.Decision
	// swapped is set once a Swap was asked for: at most one a pass, and upkeep leaves the record alone.
	swapped bool
	// disrupted is set once a disruptive action was asked for: at most one a pass.
	disrupted bool
	// stopped: not even upkeep may run.
	stopped bool
	// labelled are the replicas whose label was decided.
	labelled []string
}

func newDraft(v *view) *draft {
	memory := cloneMemory(v.in.Memory)
	memory.Timings = v.timings
	watch := v.watch
	watch.Isolated = 0 // kept only by a pass that finds it still so

	return &draft{v: v, d: ag.Decision{Memory: memory, Watch: watch}}
}

// do adds an action. A second disruptive one, or a second swap, is refused and told.
func (d *draft) do(a ag.Action) bool {
	if s, swap := a.(ag.Swap); swap {
		if d.swapped {
			return false
		}

		d.swapped = true
		d.v.noted(&s.Next)
		d.v.noteLeftOut(&s.Next)
		d.v.noteSuccession(&s.Next)
		a = s
	}

	if s, seal := a.(ag.Seal); seal && len(s.Replicas) < s.Need {
		d.block(ag.ReasonManagersNotSealed, "R22", "",
			"%d instance managers must agree to a failover, and only that of %s responds",
			s.Need, strings.Join(s.Replicas, " and "))
	}

	if a.Disruptive() {
		if d.disrupted {
			return false
		}

		d.disrupted = true
	}

	d.d.Actions = append(d.d.Actions, a)

	return true
}

// label sets or takes a role label, once a pass for each replica.
func (d *draft) label(replica string, role ag.Role) {
	if contains(d.labelled, replica) {
		return
	}

	d.labelled = append(d.labelled, replica)
	d.do(ag.SetRoleLabel{Replica: replica, Role: role})
}

func (d *draft) block(reason string, rule ag.Rule, replica, format string, args ...any) {
	b := ag.Block{Reason: reason, Rule: rule, Replica: replica, Message: fmt.Sprintf(format, args...)}
	for _, x := range d.d.Blocks {
		if x == b {
			return
		}
	}

	d.d.Blocks = append(d.d.Blocks, b)
}

// putFirst moves the block with this reason before all others.
func (d *draft) putFirst(reason string) {
	if i := slices.IndexFunc(d.d.Blocks, func(b ag.Block) bool { return b.Reason == reason }); i > 0 {
		block := d.d.Blocks[i]
		d.d.Blocks = slices.Insert(slices.Delete(d.d.Blocks, i, i+1), 0, block)
	}
}

// blocked tells whether there is a block for this reason.
func (d *draft) blocked(reason string) bool {
	return slices.ContainsFunc(d.d.Blocks, func(b ag.Block) bool { return b.Reason == reason })
}

func (d *draft) find(replica string, s ag.Symptom, format string, args ...any) {
	d.addFinding(ag.Finding{Replica: replica, Symptom: s, Message: fmt.Sprintf(format, args...)})
}

func (d *draft) findNoSuccessor(primary, why string) {
	d.addFinding(ag.Finding{
		Replica:     primary,
		Symptom:     ag.SymptomNone,
		Message:     "it is the primary, and " + why,
		NoSuccessor: true,
	})
}

func (d *draft) addFinding(f ag.Finding) {
	if !slices.Contains(d.d.Findings, f) {
		d.d.Findings = append(d.d.Findings, f)
	}
}

func (d *draft) event(kind, reason, format string, args ...any) {
	d.d.Events = append(d.d.Events, ag.Event{Type: kind, Reason: reason, Message: fmt.Sprintf(format, args...)})
}

// wait asks to be called again after that long at the latest; the shortest wish wins.
func (d *draft) wait(in time.Duration, format string, args ...any) {
	if in < time.Second {
		in = time.Second
	}

	until := d.v.now.Add(in)
	if d.d.Wait == nil || until.Before(d.d.Wait.Until) {
		d.d.Wait = &ag.Wait{Until: until, For: fmt.Sprintf(format, args...)}
	}
}

// due asks to be called again as soon as that time has passed since this pass began:
// no client can write meanwhile, and a pass that begins a moment earlier is one for nothing.
func (d *draft) due(in time.Duration, format string, args ...any) {
	d.wait(in, format, args...)

	if w := d.d.Wait; w.For == fmt.Sprintf(format, args...) {
		w.Left = in
	}
}

// soon asks to be called again at the next beat.
func (d *draft) soon(format string, args ...any) { d.wait(time.Second, format, args...) }

func (d *draft) decision() ag.Decision { return d.d }
