package change

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Dry tells whether this is a dry run of either kind.
func (f *Flags) Dry() bool { return f.DryRun != DryRunNone }

// Apply shows the plan, asks for confirmation, and calls write. It reports whether the change was made. A dry run asks
// nothing and changes nothing: --dry-run=client prints preview instead of calling write, and with --dry-run=server
// write itself must only validate.
func (c *Call) Apply(
	ctx context.Context,
	result *Result,
	plan *Plan,
	preview string,
	write func() error,
) (applied bool, err error) {
	if err := c.askUnlessDry(ctx, plan); err != nil {
		return false, err
	}

	return c.writeOrShow(result, plan, preview, write)
}

// Propose shows the plan and asks for confirmation, but writes nothing. If it returns true, the caller makes the
// change. It is for changes that the API server cannot validate in a dry run.
func (c *Call) Propose(ctx context.Context, result *Result, plan *Plan) (confirmed bool, err error) {
	return c.Apply(ctx, result, plan, "", func() error { return nil })
}

// Send shows the plan, asks for confirmation, and then builds a request and writes it. It returns the request that was
// sent, or nil after an error or a dry run. A dry run records the request in result instead.
func (c *Call) Send(
	ctx context.Context,
	result *Result,
	plan *Plan,
	build func() v1alpha1.Request,
	write func(v1alpha1.Request) error,
) (*v1alpha1.Request, error) {
	result.Plan = plan.Lines
	if err := c.askUnlessDry(ctx, plan); err != nil {
		return nil, err
	}

	request := build()
	sent, err := c.writeOrShow(result, plan, request.String(), func() error { return write(request) })
	if sent {
		return &request, nil
	}

	if err == nil {
		result.Request = request
	}

	return nil, err
}

func (c *Call) askUnlessDry(ctx context.Context, plan *Plan) error {
	if c.Dry() {
		return c.CheckMayPlan(ctx, plan)
	}

	return c.Ask(ctx, plan)
}

// writeOrShow calls write unless this is a client-side dry run, and shows the plan after a dry run of either kind.
// It reports whether the change was made.
func (c *Call) writeOrShow(result *Result, plan *Plan, preview string, write func() error) (bool, error) {
	if c.DryRun != DryRunClient {
		if err := write(); err != nil {
			return false, err
		}
	}

	if c.Dry() {
		c.ShowDryRun(plan, result, preview)
	}

	return !c.Dry(), nil
}
