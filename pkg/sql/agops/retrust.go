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
	// nextIdentities maps a replica to its next identity, which a rotation has already made all others trust.
	nextIdentities map[string]string
}

// renewTrust exchanges the endpoint certificates again if two responding servers are not known to trust each other.
// Without that trust, they cannot replicate.
//
// For example, a server was down while another one got a new volume and a new certificate. Every restart of a server
// also causes one exchange, because its volume may be an older copy.
func (e *Engine) renewTrust(ctx context.Context, report *Report) {
	// A switchover or failover goes first, unless it is blocked.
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

	state.nextIdentities = nil // A server may have appeared since a rotation made all trust a next certificate.
	if err != nil {
		state.retryAt = e.clock.Since(e.started) + firstRetryDelay
		return
	}

	for names, identities := range pairs {
		state.pairs[names] = identities
	}
}

// checkExchangeDue reports whether a group's servers must exchange endpoint certificates now: some pair has not done so
// yet, and no back-off is running. It also returns the group's trust state, which it creates on first use.
func (e *Engine) checkExchangeDue(uid string, pairs map[[2]string][2]string) (state *trustState, due bool) {
	e.mu.Lock()
	defer e.mu.Unlock()

	state = e.trust[uid]
	if state == nil {
		state = &trustState{pairs: map[[2]string][2]string{}}
		e.trust[uid] = state
	}

	state.acceptNextIdentities(pairs)

	return state, e.clock.Since(e.started) >= state.retryAt && !state.hasExchangedAll(pairs)
}

// noteTrusted records that a rotation has made all servers trust a replica's next endpoint certificate. When the
// replica switches to that certificate, no further exchange is then needed. Nothing is recorded if a server did not
// respond, or if an exchange is due anyway.
func (e *Engine) noteTrusted(report *Report, replica, certificate string) {
	e.mu.Lock()
	defer e.mu.Unlock()

	state := e.trust[report.Policy.UID]
	if state == nil || !state.hasExchangedAll(trustPairs(report.Snapshot)) {
		return
	}

	if slices.ContainsFunc(report.Snapshot.Replicas, func(r ag.Replica) bool { return !rotation.Responds(&r) }) {
		return
	}

	state.nextIdentities = map[string]string{replica: certificate + "/" + report.Snapshot.Find(replica).Manager.Nonce}
}

// acceptNextIdentities avoids a needless exchange of certificates after a rotation. A rotation makes all servers trust
// a replica's next certificate in advance. Once the replica uses that certificate, its pairs are marked as exchanged.
//
// currentPairs maps two replica names to their identities (certificate name and run).
func (t *trustState) acceptNextIdentities(currentPairs map[[2]string][2]string) {
	for names, identities := range currentPairs {
		exchanged := t.pairs[names]
		for i, name := range names {
			if identities[i] == t.nextIdentities[name] {
				exchanged[i] = identities[i]
				t.pairs[names] = exchanged
			}
		}
	}
}

// hasExchangedAll reports whether every pair of servers has exchanged endpoint certificates since either one last
// restarted or changed its certificate. currentPairs maps two replica names to their identities (certificate name and
// run).
func (t *trustState) hasExchangedAll(currentPairs map[[2]string][2]string) bool {
	for names, identities := range currentPairs {
		if t.pairs[names] != identities {
			return false
		}
	}

	return true
}

// trustPairs returns the pairs of servers that must trust each other's endpoint certificates: all that respond and have
// an endpoint. It maps two replica names to their identities. An identity is the certificate's name and the nonce of
// the run, so it changes with either.
//
// It returns nil if the operator did not create one of the certificates, because it leaves such a group alone.
func trustPairs(snapshot ag.Snapshot) map[[2]string][2]string {
	var names, identities []string
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]

		// Without a nonce, the instance manager has not responded. Its server is then gone, or has not restarted.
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
