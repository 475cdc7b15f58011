package change

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// whoAmITimeout limits the wait for the user's name, which a request can do without.
const whoAmITimeout = 5 * time.Second

// NewID generates a request ID, such as "fo-91af03c2".
func NewID(prefix string) string {
	b := make([]byte, 4)
	_, _ = rand.Read(b) // it never returns an error

	return prefix + "-" + hex.EncodeToString(b)
}

// WhoAmI asks the API server for the name of the user, to record it. Without an answer the
// request is sent without a name. A dry run on the client does not ask.
func (c *Call) WhoAmI(ctx context.Context) string {
	if c.DryRun == DryRunClient {
		return ""
	}

	if c.user == nil {
		ctx, cancel := context.WithTimeout(ctx, whoAmITimeout)
		defer cancel()

		var review authenticationv1.SelfSubjectReview
		_ = c.Client.Create(ctx, &review) // The name is empty after an error.
		c.user = &review.Status.UserInfo.Username
	}

	return *c.user
}

// Now returns the current time in whole seconds, the resolution of API timestamps.
func (c *Call) Now() *metav1.Time {
	t := metav1.NewTime(c.Factory.Clock().Now().UTC().Truncate(time.Second))
	return &t
}

// StampRequest returns the request with the state that the user was shown, and with the reason, the time
// and the user's name.
func (c *Call) StampRequest(ctx context.Context, request v1alpha1.Request) v1alpha1.Request {
	if c.Group != nil {
		request.ExpectedPrimary = c.Group.Status.PrimaryReplica
		request.ExpectedSequence = Sequence(c.Group)
	}

	request.ResourceVersion = c.Meta().ResourceVersion
	request.Reason = c.Reason
	request.At = c.Now()
	request.By = c.WhoAmI(ctx)

	return request
}

// WriteRequest writes the request to the group or the instance.
func (c *Call) WriteRequest(ctx context.Context, request v1alpha1.Request) error {
	return c.Annotate(ctx, "request a "+string(request.Kind)+" of", v1alpha1.AnnotationRequest, request.String())
}

// Submit shows the plan, asks for confirmation, and sends a request that stays valid if the primary or the group's
// configuration changes. It returns the request with its new ID, or nil after a dry run.
func (c *Call) Submit(
	ctx context.Context,
	result *Result,
	plan *Plan,
	idPrefix string,
	request v1alpha1.Request,
) (*v1alpha1.Request, error) {
	request = c.StampRequest(ctx, request)
	request.ID = NewID(idPrefix)
	// Without these expectations the operator accepts the request under any primary.
	request.ExpectedPrimary = ""
	request.ExpectedSequence = 0
	c.ignoresSequenceChange = true

	build := func() v1alpha1.Request { return request }
	write := func(built v1alpha1.Request) error { return c.WriteRequest(ctx, built) }

	return c.Send(ctx, result, plan, build, write)
}

// CheckNotPaused returns a Refused error if the resource is paused or hibernated. A request would otherwise stay
// pending, and run unexpectedly after resume or wake.
func (c *Call) CheckNotPaused() error {
	if err := c.CheckOperatorActs(); err != nil {
		return err
	}

	return c.CheckAwake()
}

// CheckOperatorActs returns a Refused error if a pause keeps the operator from acting on the resource.
func (c *Call) CheckOperatorActs() error {
	note, paused := v1alpha1.Paused(c.Meta().Annotations)
	if !paused {
		return nil
	}

	return exit.Errorf(exit.Refused, "resume it first: "+c.Command("resume", c.Name),
		"%s is %s; the operator does not process requests", c.Name, PausedText(note))
}

// PausedText tells who paused a group or an instance, when and why.
func PausedText(note v1alpha1.PauseNote) string {
	text := "paused"
	if note.By != "" {
		text += " by " + note.By
	}

	if note.Since != nil {
		text += " at " + humanize.RFC3339(note.Since.Time)
	}

	if note.Reason != "" {
		text += fmt.Sprintf(" (%q)", note.Reason)
	}

	return text
}
