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

// trustStep is the name under which it is told.
const trustStep = "exchange endpoint certificates"

// trustState is what this process knows of one group's exchange of certificates.
type trustState struct {
	// pairs of replica names, with the certificates and runs between which it was made.
	pairs map[[2]string][2]string
	// retryAt try, by the process' own clock, after one that has failed.
	retryAt time.Duration
	// successors has, by replica, a certificate and run that a rotation has made trusted on all others.
	successors map[string]string
}

// renewTrust exchanges the endpoint certificates again when two servers answer that were
// not seen to have each other's: a server that was away while another one came with a new
// volume, and so with a new certificate, could not be told of it, and neither could ever
// follow the other. Each run of a server is asked once: its volume may be an older copy.
func (e *Engine) renewTrust(ctx context.Context, report *Report) {
	op := report.Authority.Operation
	if !report.Memory.Initialized || report.Policy.Paused || (op != nil && len(report.Decision.Blocks) == 0) {
		return
	}

	e.mu.Lock()

	t := e.trust[report.Policy.UID]
	if t == nil {
		t = &trustState{pairs: map[[2]string][2]string{}}
		e.trust[report.Policy.UID] = t
	}

	pairs := trustPairs(report.Snapshot)
	t.adoptSuccessors(pairs)
	due := e.clock.Since(e.started) >= t.retryAt && !t.coversPairs(pairs)
	e.mu.Unlock()

	if !due {
		return
	}

	// A new process does this for every group, and a login costs SQL Server 2025 about 0.3 s of processor time.
	setup := *e.setup
	setup.Servers = cmp.Or(setup.Kept, setup.Servers)
	started := e.clock.Now()
	err := setup.exchangeTrust(ctx, report)
	e.reportProgress(Done{Key: report.Key, What: trustStep, Err: mssql.AsError(err), Took: e.clock.Since(started)})
	e.mu.Lock()
	defer e.mu.Unlock()

	t.successors = nil // a server may be new since they were trusted
	if err != nil {
		t.retryAt = e.clock.Since(e.started) + firstDelay
		return
	}

	for names, what := range pairs {
		t.pairs[names] = what
	}
}

// noteTrusted records that a rotation has had the servers of a report trust the next certificate of a replica. If none
// was missing, that spares the exchange, which would run within a pass, when the endpoint changes.
func (e *Engine) noteTrusted(report *Report, replica, certificate string) {
	e.mu.Lock()
	defer e.mu.Unlock()

	t := e.trust[report.Policy.UID]
	if t == nil ||
		!t.coversPairs(trustPairs(report.Snapshot)) ||
		slices.ContainsFunc(report.Snapshot.Replicas, func(x ag.Replica) bool { return !rotation.Responds(&x) }) {
		return
	}

	t.successors = map[string]string{replica: certificate + "/" + report.Snapshot.Find(replica).Manager.Nonce}
}

// adoptSuccessors counts a successor as exchanged once its endpoint offers it.
func (t *trustState) adoptSuccessors(pairs map[[2]string][2]string) {
	for names, what := range pairs {
		known := t.pairs[names]
		for i, name := range names {
			if what[i] == t.successors[name] {
				known[i] = what[i]
				t.pairs[names] = known
			}
		}
	}
}

func (t *trustState) coversPairs(pairs map[[2]string][2]string) bool {
	for names, what := range pairs {
		if t.pairs[names] != what {
			return false
		}
	}

	return true
}

// trustPairs lists the servers that answer, in pairs. Endpoints whose certificates the
// operator has not created are left alone.
func trustPairs(snapshot ag.Snapshot) map[[2]string][2]string {
	var names, what []string
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		// One whose manager does not answer has just been lost, or is no other run than before.
		if replica.Local.Reach != ag.ReachOK ||
			replica.Manager.Nonce == "" ||
			replica.Local.Endpoint == ag.EndpointMissing ||
			replica.Local.Endpoint == "" {
			continue
		}

		if !strings.HasPrefix(strings.ToLower(replica.Local.EndpointCertificate), certificatePrefix) {
			return nil
		}

		names = append(names, replica.Name)
		what = append(what, replica.Local.EndpointCertificate+"/"+replica.Manager.Nonce)
	}

	pairs := map[[2]string][2]string{}
	for i := range names {
		for j := i + 1; j < len(names); j++ {
			pairs[[2]string{names[i], names[j]}] = [2]string{what[i], what[j]}
		}
	}

	return pairs
}
