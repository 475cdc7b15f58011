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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// NewID generates a request ID: "fo-91af03c2".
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

	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()

	var review authenticationv1.SelfSubjectReview
	if err := c.Client.Create(ctx, &review); err != nil {
		return ""
	}

	return review.Status.UserInfo.Username
}

// Now returns the current time in whole seconds, the resolution of API timestamps.
func (c *Call) Now() *metav1.Time {
	t := metav1.NewTime(c.Factory.Clock().Now().UTC().Truncate(time.Second))
	return &t
}

// Seen returns the request with the state that the user was shown, and with the reason, the time and the user's name.
func (c *Call) Seen(ctx context.Context, r v1alpha1.Request) v1alpha1.Request {
	if c.Group != nil {
		r.ExpectedPrimary, r.ExpectedSequence = c.Group.Status.PrimaryReplica, Sequence(c.Group)
	}

	r.ResourceVersion, r.Reason, r.At = c.Meta().ResourceVersion, c.Reason, c.Now()
	r.By = c.WhoAmI(ctx)

	return r
}

// Place writes the request to the group or the instance.
func (c *Call) Place(ctx context.Context, r v1alpha1.Request) error {
	return c.Annotate(ctx, "request a "+string(r.Kind)+" of", v1alpha1.AnnotationRequest, r.String())
}

// Submit shows the plan and writes a request that does not depend on which replica is the primary. The request gets a
// new ID with the prefix. Submit returns nil without an error after a dry run.
func (c *Call) Submit(
	ctx context.Context,
	r *Result,
	p *Plan,
	prefix string,
	q v1alpha1.Request,
) (*v1alpha1.Request, error) {
	q = c.Seen(ctx, q)
	q.ID = NewID(prefix)
	q.ExpectedPrimary = ""
	q.ExpectedSequence = 0
	c.anySequence = true

	return c.Send(r, p, func() v1alpha1.Request { return q }, func(q v1alpha1.Request) error { return c.Place(ctx, q) })
}

// Held returns a Refused error if the resource is paused. A request would otherwise stay pending and run
// unexpectedly after resume.
func (c *Call) Held() error {
	n, paused := v1alpha1.Paused(c.Meta().Annotations)
	if !paused {
		return nil
	}

	return exit.Errorf(exit.Refused, "resume it first: "+c.Command("resume", c.Name),
		"%s is %s; the operator does not process requests", c.Name, PausedText(n))
}

// PausedText tells who paused it, when and why.
func PausedText(n v1alpha1.PauseNote) string {
	text := "paused"
	if n.By != "" {
		text += " by " + n.By
	}

	if n.Since != nil {
		text += " at " + humanize.RFC3339(n.Since.Time)
	}

	if n.Reason != "" {
		text += fmt.Sprintf(" (%q)", n.Reason)
	}

	return text
}
