package agops

import (
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The number of attempts at a step decides when it is retried. Attempts that fail for lack of a connection are not
// counted, so that a replica joins as soon as the network allows. People must still see them, so they are counted in
// a separate entry of the memory, which has refusedPrefix and delays nothing.
const (
	refusedPrefix = "refused: "
	// refusalPeriod is how long the wait for a connection counts as one attempt. A join usually waits for some seconds.
	refusalPeriod = 30 * time.Second
)

// isPartOfJoin tells whether the step is on the way of a secondary into a group that exists.
func (s SetupStep) isPartOfJoin() bool {
	return s.kind == stepEndpoints || s.kind == stepAddReplica || s.kind == stepJoin
}

// countRefusal enters the end of such a step. It changes the list that it is given.
func countRefusal(attempts []ag.SetupStep, step SetupStep, e *ag.Error, now time.Time) []ag.SetupStep {
	name := refusedPrefix + step.String()

	named := func(t ag.SetupStep) bool { return t.Step == name }
	if e == nil {
		return slices.DeleteFunc(attempts, named)
	}

	text := e.Error()
	waits := e.NotReadyYet()
	if _, cause, found := strings.Cut(text, advice.NotLinked); found {
		text = cause
		waits = true
	}

	if !waits && (e.Kind == ag.ErrUnreachable || e.Kind == ag.ErrConflict || e.Kind == ag.ErrPerson) {
		return attempts // no server has refused anything
	}

	i := slices.IndexFunc(attempts, named)
	if i < 0 {
		return append(attempts, ag.SetupStep{Step: name, Attempts: 1, LastAttemptAt: now, LastError: text})
	}

	if t := &attempts[i]; !waits || now.Sub(t.LastAttemptAt) >= refusalPeriod {
		t.Attempts = t.Attempts + 1
		t.LastAttemptAt = now
		t.LastError = text
	}

	return attempts
}

// JoinRefusals lists the steps by which secondaries have failed to join, each with its attempts and the
// server's last error.
func JoinRefusals(memory ag.Memory) []ag.SetupStep {
	var refused []ag.SetupStep
	for _, attempt := range memory.Setup {
		if step, ok := strings.CutPrefix(attempt.Step, refusedPrefix); ok {
			attempt.Step = step
			refused = append(refused, attempt)
		}
	}

	return refused
}
