package agops

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// These constants limit the attempts at one step. After maxAttempts, the creation of the group stops until the request
// "rebootstrap" resets the count. Steps in an existing group are retried every retryAfter.
const (
	maxAttempts = 3
	firstDelay  = 5 * time.Second
	retryAfter  = 10 * time.Minute
	// taskDelay is the pause between two polls of a task that adds a database.
	// manualActionDelay is the pause between two checks of a problem that only a person can solve.
	taskDelay         = 2 * time.Second
	manualActionDelay = time.Minute
	// taskResultRetention is how long an instance manager remembers how a task has ended.
	taskResultRetention = 10 * time.Minute
)

// msgLeaseExpired is the answer to every change of a group while the primary's write lease has lapsed.
const msgLeaseExpired = 19407

// pruneAttempts forgets the attempts at steps that are not wanted any more.
func pruneAttempts(attempts []ag.SetupStep, steps []SetupStep, now time.Time) []ag.SetupStep {
	var kept []ag.SetupStep
	for _, attempt := range attempts {
		if strings.HasPrefix(attempt.Step, listedPrefix) {
			continue // the plan adds those that it needs
		}

		if now.Sub(attempt.LastAttemptAt) < retentionOf(attempt) ||
			slices.ContainsFunc(steps, func(s SetupStep) bool {
				return s.String() == strings.TrimPrefix(attempt.Step, refusedPrefix)
			}) {
			kept = append(kept, attempt)
		}
	}

	return kept
}

// retentionOf is how long an entry stays that no step needs now.
func retentionOf(t ag.SetupStep) time.Duration {
	switch {
	case strings.HasPrefix(t.Step, keptPrefix):
		return keptBackupRetention
	case strings.HasPrefix(t.Step, string(stepSeed)+" "):
		return 2 * retryAfter // a seeding that was begun may fail once more
	case strings.HasPrefix(t.Step, string(stepRedial)+" "):
		return redialInterval
	case t.UnderWay():
		return taskResultRetention // its replica may be busy, and is asked for the end later
	}

	return 0
}

// mayTry applies back-off and cap.
func mayTry(attempts []ag.SetupStep, step SetupStep, now time.Time, initialized bool) (bool, ag.Block) {
	for _, attempt := range attempts {
		if attempt.Step != step.String() {
			continue
		}

		delay := pauseAfter(attempt.Attempts)
		if attempt.Attempts >= maxAttempts && !initialized {
			return false, ag.Block{
				Reason:  reasonBootstrapUsedUp,
				Replica: step.replica,
				Message: fmt.Sprintf("%s failed %d times, last with: %s",
					step, attempt.Attempts, describeLastAttempt(step, attempt)),
			}
		}

		reason, message := ag.PersonNeeded(attempt.LastError)
		switch {
		case reason != "":
			delay = manualActionDelay
		case attempt.UnderWay():
			delay = taskDelay
		}

		elapsed := max(now.Sub(attempt.LastAttemptAt), 0)
		switch {
		case elapsed >= delay:
			return true, ag.Block{}
		case reason != "":
			return false, ag.Block{Reason: reason, Replica: step.replica, Message: message}
		case attempt.UnderWay():
			return false, ag.Block{Message: step.String() + ": " + attempt.LastError}
		case attempt.Attempts >= maxAttempts:
			return false, ag.Block{
				Reason:  reasonAttemptsUsedUp,
				Replica: step.replica,
				Message: fmt.Sprintf("%s failed %d times, last with: %s; tried again in %s",
					step, attempt.Attempts, describeLastAttempt(step, attempt),
					humanize.Age((delay - elapsed).Round(time.Minute))),
			}
		case attempt.Attempts == 0:
			return false, ag.Block{
				Message: fmt.Sprintf("%s: %s; tried again in %s",
					step, describeLastAttempt(step, attempt), humanize.Duration(delay-elapsed)),
			}
		default:
			return false, ag.Block{
				Message: fmt.Sprintf("%s: attempt %d failed (%s), the next one in %s",
					step, attempt.Attempts, describeLastAttempt(step, attempt), humanize.Duration(delay-elapsed)),
			}
		}
	}

	return true, ag.Block{}
}

// lastTried is when a step was last tried; the zero time for one that was not.
func lastTried(attempts []ag.SetupStep, step SetupStep) time.Time {
	for _, attempt := range attempts {
		if attempt.Step == step.String() {
			return attempt.LastAttemptAt
		}
	}

	return time.Time{}
}

// describeLastAttempt is how the newest attempt ended, for people.
func describeLastAttempt(step SetupStep, t ag.SetupStep) string {
	if step.kind == stepSeed && t.LastError == "" {
		return "SQL Server has begun again, and the copy did not arrive"
	}

	if step.kind == stepRedial && t.LastError == "" {
		return "a replica that has to join still has no connection: check the network between the replicas"
	}

	return cmp.Or(t.LastError, "no answer was recorded")
}

// countAttempt adds one attempt, before it is made.
func countAttempt(attempts []ag.SetupStep, step SetupStep, now time.Time) []ag.SetupStep {
	out := append([]ag.SetupStep(nil), attempts...)
	for i := range out {
		if out[i].Step == step.String() {
			out[i].Attempts++
			out[i].LastAttemptAt = now

			return out
		}
	}

	return append(out, ag.SetupStep{Step: step.String(), Attempts: 1, LastAttemptAt: now})
}

// Record enters the end of a step into the memory.
func (s *Setup) Record(memory ag.Memory, step SetupStep, result SetupResult, err error, now time.Time) ag.Memory {
	memory.Setup = append([]ag.SetupStep(nil), memory.Setup...)
	for i := range memory.Setup {
		if memory.Setup[i].Step != step.String() {
			continue
		}

		switch e := asSetupError(err); {
		case e == nil && (step.kind == stepSeed || step.kind == stepRedial):
			memory.Setup[i].LastError = "" // begun is not done: the attempt counts if it is needed again
		case e == nil:
			memory.Setup = append(memory.Setup[:i], memory.Setup[i+1:]...)
		case e.Kind == ag.ErrUnreachable ||
			e.Kind == ag.ErrConflict ||
			e.Kind == ag.ErrPerson ||
			e.NotReadyYet() ||
			e.Has(msgLeaseExpired):
			// Nothing was sent, or the server or a person is not ready: no attempt has failed.
			memory.Setup[i].Attempts = max(memory.Setup[i].Attempts-1, 0)
			memory.Setup[i].LastError = e.Error()
		default:
			memory.Setup[i].LastError = e.Error()
		}

		break
	}

	if memory.Initialized && step.isPartOfJoin() {
		memory.Setup = countRefusal(memory.Setup, step, asSetupError(err), now)
	}

	if err == nil {
		forgetReleased(&memory, step)
	}

	if result.Backup != "" {
		recordKeptBackup(&memory, step, result.Backup, now)
	}

	if err == nil && result.Initialized {
		memory.Initialized = true
		if result.Change != nil {
			c := *result.Change
			c.StartedAt = now
			c.CompletedAt = now
			memory.History = append([]ag.RoleChange{c}, memory.History...)
		}
	}

	return memory
}
