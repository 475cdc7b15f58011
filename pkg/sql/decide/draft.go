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
	view   *view
	result ag.Decision
	// swapped is set once a Swap was asked for: at most one a pass, and upkeep leaves the record alone.
	swapped bool
	// disrupted is set once a disruptive action was asked for: at most one a pass.
	disrupted bool
	// stopped: not even upkeep may run.
	stopped bool
	// labeled are the replicas whose label was decided.
	labeled []string
}

func newDraft(v *view) *draft {
	memory := cloneMemory(v.input.Memory)
	memory.Timings = v.managerTimings
	watch := v.watch
	watch.Isolated = 0 // kept only by a pass that finds it still so

	return &draft{view: v, result: ag.Decision{Memory: memory, Watch: watch}}
}

// addAction adds an action. A second disruptive one, or a second swap, is refused and told.
func (d *draft) addAction(a ag.Action) bool {
	if s, swap := a.(ag.Swap); swap {
		if d.swapped {
			return false
		}

		d.swapped = true
		d.view.carryNotes(&s.Next)
		d.view.noteLeftOut(&s.Next)
		d.view.noteSuccession(&s.Next)
		a = s
	}

	if s, seal := a.(ag.Seal); seal && len(s.Replicas) < s.Need {
		d.addBlock(ag.ReasonManagersNotSealed, "R22", "",
			"%d instance managers must agree to a failover, and only that of %s responds",
			s.Need, strings.Join(s.Replicas, " and "))
	}

	if a.Disruptive() {
		if d.disrupted {
			return false
		}

		d.disrupted = true
	}

	d.result.Actions = append(d.result.Actions, a)

	return true
}

// setLabel sets or takes a role label, once a pass for each replica.
func (d *draft) setLabel(replica string, role ag.Role) {
	if contains(d.labeled, replica) {
		return
	}

	d.labeled = append(d.labeled, replica)
	d.addAction(ag.SetRoleLabel{Replica: replica, Role: role})
}

func (d *draft) addBlock(reason string, rule ag.Rule, replica, format string, args ...any) {
	b := ag.Block{Reason: reason, Rule: rule, Replica: replica, Message: fmt.Sprintf(format, args...)}
	for _, x := range d.result.Blocks {
		if x == b {
			return
		}
	}

	d.result.Blocks = append(d.result.Blocks, b)
}

// moveBlockToFront moves the block with this reason before all others.
func (d *draft) moveBlockToFront(reason string) {
	if i := slices.IndexFunc(d.result.Blocks, func(b ag.Block) bool { return b.Reason == reason }); i > 0 {
		block := d.result.Blocks[i]
		d.result.Blocks = slices.Insert(slices.Delete(d.result.Blocks, i, i+1), 0, block)
	}
}

// hasBlock tells whether there is a block for this reason.
func (d *draft) hasBlock(reason string) bool {
	return slices.ContainsFunc(d.result.Blocks, func(b ag.Block) bool { return b.Reason == reason })
}

func (d *draft) reportFinding(replica string, s ag.Symptom, format string, args ...any) {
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
	if !slices.Contains(d.result.Findings, f) {
		d.result.Findings = append(d.result.Findings, f)
	}
}

func (d *draft) addEvent(kind, reason, format string, args ...any) {
	d.result.Events = append(d.result.Events, ag.Event{
		Type:    kind,
		Reason:  reason,
		Message: fmt.Sprintf(format, args...),
	})
}

// checkAgainIn asks to be called again after that long at the latest; the shortest wish wins.
func (d *draft) checkAgainIn(in time.Duration, format string, args ...any) {
	if in < time.Second {
		in = time.Second
	}

	until := d.view.now.Add(in)
	if d.result.Wait == nil || until.Before(d.result.Wait.Until) {
		d.result.Wait = &ag.Wait{Until: until, For: fmt.Sprintf(format, args...)}
	}
}

// checkAgainExactlyIn asks to be called again as soon as that time has passed since this pass began:
// no client can write meanwhile, and a pass that begins a moment earlier is one for nothing.
func (d *draft) checkAgainExactlyIn(in time.Duration, format string, args ...any) {
	d.checkAgainIn(in, format, args...)

	if w := d.result.Wait; w.For == fmt.Sprintf(format, args...) {
		w.Left = in
	}
}

// checkAgainSoon asks to be called again at the next beat.
func (d *draft) checkAgainSoon(format string, args ...any) {
	d.checkAgainIn(time.Second, format, args...)
}

func (d *draft) finishedDecision() ag.Decision { return d.result }
