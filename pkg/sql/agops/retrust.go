package agops

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/rotation"
)

// trustStep is the name under which an exchange of certificates is reported.
const trustStep = "exchange endpoint certificates"

// trustState is what this process knows about one group's exchange of endpoint certificates. It describes each server
// by its identity: the name of its endpoint certificate and the nonce of its run.
type trustState struct {
	// pairs maps two replica names to the identities that the replicas had at their last exchange.
	pairs map[[2]string][2]string
	// retryAt is the earliest time for an exchange after a failed one, counted from the start of the engine.
	retryAt time.Duration
	// successors maps a replica to its next identity, which a rotation has already made all others trust.
	successors map[string]string
}

// renewTrust exchanges the endpoint certificates again if two servers respond that are not known to trust each other.
// A server that was down while another one got a new volume, and so a new certificate, has missed that exchange, and
// neither could ever follow the other. Every new run of a server causes one exchange, because its volume may be an
// older copy.
func (e *Engine) renewTrust(ctx context.Context, report *Report) {
	operationProgresses := report.Authority.Operation != nil && len(report.Decision.Blocks) == 0
	if !report.Memory.Initialized || report.Policy.Paused || operationProgresses {
		return
	}

	pairs := trustPairs(report.Snapshot)

	state, due := e.checkExchangeDue(report.Policy.UID, pairs)
	if !due {
		return
	}

	// The observer's open sessions are reused. A new process does this for every group, and a login costs SQL Server
	// 2025 about 0.3 s of processor time.
	setup := *e.setup
	setup.Servers = cmp.Or(setup.OpenSessions, setup.Servers)

	started := e.clock.Now()
	err := setup.exchangeTrust(ctx, report)
	e.reportProgress(Done{Key: report.Key, What: trustStep, Err: mssql.AsError(err), Took: e.clock.Since(started)})

	e.mu.Lock()
	defer e.mu.Unlock()

	state.successors = nil // A server may be new since the successors were trusted.
	if err != nil {
		state.retryAt = e.clock.Since(e.started) + firstDelay
		return
	}

	for names, identities := range pairs {
		state.pairs[names] = identities
	}
}

// checkExchangeDue returns a group's trust state, and whether one of the pairs needs an exchange now.
func (e *Engine) checkExchangeDue(uid string, pairs map[[2]string][2]string) (state *trustState, due bool) {
	e.mu.Lock()
	defer e.mu.Unlock()

	state = e.trust[uid]
	if state == nil {
		state = &trustState{pairs: map[[2]string][2]string{}}
		e.trust[uid] = state
	}

	state.adoptSuccessors(pairs)

	return state, e.clock.Since(e.started) >= state.retryAt && !state.coversPairs(pairs)
}

// noteTrusted records that a rotation has made all servers trust a replica's next certificate. That saves the exchange
// that a pass would otherwise run when the endpoint switches to it. Nothing is recorded if a server did not respond,
// or if an exchange is due anyway.
func (e *Engine) noteTrusted(report *Report, replica, certificate string) {
	e.mu.Lock()
	defer e.mu.Unlock()

	state := e.trust[report.Policy.UID]
	if state == nil || !state.coversPairs(trustPairs(report.Snapshot)) {
		return
	}

	if slices.ContainsFunc(report.Snapshot.Replicas, func(r ag.Replica) bool { return !rotation.Responds(&r) }) {
		return
	}

	state.successors = map[string]string{replica: certificate + "/" + report.Snapshot.Find(replica).Manager.Nonce}
}

// adoptSuccessors counts a successor as exchanged once the current pairs show that its endpoint uses it.
func (t *trustState) adoptSuccessors(current map[[2]string][2]string) {
	for names, identities := range current {
		exchanged := t.pairs[names]
		for i, name := range names {
			if identities[i] == t.successors[name] {
				exchanged[i] = identities[i]
				t.pairs[names] = exchanged
			}
		}
	}
}

// coversPairs reports whether every current pair has exchanged certificates under its current identities.
func (t *trustState) coversPairs(current map[[2]string][2]string) bool {
	for names, identities := range current {
		if t.pairs[names] != identities {
			return false
		}
	}

	return true
}

// trustPairs returns every pair of servers that respond and have an endpoint, in the form of [trustState.pairs]. It
// returns nil if an endpoint has a certificate that the operator did not create, because such a group is left alone.
func trustPairs(snapshot ag.Snapshot) map[[2]string][2]string {
	var names, identities []string
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]

		// A replica whose instance manager does not respond has just been lost, or is still in the same run.
		responds := replica.Local.Reach == ag.ReachOK && replica.Manager.Nonce != ""
		hasEndpoint := replica.Local.Endpoint != ag.EndpointMissing && replica.Local.Endpoint != ""

		if !responds || !hasEndpoint {
			continue
		}

		if !strings.HasPrefix(strings.ToLower(replica.Local.EndpointCertificate), certificatePrefix) {
			return nil
		}

		names = append(names, replica.Name)
		identities = append(identities, replica.Local.EndpointCertificate+"/"+replica.Manager.Nonce)
	}

	pairs := map[[2]string][2]string{}
	for i := range names {
		for j := i + 1; j < len(names); j++ {
			pairs[[2]string{names[i], names[j]}] = [2]string{identities[i], identities[j]}
		}
	}

	return pairs
}
