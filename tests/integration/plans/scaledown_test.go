package plans

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// removal is how a scale-down really goes.
type removal struct {
	// waits is true if it begins only after replicas have recovered.
	waits        bool
	takesPrimary bool
	// requestedTarget is the replica to which a person must switch over, or "".
	requestedTarget string
}

// scaleDownTrials removes the last replica, and then all from the primary on.
func scaleDownTrials(w world) []trial {
	last := len(w.Servers) - 1
	trials := []trial{scaleDownTrial(w, last)}

	if w.Primary > 0 && w.Primary < last {
		trials = append(trials, scaleDownTrial(w, w.Primary))
	}

	return trials
}

// scaleDownTrial keeps this many replicas.
func scaleDownTrial(w world, kept int) trial {
	isBehind := func(s server) bool { return s.isSynchronous() && !s.hasCaughtUp() }
	course := &removal{
		waits:        slices.ContainsFunc(w.Servers[:kept], isBehind) || !w.hasMajority(),
		takesPrimary: w.Primary >= kept,
	}

	if course.waits {
		for i, s := range w.Servers {
			if isBehind(s) || (i >= kept && !s.runs()) {
				w = w.with(i, well).settled()
			}
		}
	}

	if course.takesPrimary {
		w = w.leavePrimary(kept, course)
	}

	w.Servers = w.Servers[:kept]

	return trial{command: fmt.Sprintf("scale g --replicas %d", kept), after: w.settled(), removal: course}
}

// leavePrimary returns the world after the switchover to a replica that is kept. It notes in course what that needs.
func (w world) leavePrimary(kept int, course *removal) world {
	in := w.input()
	for i := kept; i < len(w.Servers); i++ {
		in.Policy.Replicas[i].IsBeingRemoved = true
	}

	if operation := roleChangeIn(in, ""); operation != nil {
		return w.after(operation)
	}

	for i := range kept {
		if operation := w.roleChangeOn(ag.Request{Target: nameOf(i)}); operation != nil {
			course.requestedTarget = operation.Target
			return w.after(operation)
		}
	}

	course.waits = true
	w.Primary = noPrimary

	return w
}

// hasMajority reports whether SQL Server can change the group's configuration.
func (w world) hasMajority() bool {
	voters := slices.DeleteFunc(slices.Clone(w.Servers),
		func(s server) bool { return s.Mode == v1alpha1.AsynchronousCommit })
	running := slices.DeleteFunc(slices.Clone(voters), func(s server) bool { return !s.runs() })

	return w.TypeNone || len(voters) <= 2 || len(running) > len(voters)/2
}

// checkRemoval compares what a plan says about the course of a removal with the real one, which may be nil.
func checkRemoval(course *removal, plan string) (problems []string) {
	if course == nil {
		return nil
	}

	if course.waits != strings.Contains(plan, "waits: ") {
		problems = append(problems, fmt.Sprintf("the removal waits: %t", course.waits))
	}

	asksForRequest := strings.Contains(plan, "which you must request")
	namesTarget := strings.Contains(plan, "--to "+course.requestedTarget)

	if asksForRequest != (course.requestedTarget != "") || (asksForRequest && !namesTarget) {
		problems = append(problems, fmt.Sprintf("a person must switch over to %q", course.requestedTarget))
	}

	return problems
}
