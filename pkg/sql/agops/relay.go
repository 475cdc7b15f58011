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
	// relayRequestTimeout is the deadline of one request to an instance manager, and relayRetryDelay the
	// pause after a failure.
	relayRequestTimeout = 5 * time.Second
	relayRetryDelay     = 10 * time.Second
	// eventCertificateCopied is spelled as in api/v1alpha1.
	eventCertificateCopied = "CertificateCopied"
)

// relayState is the state of one group's relay, which copies a needed certificate from a replica that has
// it to those that lack it.
// It runs in the background, one certificate at a time, so that a server that hangs delays no pass. The key exists only
// in that goroutine. The engine's mutex guards the fields.
type relayState struct {
	running bool
	// lastAttempts has the last attempt for each certificate, by thumbprint.
	lastAttempts map[string]relayAttempt
	events       []ag.Event
}

type relayAttempt struct {
	at      time.Time
	failure string
}

// trackCertificates returns the group's certificates after this snapshot, with the outcomes of the relay.
func (e *Engine) trackCertificates(report *Report) ag.Certificates {
	before := slices.Clone(report.Memory.Certificates)
	e.mu.Lock()
	defer e.mu.Unlock()

	if g := e.relays[report.Policy.UID]; g != nil {
		for i, c := range before {
			if x, tried := g.lastAttempts[c.Thumbprint]; tried {
				before[i].Error = x.failure
			}
		}
	}

	now := before.Track(report.Snapshot, report.Authority.Holder.Replica)
	if g := e.relays[report.Policy.UID]; g != nil && !g.running && len(g.events) == 0 &&
		!slices.ContainsFunc(now, func(c ag.Certificate) bool { return len(c.Lacking(report.Snapshot)) > 0 }) {
		delete(e.relays, report.Policy.UID)
	}

	return now
}

// relayCertificates starts to copy the certificate that has waited longest. It needs no primary: a failover can wait
// for a certificate.
func (e *Engine) relayCertificates(report *Report, began time.Time) {
	if e.rotator == nil ||
		report.Conflict ||
		report.Policy.Paused ||
		len(report.Memory.Certificates) == 0 ||
		e.omit.Has("relay") {
		return
	}

	e.mu.Lock()
	g := cmp.Or(e.relays[report.Policy.UID], &relayState{lastAttempts: map[string]relayAttempt{}})
	e.relays[report.Policy.UID] = g
	report.Events = append(report.Events, g.events...)

	g.events = nil
	var next *ag.Certificate
	for _, c := range report.Memory.Certificates {
		last := g.lastAttempts[c.Thumbprint]
		switch {
		case len(c.Lacking(report.Snapshot)) == 0:
			continue
		// the snapshot may be older
		case g.running || last.at.After(began) || (last.failure != "" && began.Sub(last.at) < relayRetryDelay):
		case next == nil || last.at.Before(g.lastAttempts[next.Thumbprint].at):
			next = &c
		}

		if last.failure == "" {
			report.Next = min(report.Next, followUpInterval)
		}
	}

	g.running = g.running || next != nil
	e.mu.Unlock()

	if next == nil {
		return
	}

	seen := *report
	e.rotator.Go(func(ctx context.Context) {
		started := e.clock.Now()
		events, failures := e.rotator.Setup.copyCertificate(ctx, &seen, *next)

		x, done := relayAttempt{at: e.clock.Now(), failure: strings.Join(failures, "; ")}, Done{
			Key:  seen.Key,
			What: "copy " + next.String(),
			Took: e.clock.Since(started),
		}
		if x.failure != "" {
			done.Err = &ag.Error{Kind: ag.ErrUnknown, Message: x.failure}
		}

		e.reportProgress(done)
		e.mu.Lock()
		defer e.mu.Unlock()
		g.running, g.lastAttempts[next.Thumbprint], g.events = false, x, append(g.events, events...)
	})
}

// copyCertificate asks the holders in turn for a certificate, and gives it to each replica that lacks it.
func (s *Setup) copyCertificate(
	ctx context.Context,
	report *Report,
	c ag.Certificate,
) (events []ag.Event, failures []string) {
	for _, from := range c.Holders {
		if why, command := ag.OlderManager(
			report.Snapshot.Find(from), ag.LevelKeys, report.Policy.Commands(),
		); why != "" {
			failures = append(failures, why+", which cannot export it. To update it: "+command)
			continue
		}

		key, err := s.sendCertificateTask(ctx, report, from, ag.Task{
			Kind:   ag.TaskExportCertificate,
			Export: &ag.ExportTask{Thumbprint: c.Thumbprint},
		})
		if err != nil {
			failures = append(failures, fmt.Sprintf("cannot export it from %s: %v", from, err))
			continue
		}

		failures = nil
		for _, to := range c.Lacking(report.Snapshot) {
			if _, err := s.sendCertificateTask(ctx, report, to, ag.Task{
				Kind:        ag.TaskCertificate,
				Certificate: key,
			}); err != nil {
				failures = append(failures, fmt.Sprintf("cannot install it on %s: %v", to, err))
			} else {
				events = append(events, normalEvent(eventCertificateCopied, "copied from %s to %s: %s", from, to, c)...)
			}
		}

		break
	}

	return events, failures
}

// sendCertificateTask sends a task that is answered at once, and returns the certificate in the answer, if any.
func (s *Setup) sendCertificateTask(
	ctx context.Context,
	report *Report,
	replica string,
	task ag.Task,
) (*ag.CertificateTask, error) {
	to := report.Snapshot.Find(replica)
	if to.Manager.Reach != ag.ReachOK {
		return nil, errors.New("its instance manager does not respond. Bring that replica back, " +
			"or create the certificate from your backup of it")
	}

	task.ID = string(task.Kind)
	task.AGUID = report.Policy.UID
	task.Epoch = report.Authority.Epoch
	a, err := s.awaitTask(ctx, report, to, relayRequestTimeout, task)

	return a.Certificate, err
}
