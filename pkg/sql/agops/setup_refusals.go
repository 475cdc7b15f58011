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

// isPartOfJoin reports whether the step is one of those that bring a secondary into the group.
func (s SetupStep) isPartOfJoin() bool {
	return s.kind == stepEndpoints || s.kind == stepAddReplica || s.kind == stepJoin
}

// countRefusal updates the entry that counts how often a step of a join was refused. A success removes the entry.
// countRefusal changes the list that it is given.
func countRefusal(attempts []ag.SetupStep, step SetupStep, failure *ag.Error, now time.Time) []ag.SetupStep {
	entryName := refusedPrefix + step.String()
	isEntry := func(attempt ag.SetupStep) bool { return attempt.Step == entryName }

	if failure == nil {
		return slices.DeleteFunc(attempts, isEntry)
	}

	message := failure.Error()
	awaitsConnection := failure.NotReadyYet()

	if _, cause, found := strings.Cut(message, advice.NotLinked); found {
		message = cause
		awaitsConnection = true
	}

	if !awaitsConnection && isNotServerRefusal(failure) {
		return attempts
	}

	i := slices.IndexFunc(attempts, isEntry)
	if i < 0 {
		return append(attempts, ag.SetupStep{Step: entryName, Attempts: 1, LastAttemptAt: now, LastError: message})
	}

	entry := &attempts[i]
	if !awaitsConnection || now.Sub(entry.LastAttemptAt) >= refusalPeriod {
		entry.Attempts++
		entry.LastAttemptAt = now
		entry.LastError = message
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
