package change

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
)

// evidenceTimeout limits the reads that tell whether a status is current.
const evidenceTimeout = 3 * time.Second

// Evidence is what the plugin has read to tell whether the status of a server is current.
type Evidence struct {
	// Lease is zero for an instance.
	Lease Lease
	// WhyUnwritten is why the operator cannot write the status, or "".
	WhyUnwritten string
	// noticeErr is why the operator's status notice could not be read, or nil.
	noticeErr error
}

// IsBlind reports whether neither a status that is known to be current nor the Lease shows the state of a group.
func (e Evidence) IsBlind() bool {
	return e.Lease.Err != nil && (e.WhyUnwritten != "" || e.noticeErr != nil)
}

// OutdatedStatusPolicy says what a verb does if it stops or discards something while the status is out of date.
type OutdatedStatusPolicy int

const (
	// Refuse ends the verb before it changes anything.
	Refuse OutdatedStatusPolicy = iota
	// ConfirmByName is for a verb that an emergency can need. Its plan must have a ConfirmationText.
	ConfirmByName
	// GoOn is for a verb that ends an outage.
	GoOn
)

// ReadEvidence reads the status notice of the loaded server and, for a group, its Lease.
func (c *Call) ReadEvidence(ctx context.Context) (evidence Evidence) {
	var wg sync.WaitGroup
	if c.Group != nil {
		wg.Go(func() { evidence.Lease = ReadLease(ctx, c.Client, c.Factory, c.Group) })
	}

	refused, err := c.readStatusNotice(ctx, c.Object())

	wg.Wait()

	evidence.WhyUnwritten = describeStatusNotice(refused)
	evidence.noticeErr = err

	return evidence
}

// whyOutdated returns why the loaded status does not show the server as it is now, or "".
func (c *Call) whyOutdated(evidence Evidence) string {
	// The operator checks every other change itself when it is back, but the instance managers obey a fence at once.
	stopsWithoutOperator := c.LacksOperator && c.intent.change.Kind == running.Fence

	switch {
	case evidence.WhyUnwritten != "":
		return evidence.WhyUnwritten
	case c.Group == nil:
		return ""
	case evidence.Lease.isAheadOf(c.storedGroup):
		return "it lacks the latest promotion"
	case stopsWithoutOperator:
		return "no operator is running to update it"
	}

	return ""
}

// needsCurrentStatus reports whether a plan stops a server, or gives up data or a copy of it, and trusts the status.
func (c *Call) needsCurrentStatus(plan *Plan) bool {
	kind := c.intent.change.Kind
	stopsOrDiscards := plan.Level >= Copy || plan.StopsWrites || (kind != "" && kind != running.Pause)
	hasServer := c.Group != nil || c.Instance != nil

	return hasServer && stopsOrDiscards && c.OnOutdatedStatus != GoOn && !plan.admitsOutdatedStatus
}

// CheckMayPlan returns an error if the plan stops or discards something, and the status is out of date or cannot be
// checked. Under the policy ConfirmByName it adds that to the plan instead, unless the user has confirmed it already.
// Ask and the dry runs of Apply call it.
func (c *Call) CheckMayPlan(ctx context.Context, plan *Plan) error {
	if !c.needsCurrentStatus(plan) {
		return nil
	}

	evidence := c.ReadEvidence(ctx)

	why := c.whyOutdated(evidence)
	if why == "" && !evidence.IsBlind() {
		return nil
	}

	if c.OnOutdatedStatus == ConfirmByName && !plan.isConfirmed {
		doubt := "is out of date: " + why
		if why == "" {
			doubt = "cannot be checked: neither the events nor the Lease can be read"
		}

		plan.Add("risk", "the status %s. The other rows may be wrong, and this may stop all writes", doubt)
		plan.Raise(Copy)
		plan.admitsOutdatedStatus = true

		return nil
	}

	if why == "" {
		return c.BlindError(evidence)
	}

	return exit.Errorf(exit.Refused,
		c.Command("status", c.Name)+" shows the present state; run the command again when the status is current",
		"%s is refused, because the status of %s is out of date: %s", c.Verb, c.Name, why)
}

// BlindError returns the refusal of a verb that can read neither a current status nor the Lease.
func (c *Call) BlindError(evidence Evidence) error {
	err := fmt.Errorf("%s is refused, because the plugin cannot tell the present state of %s: %w",
		c.Verb, c.Name, errors.Join(evidence.Lease.Err, evidence.noticeErr))

	if !apierrors.IsForbidden(evidence.Lease.Err) {
		return exit.With(exit.Refused, "run the command again", err)
	}

	return exit.With(exit.Forbidden, fmt.Sprintf("ask an administrator for get on leases.coordination.k8s.io and list "+
		"on events in namespace %s; ready-made roles: docs/reference/permissions.md", c.Namespace), err)
}
