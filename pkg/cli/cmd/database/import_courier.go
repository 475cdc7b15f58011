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

// progressInterval is the pause between two looks at the object.
const progressInterval = 500 * time.Millisecond

const (
	// stallTimeout is how long sessions are repeated without progress. It covers a failover, and the lock of a session
	// whose connection broke.
	stallTimeout = 4 * upload.Silence
	// maxFailures bounds the attempts after the pod has reported a failure.
	maxFailures = 3
	// resendDelay is how long the import may wait for files that were sent, before the pod is asked whether
	// it still has them.
	resendDelay = 30 * time.Second
)

// uploadReport has the figures of the files that one call has sent.
type uploadReport struct {
	// Bytes is the size of the files. SentBytes is less if an earlier call has sent a part, and more if
	// bytes were sent again.
	Bytes     int64   `json:"bytes"`
	SentBytes int64   `json:"sentBytes"`
	Seconds   float64 `json:"seconds"`
}

// uploader sends the files to a pod in the background, and repeats sessions that break. One goroutine
// calls its methods.
type uploader struct {
	call     *change.Call
	progress *change.Progress
	config   *rest.Config
	sender   *upload.Sender
	// owner is empty until the object exists.
	pod, ownerUID string

	// result and cancel are nil unless a delivery runs. trouble is why it is trying again.
	result     chan error
	cancel     context.CancelFunc
	retryCause atomic.Pointer[error]
	// startedAt is the start of the newest delivery, and arrived its end if it has succeeded. busy is the time of all
	// sessions, in nanoseconds.
	startedAt, arrivedAt time.Time
	sessionNanos         atomic.Int64
	// sentBefore is what earlier deliveries have sent, and sentElsewhere the part of it that went to other pods.
	sentBefore, sentElsewhere int64
	// printedTenth is the last one that was printed without a terminal, counted from 1.
	printedTenth int64
}

func newUploader(c *change.Call, t *change.Progress, s *upload.Sender) (*uploader, error) {
	config, err := c.Factory.RESTConfig()
	return &uploader{call: c, progress: t, config: config, sender: s, pod: backups.Of(c).Pods[0]}, err
}

func (c *uploader) podExec() upload.Exec { return cluster.Receiver(c.config, c.call.Namespace, c.pod) }

func (c *uploader) sendHeads(ctx context.Context) error {
	c.startTransfer(ctx, c.sender.SendHeads)
	return c.waitForTransfer(c.showRetryCause)
}

// sendAll sends the files before an object exists. It stops if the primary moves, and then turns to that pod.
func (c *uploader) sendAll(ctx context.Context) (moved bool, _ error) {
	c.startSendingAll(ctx)

	pod := c.pod
	err := c.waitForTransfer(func() {
		if pod != c.pod {
			return
		}

		c.showProgress()

		pod = c.currentPrimary(ctx)
		if pod != c.pod {
			c.cancel()
		}
	})
	if pod == c.pod {
		return false, err
	}

	c.switchToPod(ctx, pod)

	return true, nil
}

// currentPrimary returns the group's primary, or the present pod while none is known.
func (c *uploader) currentPrimary(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, cluster.ManagerTimeout)
	defer cancel()

	var g v1alpha1.SQLServerAvailabilityGroup
	if c.call.Group == nil || c.call.Client.Get(ctx, client.ObjectKeyFromObject(c.call.Group), &g) != nil {
		return c.pod
	}

	return cmp.Or(g.Status.PrimaryReplica, c.pod)
}

// switchToPod gives up the delivery to a former primary.
func (c *uploader) switchToPod(ctx context.Context, pod string) {
	if c.stopTransfer() || c.sender.Sent.Load()+c.sender.Found.Load() > 0 {
		c.progress.Warn("the primary is now %s, so the files are sent again from their start", pod)
		c.removeUpload(ctx)
	}

	c.pod, c.arrivedAt, c.sentElsewhere = pod, time.Time{}, c.sender.Sent.Load()
}

func (c *uploader) startSendingAll(ctx context.Context) {
	owner := c.ownerUID
	c.progress.Step("sending the files to %s", c.pod)
	c.startTransfer(ctx, func(ctx context.Context, exec upload.Exec) error { return c.sender.Send(ctx, exec, owner) })
}

func (c *uploader) startTransfer(ctx context.Context, session func(context.Context, upload.Exec) error) {
	ctx, c.cancel = context.WithCancel(ctx)
	c.result, c.startedAt, c.arrivedAt, c.sentBefore, c.printedTenth = make(chan error, 1),
		c.call.Factory.Clock().Now(),
		time.Time{}, c.sender.Sent.Load(), 0
	c.retryCause.Store(nil)
	exec := c.podExec()
	result := c.result
	go func() { result <- c.runWithRetries(ctx, func() error { return session(ctx, exec) }) }()
}

// runWithRetries repeats a session while that can help.
func (c *uploader) runWithRetries(ctx context.Context, session func() error) error {
	clock := c.call.Factory.Clock()
	for failures, progressed, found := 0, clock.Now(), int64(0); ; {
		began := clock.Now()
		err := session()
		c.sessionNanos.Add(int64(clock.Since(began)))
		// What the pod had at the start is certain. A long session counts too, because it may be the first.
		if now := c.sender.Found.Load(); now > found || clock.Since(began) > stallTimeout {
			progressed = clock.Now()
			found = now
		}

		refusal, refused := errors.AsType[*upload.Refusal](err)
		if refused && (refusal.Reason == upload.ReasonFailed || refusal.Reason == upload.ReasonDamaged) {
			failures++
		}

		if err == nil || isPermanentFailure(err) || failures == maxFailures || clock.Since(progressed) > stallTimeout {
			return err
		}

		if ctx.Err() == nil {
			c.retryCause.Store(&err)
		}

		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-clock.After(time.Second):
		}
	}
}

