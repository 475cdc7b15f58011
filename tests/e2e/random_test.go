package e2e

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/seedlist"
)

// seedsAtOnce is how many sequences share the cluster. Each spends most of its time waiting.
const seedsAtOnce = 3

// TestRandom_Seeds plays the sequence of each seed. It begins no further one after KUBECTL_MSSQL_FOR.
func TestRandom_Seeds(t *testing.T) {
	e := suite(t, "random", needsServerFaults)

	seeds, err := seedlist.Parse(os.Getenv("KUBECTL_MSSQL_SEEDS"))
	if err != nil {
		t.Fatal(err)
	}

	limit, err := time.ParseDuration(cmp.Or(os.Getenv("KUBECTL_MSSQL_FOR"), "24h"))
	if err != nil {
		t.Fatalf("FOR must be a duration such as 75m: %v", err)
	}

	began := time.Now()
	slots := make(chan struct{}, seedsAtOnce)

	var playing sync.WaitGroup
	defer playing.Wait()

	for i, seed := range seeds {
		slots <- struct{}{}

		if time.Since(began) > limit {
			t.Logf("%s have passed, so %d seeds are left out", limit, len(seeds)-i)
			return
		}

		playing.Go(func() {
			t.Run(fmt.Sprint(seed), func(t *testing.T) { e.play(t, fmt.Sprint("s", seed), drawSequence(seed)) })
			<-slots
		})
	}
}

// TestRandom_Known plays sequences that invite an outage or a dead end. Unlike a seed, they stay the same when a step
// is added to the lists.
func TestRandom_Known(t *testing.T) {
	e := suite(t, "random", needsServerFaults)

	for name, known := range map[string]sequence{
		"StalledScaleDown": {
			groupFlags: "--replicas 3 --durability Required",
			steps:      []step{resizeBeyondNodes, removeReplica},
		},
		"HangingScaleDown": {
			groupFlags: "--replicas 3 --durability Required",
			steps:      []step{selectNoScheduler, removeReplica},
		},
		"StalledLostPod": {
			groupFlags: "--replicas 3",
			steps:      []step{resizeBeyondNodes, enableAgent, restartOperator, deletePrimaryPod},
		},
		"WitnessWithData":  {groupFlags: "--replicas 2 --witness", steps: []step{makeLastSynchronous, deletePrimaryPod}},
		"PrimaryAsWitness": {groupFlags: "--replicas 3", steps: []step{forceToLast, makeLastWitness}},
		"WrongWhileAsleep": {
			groupFlags: "--replicas 3",
			steps:      []step{hibernateServer, selectNoNode, {kind: otherVerb, line: hibernateServer.release}},
		},
		"WrongNameServer": {groupFlags: "--replicas 3", steps: []step{selectNoNameServer, deletePrimaryPod}},
		"AsyncPrimary":    {groupFlags: "--replicas 3 --async 1", steps: []step{forceToLast}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e.play(t, strings.ToLower(name), known)
		})
	}
}

// play creates the server of a sequence, takes its steps under a writer, and brings the server back to health.
func (e *env) play(t *testing.T, name string, drawn sequence) {
	t.Helper()
	p := e.newPlayer(t, name, drawn.groupFlags)
	defer p.summarize()

	for remaining := drawn.steps; len(remaining) > 0; {
		count := 1
		for count < len(remaining) && remaining[count].overlaps {
			count++
		}

		p.playTogether(remaining[:count])
		remaining = remaining[count:]
	}

	for _, taken := range drawn.steps {
		if taken.isWrong() {
			p.command(p.fill(taken.undo, 0)).must(t, 0)
		}
	}

	p.followAdvice()
	p.checkRows()
	p.checkAgreesWithSpec()
}
