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

// Attempts at one step. After the last one the first making of the group stops, for
// the request "rebootstrap" to arm it again; later steps are tried again at leisure.
const (
	maxAttempts = 3
	firstDelay  = 5 * time.Second
	retryAfter  = 10 * time.Minute
	// taskDelay is the pause between two questions for a task that lets a database join,
	// personDelay that between two looks whether a person has done what only he can.
	taskDelay   = 2 * time.Second
	personDelay = time.Minute
	// endedFor is how long an instance manager remembers how a task has ended.
	endedFor = 10 * time.Minute
)

// msgLeaseExpired is the answer to every change of a group while the primary's write lease has lapsed.
const msgLeaseExpired = 19407

// wanted forgets the attempts at steps that are not wanted any more.
func wanted(tried []ag.SetupStep, steps []SetupStep, now time.Time) []ag.SetupStep {
	var kept []ag.SetupStep
	for _, t := range tried {
		if strings.HasPrefix(t.Step, listedPrefix) {
			continue // the plan adds those that it needs
		}

		if now.Sub(t.LastAttemptAt) < remembered(t) ||
			slices.ContainsFunc(steps, func(s SetupStep) bool {
				return s.String() == strings.TrimPrefix(t.Step, refusedPrefix)
			}) {
			kept = append(kept, t)
		}
	}

	return kept
}

// remembered is how long an entry stays that no step needs now.
func remembered(t ag.SetupStep) time.Duration {
	switch {
	case strings.HasPrefix(t.Step, keptPrefix):
		return keptFor
	case strings.HasPrefix(t.Step, string(stepSeed)+" "):
		return 2 * retryAfter // a seeding that was begun may fail once more
	case strings.HasPrefix(t.Step, string(stepRedial)+" "):
		return redialEvery
	case t.UnderWay():
		return endedFor // its replica may be busy, and is asked for the end later
	}

	return 0
}

// mayTry applies back-off and cap.
func mayTry(tried []ag.SetupStep, step SetupStep, now time.Time, initialized bool) (bool, ag.Block) {
	for _, t := range tried {
		if t.Step != step.String() {
			continue
		}

		delay := pauseAfter(t.Attempts)
		if t.Attempts >= maxAttempts && !initialized {
			return false, ag.Block{
				Reason:  reasonBootstrapUsedUp,
				Replica: step.replica,
				Message: fmt.Sprintf("%s failed %d times, last with: %s", step, t.Attempts, lastTold(step, t)),
			}
		}

		reason, message := ag.PersonNeeded(t.LastError)
		switch {
		case reason != "":
			delay = personDelay
		case t.UnderWay():
			delay = taskDelay
		}

		elapsed := max(now.Sub(t.LastAttemptAt), 0)
		switch {
		case elapsed >= delay:
			return true, ag.Block{}
		case reason != "":
			return false, ag.Block{Reason: reason, Replica: step.replica, Message: message}
		case t.UnderWay():
			return false, ag.Block{Message: step.String() + ": " + t.LastError}
		case t.Attempts >= maxAttempts:
			return false, ag.Block{
				Reason:  reasonAttemptsUsedUp,
				Replica: step.replica,
				Message: fmt.Sprintf("%s failed %d times, last with: %s; tried again in %s",
					step, t.Attempts, lastTold(step, t), humanize.Age((delay - elapsed).Round(time.Minute))),
			}
		case t.Attempts == 0:
			return false, ag.Block{
				Message: fmt.Sprintf("%s: %s; tried again in %s",
					step, lastTold(step, t), humanize.Duration(delay-elapsed)),
			}
		default:
			return false, ag.Block{
				Message: fmt.Sprintf("%s: attempt %d failed (%s), the next one in %s",
					step, t.Attempts, lastTold(step, t), humanize.Duration(delay-elapsed)),
			}
		}
	}

	return true, ag.Block{}
}

// lastTried is when a step was last tried; the zero time for one that was not.
func lastTried(tried []ag.SetupStep, step SetupStep) time.Time {
	for _, t := range tried {
		if t.Step == step.String() {
			return t.LastAttemptAt
		}
	}

	return time.Time{}
}

// lastTold is how the newest attempt ended, for people.
func lastTold(step SetupStep, t ag.SetupStep) string {
	if step.kind == stepSeed && t.LastError == "" {
		return "SQL Server has begun again, and the copy did not arrive"
	}

	if step.kind == stepRedial && t.LastError == "" {
		return "a replica that has to join still has no connection: check the network between the replicas"
	}

	return cmp.Or(t.LastError, "no answer was recorded")
}

// count adds one attempt, before it is made.
func count(tried []ag.SetupStep, step SetupStep, now time.Time) []ag.SetupStep {
	out := append([]ag.SetupStep(nil), tried...)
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
func (s *Setup) Record(m ag.Memory, step SetupStep, result SetupResult, err error, now time.Time) ag.Memory {
	m.Setup = append([]ag.SetupStep(nil), m.Setup...)
	for i := range m.Setup {
		if m.Setup[i].Step != step.String() {
			continue
		}

		switch e := asSetupError(err); {
		case e == nil && (step.kind == stepSeed || step.kind == stepRedial):
			m.Setup[i].LastError = "" // begun is not done: the attempt counts if it is needed again
		case e == nil:
			m.Setup = append(m.Setup[:i], m.Setup[i+1:]...)
		case e.Kind == ag.ErrUnreachable ||
			e.Kind == ag.ErrConflict ||
			e.Kind == ag.ErrPerson ||
			e.NotReadyYet() ||
			e.Has(msgLeaseExpired):
			// Nothing was sent, or the server or a person is not ready: no attempt has failed.
			m.Setup[i].Attempts = max(m.Setup[i].Attempts-1, 0)
			m.Setup[i].LastError = e.Error()
		default:
			m.Setup[i].LastError = e.Error()
		}

		break
	}

	if m.Initialized && step.joins() {
		m.Setup = countRefusal(m.Setup, step, asSetupError(err), now)
	}

	if err == nil {
		forgetReleased(&m, step)
	}

	if result.Backup != "" {
		keep(&m, step, result.Backup, now)
	}

	if err == nil && result.Initialized {
		m.Initialized = true
		if result.Change != nil {
			c := *result.Change
			c.StartedAt = now
			c.CompletedAt = now
			m.History = append([]ag.RoleChange{c}, m.History...)
		}
	}

	return m
}