func isPermanentFailure(err error) bool {
	_, local := errors.AsType[*upload.FileError](err)
	refusal, refused := errors.AsType[*upload.Refusal](err)

	return local || errors.Is(err, cluster.ErrExecForbidden) || errors.Is(err, cluster.ErrOldManager) ||
		(refused && (refusal.Reason == upload.ReasonNoRoom || refusal.Reason == upload.ReasonTaken))
}

func (c *uploader) waitForTransfer(show func()) error {
	ticker := c.call.Factory.Clock().NewTicker(progressInterval)
	defer ticker.Stop()

	for {
		select {
		case err := <-c.result:
			return c.endTransfer(err)
		case <-ticker.C():
			show()
		}
	}
}

func (c *uploader) endTransfer(err error) error {
	c.cancel()
	c.result = nil
	c.cancel = nil
	c.showRetryCause()

	return c.explainFailure(err)
}

// stopTransfer ends a delivery, and reports whether one was running.
func (c *uploader) stopTransfer() bool {
	if c.result == nil {
		return false
	}

	c.cancel()

	return c.endTransfer(<-c.result) != nil
}

// advanceTransfer keeps the files on their way to the replica that waits for them, and shows how far they are. It
// reports whether they are there.
func (c *uploader) advanceTransfer(ctx context.Context, d *v1alpha1.SQLServerDatabase) (there bool, _ error) {
	if s := d.Status.Restore; !d.ImportAsked() && s.Replica != "" && s.Replica != c.pod {
		c.switchToPod(ctx, s.Replica)
	}

	if c.result == nil && (c.arrivedAt.IsZero() || c.call.Factory.Clock().Since(c.arrivedAt) > resendDelay) {
		c.ownerUID = string(d.UID)
		c.startSendingAll(ctx)
	}

	select {
	case err := <-c.result:
		if err = c.endTransfer(err); err != nil {
			return false, err
		}

		c.arrivedAt = c.call.Factory.Clock().Now()
		c.reportSent()
	default:
		if c.result != nil {
			c.showProgress()
		}
	}

	return c.result == nil, nil
}

// finishTransfer ends the courier's work when the import has its files.
func (c *uploader) finishTransfer() {
	if c.result != nil {
		c.stopTransfer()
		c.reportSent()
	}
}

func (c *uploader) reportSent() {
	if c.sender.Restarted.Load() {
		c.progress.Warn("a file has changed since an earlier attempt, so it was sent again from its start")
	}

	if sent := c.sender.Sent.Load() - c.sentElsewhere; sent > 0 {
		c.progress.Done("%s sent to %s", humanize.Size(sent), c.pod)
	}
}

func (c *uploader) buildReport() *uploadReport {
	return &uploadReport{
		Bytes:     c.sender.Bytes(),
		SentBytes: c.sender.Sent.Load(),
		Seconds:   time.Duration(c.sessionNanos.Load()).Seconds(),
	}
}

func (c *uploader) showRetryCause() {
	if err := c.retryCause.Swap(nil); err != nil {
		c.progress.Warn("trying again to send the files to %s: %s", c.pod, status.Brief(*err))
	}
}

// showProgress draws a bar on a terminal. Elsewhere it prints a line for each tenth.
func (c *uploader) showProgress() {
	c.showRetryCause()

	s := c.sender
	if s.Comparing.Load() {
		c.progress.Step("comparing the files with what %s has of them", c.pod)
		return
	}

	total := s.Bytes()
	reached := s.Reached.Load()

	sent := s.Sent.Load() - c.sentBefore
	if sent == 0 {
		return
	}

	percent, speed := reached*100/total, float64(sent)/max(c.call.Factory.Clock().Since(c.startedAt).Seconds(), 0.001)
	text := fmt.Sprintf("%s of %s sent to %s, %s/s, about %s left",
		humanize.Size(reached), humanize.Size(total), c.pod, humanize.Size(int64(speed)),
		humanize.Seconds(int64(float64(total-reached)/speed)))
	if c.call.Streams.StderrTTY {
		c.progress.Step("%s  %s", c.progress.Bar(int(percent)), text)
	} else if tenth := percent/10 + 1; tenth != c.printedTenth {
		c.printedTenth = tenth
		c.progress.Step("%d%%, %s", percent, text)
	}
}

// removeUpload deletes the upload from the pod, as soon as a session that was just stopped has released it.
func (c *uploader) removeUpload(ctx context.Context) {
	const limit, pause = 5 * time.Second, 200 * time.Millisecond
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	for {
		err := upload.Remove(ctx, c.podExec(), c.sender.ID, c.ownerUID)
		if refusal, refused := errors.AsType[*upload.Refusal](err); !refused || refusal.Reason != upload.ReasonBusy {
			if err != nil {
				c.progress.Warn("%s may still have a part of the files, and deletes that within a day", c.pod)
			}

			return
		}

		<-c.call.Factory.Clock().After(pause)
	}
}

// explainFailure gives the failure of a delivery its exit code and its hint.
func (c *uploader) explainFailure(err error) error {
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
