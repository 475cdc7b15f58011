package agops

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxNamedSeedings is the number of databases that a message about failed seedings names.
const maxNamedSeedings = 3

// DescribeStep returns the words for people that stand for the name of a step in the memory. The name itself must not
// change, because the stored attempts are counted by it.
func DescribeStep(name string) string {
	if database, replica, isSeeding := ParseSeedingStep(name); isSeeding {
		return describeSeeding([]string{database}, replica)
	}

	return name
}

// ParseSeedingStep returns the copy that a step in the memory seeds, and whether the step is a seeding.
func ParseSeedingStep(name string) (database, replica string, isSeeding bool) {
	databaseAndReplica, isSeeding := strings.CutPrefix(name, string(stepRestartSeeding)+" ")

	// The name of a database can contain spaces, and that of a replica cannot.
	lastSpace := strings.LastIndex(databaseAndReplica, " ")
	if !isSeeding || lastSpace < 0 {
		return "", "", false
	}

	return databaseAndReplica[:lastSpace], databaseAndReplica[lastSpace+1:], true
}

func describeSeeding(databases []string, replica string) string {
	return "seeding " + humanize.Some(databases, maxNamedSeedings) + " to " + replica
}

// failedSeedings collects the seedings without attempts left, so that each replica gets one block for all of them.
type failedSeedings []SetupStep

// blocks returns a block for each replica. It names the databases, and describes the last attempt of the first.
func (f failedSeedings) blocks(memory ag.Memory, now time.Time, commands advice.Server) (blocks []ag.Block) {
	for _, step := range f {
		if slices.ContainsFunc(blocks, func(block ag.Block) bool { return block.Replica == step.replica }) {
			continue
		}

		last := memory.Setup[indexOfAttempt(memory.Setup, step)]
		work := describeSeeding(f.databasesOf(step.replica), step.replica)

		retry := stepToAwaitRetry()
		if remaining := remainingBackoff(last, now); remaining > time.Minute {
			retry = advice.Do("Remove the cause. It is tried again in "+humanize.Age(remaining.Round(time.Minute))+
				", or at once with", advice.RetrySetup(commands, memory.HandledRequest))
		}

		blocks = append(blocks, ag.NewBlock(reasonAttemptsUsedUp, step.replica, advice.Explanation{
			Title:    "seeding fails",
			Sentence: fmt.Sprintf("%s failed at least %d times", work, maxAttempts),
			Error:    describeLastAttempt(step, last),
			Steps:    []advice.Step{retry, stepToReadErrorLog(commands, step.replica)},
		}))
	}

	return blocks
}

func (f failedSeedings) databasesOf(replica string) (databases []string) {
	for _, step := range f {
		if step.replica == replica {
			databases = append(databases, step.database)
		}
	}

	return databases
}
