package jobs

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/errs"
)

// job finds the job of @job_id or @job_name and gives a copy that may be changed, unless the agent is starting.
func (c *Call) job() (*engine.Job, error) {
	j, err := c.named()
	if err == nil && c.in.AgentStarting() {
		return nil, errs.New(14258, 16, 1,
			"Cannot perform this operation while SQLServerAgent is starting. Try again later.")
	}

	return j, err
}

func (c *Call) named() (*engine.Job, error) {
	switch {
	case c.has("@job_id") == c.has("@job_name"):
		return nil, errs.New(14294, 16, 1, "Supply either @job_id or @job_name to identify the job.")
	case c.has("@job_id"):
		v := c.value("@job_id", sqltypes.TGUID)
		if c.err != nil {
			return nil, c.err
		}

		for _, j := range c.a.Jobs {
			if sqltypes.NewGUID(j.ID).Format() == v.Format() {
				return copyJob(j), nil
			}
		}

		return nil, noSuch("@job_id", v.Format())
	}

	name := c.string("@job_name")
	if j := c.jobNamed(name); j != nil {
		return copyJob(j), nil
	}

	return nil, noSuch("@job_name", name)
}

func (c *Call) jobNamed(name string) *engine.Job {
	for _, j := range c.a.Jobs {
		if sqltypes.EqualText(j.Name, name) {
			return j
		}
	}

	return nil
}

func copyJob(j *engine.Job) *engine.Job {
	n := *j
	n.Steps = slices.Clone(j.Steps)
	n.Schedules = slices.Clone(j.Schedules)

	return &n
}

// put stores a job that was changed.
func (c *Call) put(j *engine.Job) error {
	if c.err != nil {
		return c.err
	}

	j.Modified = c.in.WallTime()
	j.Version++
	c.in.ChangeAgent(c.id, func(a *engine.Agent) { a.PutJob(j) })

	return nil
}

// jobOptions are what sp_add_job and sp_update_job have in common.
func (c *Call) jobOptions(j *engine.Job) error {
	c.flag("@enabled", &j.Enabled)
	c.text("@description", &j.Description)
	c.num("@start_step_id", &j.StartStep)
	c.num("@notify_level_eventlog", &j.NotifyEventLog)
	c.num("@notify_level_email", &j.NotifyEmail)
	c.num("@delete_level", &j.DeleteLevel)

	if c.has("@category_name") {
		name := c.string("@category_name")

		i := slices.IndexFunc(c.a.Categories, func(x *engine.Category) bool {
			return x.Class == 1 && sqltypes.EqualText(x.Name, name)
		})
		if i < 0 {
			return errs.New(14234, 16, 1,
				"The specified '@category_name' is invalid (valid values are returned by sp_help_category).")
		}

		j.Category = c.a.Categories[i].ID
	}

	if name := c.string("@notify_email_operator_name"); name == "" && c.has("@notify_email_operator_name") {
		j.EmailOperator = 0
	} else if name != "" {
		i := slices.IndexFunc(c.a.Operators, func(x *engine.Operator) bool { return sqltypes.EqualText(x.Name, name) })
		if i < 0 {
			return errs.New(14234, 16, 1,
				"The specified '@notify_email_operator_name' is invalid (valid values are returned by "+
					"sp_help_operator).")
		}

		j.EmailOperator = c.a.Operators[i].ID
	}

	return c.owner(&j.Owner)
}

func (c *Call) addJob() error {
	name := strings.TrimSpace(c.string("@job_name"))
	if c.jobNamed(name) != nil {
		return alreadyThere("@job_name", name)
	}

	in := c.in
	j := &engine.Job{
		ID:             in.NewGUID(),
		Name:           name,
		Description:    "No description available.",
		Enabled:        true,
		StartStep:      1,
		NotifyEventLog: 2,
		Owner:          in.LoginSID(c.id),
		Created:        in.WallTime(),
	}
	if err := c.jobOptions(j); err != nil {
		return err
	}

	c.Outputs["@job_id"] = sqltypes.NewGUID(j.ID)

	return c.put(j)
}

func (c *Call) updateJob() error {
	j, err := c.job()
	if err != nil {
		return err
	}

	if c.has("@new_name") {
		name := c.string("@new_name")
		if o := c.jobNamed(name); o != nil && o.ID != j.ID {
			return alreadyThere("@new_name", name)
		}

		j.Name = name
	}

	if err := c.jobOptions(j); err != nil {
		return err
	}

	c.givenAway(j)

	return c.put(j)
}

func (c *Call) deleteJob() error {
	j, err := c.job()
	if err != nil {
		return err
	}

	unused := true
	c.flag("@delete_unused_schedule", &unused)
	c.in.ChangeAgent(c.id, func(a *engine.Agent) {
		a.DropJob(j.ID)

		if unused {
			a.DropSchedules(func(s *engine.Schedule) bool {
				return slices.Contains(j.Schedules, s.ID) && a.Users(s.ID) == 0
			})
		}
	})

	return c.err
}

// local tells whether @server_name is this server.
func (c *Call) local() error {
	name := "(LOCAL)"
	c.text("@server_name", &name)

	if !strings.EqualFold(name, "(local)") && !sqltypes.EqualText(name, c.in.ServerName()) {
		return noSuch("@server_name", name)
	}

	return nil
}

func (c *Call) addServer() error {
	j, err := c.job()
	if err == nil {
		err = c.local()
	}

	if err != nil {
		return err
	}

	if j.Local {
		return errs.New(14269, 16, 1, "Job '%s' is already targeted at server '%s'.", j.Name, c.in.ServerName())
	}

	j.Local = true

	return c.put(j)
}

func (c *Call) deleteServer() error {
	j, err := c.job()
	if err == nil {
		err = c.local()
	}

	if err != nil {
		return err
	}

	if !j.Local {
		return errs.New(14270, 16, 1, "Job '%s' is not currently targeted at server '%s'.", j.Name, c.in.ServerName())
	}

	j.Local = false

	return c.put(j)
}

func (c *Call) startJob() error {
	j, err := c.job()
	if err != nil {
		return err
	}

	step := 0
	if c.has("@step_name") {
		name := c.string("@step_name")
		step = 1 + slices.IndexFunc(j.Steps, func(s engine.JobStep) bool { return sqltypes.EqualText(s.Name, name) })
		if step == 0 {
			return noSuch("@step_name", name)
		}
	}

	if err := c.in.StartJob(c.now, c.id, j.ID, step); err != nil {
		return err
	}

	c.tell(sqltypes.Errf(14243, 0, 1, "Job '%s' started successfully.", j.Name))

	return nil
}

func (c *Call) stopJob() error {
	j, err := c.job()
	if err != nil {
		return err
	}

	if err := c.in.StopJob(c.now, c.id, j.ID); err != nil {
		return err
	}

	c.tell(sqltypes.Errf(14254, 0, 1, "Job '%s' stopped successfully.", j.Name))

	return nil
}
