package change

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// Dry tells whether this is a dry run of either kind.
func (f *Flags) Dry() bool { return f.DryRun != DryRunNone }

// Apply shows the plan, asks, and writes. A dry run does not ask: on the client it prints would in place of writing,
// and on the server write must only validate, as Patch and Create do. Apply returns false after a dry run or an error.
func (c *Call) Apply(r *Result, p *Plan, would string, write func() error) (applied bool, err error) {
	if err := c.askUnlessDry(p); err != nil {
		return false, err
	}

	return c.writeOrShow(r, p, would, write)
}

// Propose is Apply for a change that the API server cannot validate. The caller makes the change if
// Propose returns true.
func (c *Call) Propose(r *Result, p *Plan) (confirmed bool, err error) {
	return c.Apply(r, p, "", func() error { return nil })
}

// Send is Apply for a request to any object, which is built after the confirmation. It returns nil after
// a dry run or an error.
func (c *Call) Send(
	r *Result,
	p *Plan,
	build func() v1alpha1.Request,
	write func(v1alpha1.Request) error,
) (*v1alpha1.Request, error) {
	r.Plan = p.Lines
	if err := c.askUnlessDry(p); err != nil {
		return nil, err
	}

	q := build()
	sent, err := c.writeOrShow(r, p, q.String(), func() error { return write(q) })
	if sent {
		return &q, nil
	}

	if err == nil {
		r.Request = q
	}

	return nil, err
}

func (c *Call) askUnlessDry(p *Plan) error {
	if c.Dry() {
		return nil
	}

	return c.Ask(p)
}

func (c *Call) writeOrShow(r *Result, p *Plan, would string, write func() error) (bool, error) {
	if c.DryRun != DryRunClient {
		if err := write(); err != nil {
			return false, err
		}
	}

	if c.Dry() {
		c.ShowDryRun(p, r, would)
	}

	return !c.Dry(), nil
}
