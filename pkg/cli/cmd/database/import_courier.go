package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// look is the pause between two looks at the object.
const look = 500 * time.Millisecond

const (
	// patience is how long sessions are repeated without progress. It covers a failover, and the lock of a session
	// whose connection broke.
	patience = 4 * upload.Silence
	// maxFailures bounds the attempts after the pod has reported a failure.
	maxFailures = 3
	// lostAfter is how long the import may wait for files that were sent, before the pod is asked whether
	// it still has them.
	lostAfter = 30 * time.Second
)

// uploadReport has the figures of the files that one call has sent.
type uploadReport struct {
	// Bytes is the size of the files. SentBytes is less if an earlier call has sent a part, and more if
	// bytes were sent again.
	Bytes     int64   `json:"bytes"`
	SentBytes int64   `json:"sentBytes"`
	Seconds   float64 `json:"seconds"`
}

// courier sends the files to a pod in the background, and repeats sessions that break. One goroutine calls its methods.
type courier struct {
	call   *change.Call
	trail  *change.Progress
	config *rest.Config
	sender *upload.Sender
	// owner is empty until the object exists.
	pod, owner string

	// result and cancel are nil unless a delivery runs. trouble is why it is trying again.
	result  chan error
	cancel  context.CancelFunc
	trouble atomic.Pointer[error]
	// began is the start of the newest delivery, and arrived its end if it has succeeded. busy is the time of all
	// sessions, in nanoseconds.
	began, arrived time.Time
	busy           atomic.Int64
	// sentBefore is what earlier deliveries have sent, and sentElsewhere the part of it that went to other pods.
	sentBefore, sentElsewhere int64
	// tenth is the last one that was printed without a terminal, counted from 1.
	tenth int64
}

func newCourier(c *change.Call, t *change.Progress, s *upload.Sender) (*courier, error) {
	config, err := c.Factory.RESTConfig()
	return &courier{call: c, trail: t, config: config, sender: s, pod: backups.Of(c).Pods[0]}, err
}

func (c *courier) exec() upload.Exec { return cluster.Receiver(c.config, c.call.Namespace, c.pod) }

func (c *courier) sendHeads(ctx context.Context) error {
	c.start(ctx, c.sender.SendHeads)
	return c.wait(c.showTrouble)
}

// sendAll sends the files before an object exists. It stops if the primary moves, and then turns to that pod.
func (c *courier) sendAll(ctx context.Context) (moved bool, _ error) {
	c.startAll(ctx)

	pod := c.pod
	err := c.wait(func() {
		if pod != c.pod {
			return
		}

		c.show()

		pod = c.primary(ctx)
		if pod != c.pod {
			c.cancel()
		}
	})
	if pod == c.pod {
		return false, err
	}

	c.moveTo(ctx, pod)

	return true, nil
}

// primary returns the group's primary, or the present pod while none is known.
func (c *courier) primary(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, cluster.ManagerTimeout)
	defer cancel()

	var g v1alpha1.SQLServerAvailabilityGroup
	if c.call.Group == nil || c.call.Client.Get(ctx, client.ObjectKeyFromObject(c.call.Group), &g) != nil {
		return c.pod
	}

	return cmp.Or(g.Status.PrimaryReplica, c.pod)
}

// moveTo gives up the delivery to a former primary.
func (c *courier) moveTo(ctx context.Context, pod string) {
	if c.stop() || c.sender.Sent.Load()+c.sender.Found.Load() > 0 {
		c.trail.Warn("the primary is now %s, so the files are sent again from their start", pod)
		c.remove(ctx)
	}

	c.pod, c.arrived, c.sentElsewhere = pod, time.Time{}, c.sender.Sent.Load()
}

func (c *courier) startAll(ctx context.Context) {
	owner := c.owner
	c.trail.Step("sending the files to %s", c.pod)
	c.start(ctx, func(ctx context.Context, exec upload.Exec) error { return c.sender.Send(ctx, exec, owner) })
}

