package agops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// relayRequest is the deadline of one request to an instance manager, and relayAgain the pause after a failure.
	relayRequest = 5 * time.Second
	relayAgain   = 10 * time.Second
	// eventCertificateCopied is spelled as in api/v1alpha1.
	eventCertificateCopied = "CertificateCopied"
)

// relaying is the state of one group's relay, which copies a needed certificate from a replica that has
// it to those that lack it.
// It runs in the background, one certificate at a time, so that a server that hangs delays no pass. The key exists only
// in that goroutine. The engine's mutex guards the fields.
type relaying struct {
	running bool
	// ended has the last attempt for each certificate, by thumbprint.
	ended  map[string]relayed
	events []ag.Event
}

type relayed struct {
	at      time.Time
	failure string
}

// trackCertificates returns the group's certificates after this snapshot, with the outcomes of the relay.
func (e *Engine) trackCertificates(r *Report) ag.Certificates {
	before := slices.Clone(r.Memory.Certificates)
	e.mu.Lock()
	defer e.mu.Unlock()

	if g := e.relays[r.Policy.UID]; g != nil {
		for i, c := range before {
			if x, tried := g.ended[c.Thumbprint]; tried {
				before[i].Error = x.failure
			}
		}
	}

	now := before.Track(r.Snapshot, r.Authority.Holder.Replica)
	if g := e.relays[r.Policy.UID]; g != nil && !g.running && len(g.events) == 0 &&
		!slices.ContainsFunc(now, func(c ag.Certificate) bool { return len(c.Lacking(r.Snapshot)) > 0 }) {
		delete(e.relays, r.Policy.UID)
	}

	return now
}

// relay starts to copy the certificate that has waited longest. It needs no primary: a failover can wait
// for a certificate.
func (e *Engine) relay(r *Report, began time.Time) {
	if e.rotator == nil || r.Conflict || r.Policy.Paused || len(r.Memory.Certificates) == 0 || e.omit.Has("relay") {
		return
	}

	e.mu.Lock()
	g := cmp.Or(e.relays[r.Policy.UID], &relaying{ended: map[string]relayed{}})
	e.relays[r.Policy.UID] = g
	r.Events = append(r.Events, g.events...)

	g.events = nil
	var next *ag.Certificate
	for _, c := range r.Memory.Certificates {
		last := g.ended[c.Thumbprint]
		switch {
		case len(c.Lacking(r.Snapshot)) == 0:
			continue
		// the snapshot may be older
		case g.running || last.at.After(began) || (last.failure != "" && began.Sub(last.at) < relayAgain):
		case next == nil || last.at.Before(g.ended[next.Thumbprint].at):
			next = &c
		}

		if last.failure == "" {
			r.Next = min(r.Next, soon)
		}
	}

	g.running = g.running || next != nil
	e.mu.Unlock()

	if next == nil {
		return
	}

	seen := *r
	e.rotator.Go(func(ctx context.Context) {
		started := e.clock.Now()
		events, failures := e.rotator.Setup.copyCertificate(ctx, &seen, *next)

		x, done := relayed{at: e.clock.Now(), failure: strings.Join(failures, "; ")}, Done{
			Key:  seen.Key,
			What: "copy " + next.String(),
			Took: e.clock.Since(started),
		}
		if x.failure != "" {
			done.Err = &ag.Error{Kind: ag.ErrUnknown, Message: x.failure}
		}

		e.tell(done)
		e.mu.Lock()
		defer e.mu.Unlock()
		g.running, g.ended[next.Thumbprint], g.events = false, x, append(g.events, events...)
	})
}

// copyCertificate asks the holders in turn for a certificate, and gives it to each replica that lacks it.
func (s *Setup) copyCertificate(
	ctx context.Context,
	r *Report,
	c ag.Certificate,
) (events []ag.Event, failures []string) {
	for _, from := range c.Holders {
		if why, command := ag.OlderManager(r.Snapshot.Find(from), ag.LevelKeys, r.Policy.Commands()); why != "" {
			failures = append(failures, why+", which cannot export it. To update it: "+command)
			continue
		}

		key, err := s.askOnce(ctx, r, from, ag.Task{
			Kind:   ag.TaskExportCertificate,
			Export: &ag.ExportTask{Thumbprint: c.Thumbprint},
		})
		if err != nil {
			failures = append(failures, fmt.Sprintf("cannot export it from %s: %v", from, err))
			continue
		}

		failures = nil
		for _, to := range c.Lacking(r.Snapshot) {
			if _, err := s.askOnce(ctx, r, to, ag.Task{Kind: ag.TaskCertificate, Certificate: key}); err != nil {
				failures = append(failures, fmt.Sprintf("cannot install it on %s: %v", to, err))
			} else {
				events = append(events, told(eventCertificateCopied, "copied from %s to %s: %s", from, to, c)...)
			}
		}

		break
	}

	return events, failures
}

// askOnce sends a task that is answered at once, and returns the certificate in the answer, if any.
func (s *Setup) askOnce(ctx context.Context, r *Report, replica string, t ag.Task) (*ag.CertificateTask, error) {
	to := r.Snapshot.Find(replica)
	if to.Manager.Reach != ag.ReachOK {
		return nil, errors.New("its instance manager does not respond. Bring that replica back, " +
			"or create the certificate from your backup of it")
	}

	t.ID = string(t.Kind)
	t.AGUID = r.Policy.UID
	t.Epoch = r.Authority.Epoch
	a, err := s.task(ctx, r, to, relayRequest, t)

	return a.Certificate, err
}
