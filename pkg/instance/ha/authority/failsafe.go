//go:build linux

package authority

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// askPeersToConfirm asks the other instance managers to confirm this primary while the API server is unreachable
// (docs/internals/failover.md). It reports whether enough of them did.
func (g *Guard) askPeersToConfirm(ctx context.Context) bool {
	v := g.View.Snapshot()
	s := g.State()

	if !v.Serving() || !v.LocalKnown {
		return false
	}

	operation := s.Record != nil && s.Record.Operation != nil
	if v.Local.Role != ag.RolePrimary && !operation {
		return false // R3
	}

	q, ok := s.Ask(v.Local.GroupID)
	if !ok {
		return false
	}

	ask, need := g.failsafePeers(v, s)
	now := g.Clock.Now()
	sent := now.Mono
	q.Lag = g.buildLagReport(now)
	answers := g.collectFailsafeAnswers(ctx, q, ask)
	proven := false
	g.updateState(func(s lease.State) lease.State {
		s, proven = s.FailsafeProven(q, sent, ask, need, answers)
		return s
	})

	result := "ok"
	problem := error(nil)
	if !proven {
		result = "error"
		problem = fmt.Errorf("%d of %d required instance managers confirmed this primary%s",
			lease.Counted(ask, answers), need, describeRefusals(answers))
	}

	g.counters.failsafeRounds.WithLabelValues(result).Inc()
	g.LogOnce("failsafe", problem)

	return proven
}

// failsafePeers returns whom this primary asks, and how many of them must confirm it.
func (g *Guard) failsafePeers(v local.Facts, s lease.State) (ask []string, need int) {
	k := v.Local.K
	if s.Record != nil {
		k = min(k, s.Record.Rule.K)
	}

	return lease.Peers(g.Identity.Pod, v.Local.Configured, k)
}

func describeRefusals(answers []lease.Answer) string {
	text := ""
	for _, a := range answers {
		if !a.OK {
			text += fmt.Sprintf("; %s: %s", a.Replica, a.Why)
		}
	}

	return text
}

func (g *Guard) collectFailsafeAnswers(ctx context.Context, q lease.Question, ask []string) []lease.Answer {
	ctx, cancel := context.WithTimeout(ctx, g.Timing().Call)
	defer cancel()

	answers := make([]lease.Answer, len(ask))
	var wg sync.WaitGroup
	for i, name := range ask {
		wg.Go(func() {
			peer := g.Peer(name)

			a, err := g.Peers.Failsafe(ctx, peer, managerapi.FailsafeRequest{
				AGUID:   q.AGUID,
				GroupID: q.GroupID,
				Epoch:   q.Epoch,
				Holder:  q.Holder,
				Lag:     q.Lag,
			})
			answers[i] = lease.Answer{Replica: name, OK: err == nil && a.Granted, Why: a.Reason}
			if err != nil {
				answers[i].Why = err.Error()
			} else if l := a.Later; l != nil {
				answers[i].Later = &lease.Tell{AGUID: l.AGUID, Epoch: l.Epoch, Holder: l.Holder}
			}
		})
	}

	wg.Wait()

	return answers
}

// tellTimeout limits each call that broadcastEpoch makes.
const tellTimeout = 5 * time.Second

// broadcastEpoch sends the highest epoch, rule number and swap count to the other instance managers in the background (R4).
// That makes them refuse older holders sooner; they read what they miss in the Lease.
func (g *Guard) broadcastEpoch(s lease.State) {
	t := s.Tell()
	for _, r := range g.Replicas() {
		if r.Name == g.Identity.Pod {
			continue
		}

		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), tellTimeout)
			defer cancel()

			err := g.Peers.Tell(ctx, g.Peer(r.Name), managerapi.Seen{
				AGUID:  t.AGUID,
				Epoch:  t.Epoch,
				Rule:   t.Rule,
				Swaps:  t.Swaps,
				Holder: t.Holder,
			})
			if err != nil {
				g.Log.Debug("Cannot inform another instance manager", "replica", r.Name, "err", err.Error())
			}
		}()
	}
}

// Seal promises not to support an older primary (R22). The promise is on the disk before Seal returns;
// with an error, none was given.
func (g *Guard) Seal(r managerapi.SealRequest) (lease.SealAnswer, error) {
	var answer lease.SealAnswer

	_, err := g.store.updateDurably(func(s lease.State) lease.State {
		s, answer = s.TakeSeal(lease.Seal{AGUID: r.AGUID, Epoch: r.Epoch, Version: r.Version}, g.Clock.Now().Mono)
		return s
	})
	if err != nil {
		return lease.SealAnswer{}, err
	}

	g.Log.Info("Request to stop supporting the old primary", "epoch", r.Epoch, "sealed", answer.OK, "why", answer.Why)

	return answer, nil
}

// AnswerFailsafe answers a primary that asks for confirmation because it cannot reach the API server.
func (g *Guard) AnswerFailsafe(r managerapi.FailsafeRequest) (managerapi.FailsafeAnswer, error) {
	v := g.View.Snapshot()
	var own lease.Follows
	if v.LocalKnown {
		own = lease.Follows{Role: v.Local.Role, GroupID: v.Local.GroupID}
		if v.Local.Role == ag.RoleSecondary { // a RESOLVING replica may name a former primary
			own.Primary = v.Local.Primary
		}
	}

	q := lease.Question{AGUID: r.AGUID, GroupID: r.GroupID, Epoch: r.Epoch, Holder: r.Holder, Lag: r.Lag}
	var answer lease.Answer

	_, err := g.store.updateDurably(func(s lease.State) lease.State {
		s, answer = s.AnswerFailsafe(q, own, g.Clock.Now().Mono)
		return s
	})
	if err != nil {
		return managerapi.FailsafeAnswer{}, err
	}

	result := "granted"
	if !answer.OK {
		result = "refused"
	}

	g.counters.failsafeAnswers.WithLabelValues(result).Inc()

	out := managerapi.FailsafeAnswer{Granted: answer.OK, Reason: answer.Why, Nonce: g.Run.Nonce}
	if l := answer.Later; l != nil {
		out.Later = &managerapi.Seen{AGUID: l.AGUID, Epoch: l.Epoch, Holder: l.Holder}
	}

	return out, nil
}

// Hear records the epoch that another instance manager has seen (R4), and returns when it is on the disk.
func (g *Guard) Hear(r managerapi.Seen) error {
	g.updateState(func(s lease.State) lease.State {
		return s.Hear(lease.Tell{AGUID: r.AGUID, Epoch: r.Epoch, Rule: r.Rule, Swaps: r.Swaps, Holder: r.Holder})
	})

	return g.store.flush()
}