func (c *courier) start(ctx context.Context, session func(context.Context, upload.Exec) error) {
	ctx, c.cancel = context.WithCancel(ctx)
	c.result, c.began, c.arrived, c.sentBefore, c.tenth = make(chan error, 1), c.call.Factory.Clock().Now(),
		time.Time{}, c.sender.Sent.Load(), 0
	c.trouble.Store(nil)
	exec := c.exec()
	result := c.result
	go func() { result <- c.insist(ctx, func() error { return session(ctx, exec) }) }()
}

// insist repeats a session while that can help.
func (c *courier) insist(ctx context.Context, session func() error) error {
	clock := c.call.Factory.Clock()
	for failures, progressed, found := 0, clock.Now(), int64(0); ; {
		began := clock.Now()
		err := session()
		c.busy.Add(int64(clock.Since(began)))
		// What the pod had at the start is certain. A long session counts too, because it may be the first.
		if now := c.sender.Found.Load(); now > found || clock.Since(began) > patience {
			progressed = clock.Now()
			found = now
		}

		refusal, refused := errors.AsType[*upload.Refusal](err)
		if refused && (refusal.Reason == upload.ReasonFailed || refusal.Reason == upload.ReasonDamaged) {
			failures++
		}

		if err == nil || final(err) || failures == maxFailures || clock.Since(progressed) > patience {
			return err
		}

		if ctx.Err() == nil {
			c.trouble.Store(&err)
		}

		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-clock.After(time.Second):
		}
	}
}

func final(err error) bool {
	_, local := errors.AsType[*upload.FileError](err)
	refusal, refused := errors.AsType[*upload.Refusal](err)

	return local || errors.Is(err, cluster.ErrExecForbidden) || errors.Is(err, cluster.ErrOldManager) ||
		(refused && (refusal.Reason == upload.ReasonNoRoom || refusal.Reason == upload.ReasonTaken))
}

func (c *courier) wait(show func()) error {
	ticker := c.call.Factory.Clock().NewTicker(look)
	defer ticker.Stop()

	for {
		select {
		case err := <-c.result:
			return c.ended(err)
		case <-ticker.C():
			show()
		}
	}
}

func (c *courier) ended(err error) error {
	c.cancel()
	c.result = nil
	c.cancel = nil
	c.showTrouble()

	return c.explain(err)
}

// stop ends a delivery, and reports whether one was running.
func (c *courier) stop() bool {
	if c.result == nil {
		return false
	}

	c.cancel()

	return c.ended(<-c.result) != nil
}

// tend keeps the files on their way to the replica that waits for them, and shows how far they are. It
// reports whether they are there.
func (c *courier) tend(ctx context.Context, d *v1alpha1.SQLServerDatabase) (there bool, _ error) {
	if s := d.Status.Restore; !d.ImportAsked() && s.Replica != "" && s.Replica != c.pod {
		c.moveTo(ctx, s.Replica)
	}

	if c.result == nil && (c.arrived.IsZero() || c.call.Factory.Clock().Since(c.arrived) > lostAfter) {
		c.owner = string(d.UID)
		c.startAll(ctx)
	}

	select {
	case err := <-c.result:
		if err = c.ended(err); err != nil {
			return false, err
		}

		c.arrived = c.call.Factory.Clock().Now()
		c.announce()
	default:
		if c.result != nil {
			c.show()
		}
	}

	return c.result == nil, nil
}

// finish ends the courier's work when the import has its files.
func (c *courier) finish() {
	if c.result != nil {
		c.stop()
		c.announce()
	}
}

func (c *courier) announce() {
	if c.sender.Restarted.Load() {
		c.trail.Warn("a file has changed since an earlier attempt, so it was sent again from its start")
	}

	if sent := c.sender.Sent.Load() - c.sentElsewhere; sent > 0 {
		c.trail.Done("%s sent to %s", humanize.Size(sent), c.pod)
	}
}

func (c *courier) report() *uploadReport {
	return &uploadReport{
		Bytes:     c.sender.Bytes(),
		SentBytes: c.sender.Sent.Load(),
		Seconds:   time.Duration(c.busy.Load()).Seconds(),
	}
}

func (c *courier) showTrouble() {
	if err := c.trouble.Swap(nil); err != nil {
		c.trail.Warn("trying again to send the files to %s: %s", c.pod, status.Brief(*err))
	}
}

// show draws a bar on a terminal. Elsewhere it prints a line for each tenth.
func (c *courier) show() {
	c.showTrouble()

	s := c.sender
	if s.Comparing.Load() {
		c.trail.Step("comparing the files with what %s has of them", c.pod)
		return
	}

	total := s.Bytes()
	reached := s.Reached.Load()

	sent := s.Sent.Load() - c.sentBefore
	if sent == 0 {
		return
	}

	percent, speed := reached*100/total, float64(sent)/max(c.call.Factory.Clock().Since(c.began).Seconds(), 0.001)
	text := fmt.Sprintf("%s of %s sent to %s, %s/s, about %s left",
		humanize.Size(reached), humanize.Size(total), c.pod, humanize.Size(int64(speed)),
		humanize.Seconds(int64(float64(total-reached)/speed)))
	if c.call.Streams.StderrTTY {
		c.trail.Step("%s  %s", c.trail.Bar(int(percent)), text)
	} else if tenth := percent/10 + 1; tenth != c.tenth {
		c.tenth = tenth
		c.trail.Step("%d%%, %s", percent, text)
	}
}

// remove deletes the upload from the pod, as soon as a session that was just stopped has released it.
func (c *courier) remove(ctx context.Context) {
	const limit, pause = 5 * time.Second, 200 * time.Millisecond
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	for {
		err := upload.Remove(ctx, c.exec(), c.sender.ID, c.owner)
		if refusal, refused := errors.AsType[*upload.Refusal](err); !refused || refusal.Reason != upload.ReasonBusy {
			if err != nil {
				c.trail.Warn("%s may still have a part of the files, and deletes that within a day", c.pod)
			}

			return
		}

		<-c.call.Factory.Clock().After(pause)
	}
}

// explain gives the failure of a delivery its exit code and its hint.
func (c *courier) explain(err error) error {
	const again = "run the same command again; it continues where it stopped"

	call := c.call
	refusal, refused := errors.AsType[*upload.Refusal](err)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, context.Canceled):
		return exit.Errorf(exit.Interrupted, again, "stopped sending the files to %s", c.pod)
	case errors.Is(err, upload.ErrChanged):
		return exit.With(exit.Refused, "wait until it is complete, and run the command again", err)
	case errors.Is(err, cluster.ErrOldManager):
		return exit.Errorf(exit.Incompatible,
			"upgrade the operator if it is older too, and then: "+call.Command("restart", call.Name),
			"%s runs an older instance manager, which cannot receive files", c.pod)
	case errors.Is(err, cluster.ErrExecForbidden):
		return exit.With(exit.Forbidden,
			"ask an administrator for get and create on pods/exec in namespace "+call.Namespace+
				", or import from an object store with --source", err)
	case refused && refusal.Room != nil:
		r := refusal.Room
		size := (r.Total+r.Needed-r.Spare)*5/4>>30 + 1

		return exit.Errorf(exit.Refused,
			"enlarge it, with room for the database too: "+call.Command(
				"resize", call.Name, "--"+v1alpha1.VolumeKind(r.Volume).SizeFlag(), fmt.Sprintf("%dGi", size),
			),
			"the files need %s on the %s volume of %s, which can spare %s",
			humanize.Size(r.Needed), r.Volume, c.pod, humanize.Size(max(r.Spare, 0)))
	case refused && (refusal.Reason == upload.ReasonBusy || refusal.Reason == upload.ReasonTaken):
		return exit.Errorf(exit.Conflict, call.Command("database list", call.Name), "cannot send the files to %s: %w",
			c.pod, err)
	}

	return exit.Errorf(exit.Unexpected, again, "cannot send the files to %s: %w", c.pod, err)
}
