//go:build linux

package serverobjects

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Jobs and messages are copied like logins, in the same rounds. A job must run only on the primary, so its copies are
// disabled, and each server records which of them to enable when it is promoted.

// jobsInterval is how often the primary reads its jobs and messages, which are larger than logins and
// change less often.
const jobsInterval = 15 * time.Second

// jobsTimeout limits the time that the primary spends on jobs and messages in one round.
const jobsTimeout = 30 * time.Second

// jobCopier copies jobs and messages. Only the copy loop uses it, so it needs no lock.
type jobCopier struct {
	*local.Server
	// askOthers returns the lists of the other replicas, and the names of those that do not respond.
	askOthers func(ctx context.Context, epoch int64) (others []objectsync.List, silent []string)
	state     jobCopies
}

// jobCopies is the copy loop's state for jobs and messages.
type jobCopies struct {
	// seen is the result of the last read as the primary, made at the time at. It is valid only if known is true.
	seen   serverJobs
	known  bool
	readAt time.Duration
	// uncopied lists the primary's objects that are not copied to the secondaries.
	uncopied objectsync.Uncopied
	// problem is the error from recovering or enabling jobs after the last read.
	problem error
	// primaryJobsDisabled is true once the jobs that run only on the primary were disabled, since the
	// last start or demotion.
	primaryJobsDisabled bool
	// primaryJobs holds the primary's jobs as this secondary last received them.
	primaryJobs []ag.Job
}

// jobMode returns the configured mode for jobs that differ from the primary's. The default is Report.
func (jc *jobCopier) jobMode() objectsync.Mode {
	return cmp.Or(objectsync.Mode(jc.CurrentConfig().ServerObjects.Jobs), objectsync.Report)
}

func (jc *jobCopier) jobRecords() (jobs, messages objectsync.Record) {
	o := jc.Objects.Get()
	if o.Group != jc.Config.UID {
		return jobs, messages
	}

	return o.Jobs, o.Messages
}

func (jc *jobCopier) rememberJobs(jobs, messages objectsync.Record) error {
	if o := jc.Objects.Get(); o.Group == jc.Config.UID &&
		reflect.DeepEqual(o.Jobs, jobs) &&
		reflect.DeepEqual(o.Messages, messages) {
		return nil
	}

	return jc.Objects.Update(func(o *volume.Objects) {
		o.BelongTo(jc.Config.UID)
		o.Jobs = jobs
		o.Messages = messages
	})
}

// watchJobs reads the jobs and messages on the primary and adds them to list. After a promotion it also
// enables the jobs.
func (jc *jobCopier) watchJobs(
	ctx context.Context,
	c mssql.Conn,
	w objectsync.Watched,
	list *objectsync.List,
	fresh bool,
) error {
	k := &jc.state
	k.primaryJobsDisabled = false
	k.primaryJobs = nil
	ctx, cancel := context.WithTimeout(ctx, jobsTimeout)
	defer cancel()

	jobs, messages := jc.jobRecords()
	if now := jc.Clock.Now().Mono; !k.known ||
		fresh ||
		(jobs.Follows && len(jobs.Waiting) > 0) ||
		now-k.readAt >= jobsInterval {
		seen, err := readJobs(ctx, c)
		if err != nil {
			return err
		}

		var problem error
		w.FirstSinceStart = !k.known

		jobs = updateNamedRecord(jc, objectsync.Jobs, jc.jobMode(), jobs, w, k.seen.jobs, seen.jobs)
		messages = updateNamedRecord(
			jc, objectsync.Messages, jc.LoginMode(), messages, w, k.seen.messages, seen.messages,
		)
		if (jobs.Begun && !jobs.Complete) || (messages.Begun && !messages.Complete) {
			seen, jobs, messages, problem = jc.recoverJobs(ctx, c, seen, jobs, messages)
		}

		if jobs.Follows {
			jobs.Waiting, err = enableJobs(ctx, c, &seen, jobs.Waiting)
			err = errors.Join(err, jc.setUpChangeCapture(ctx, c, seen))
			jobs.Follows = err != nil
			problem = errors.Join(problem, err)
		} else if err := jc.rememberCapture(objectsync.Capture{Known: true, Jobs: seen.capture}); err != nil {
			return err
		}

		if err := jc.rememberJobs(jobs, messages); err != nil {
			return err
		}

		k.seen = seen
		k.known = true
		k.readAt = now

		k.problem = problem
		uncopied, err := readUncopied(ctx, c, seen.master)
		if jc.LogOnce("objects that are not copied", err); err == nil {
			k.uncopied = uncopied
		}
	}

	list.Jobs, list.Messages = objectsync.Jobs.Tell(jobs, objectsync.Due(k.seen.jobs, jobs)),
		objectsync.Messages.Tell(messages, k.seen.messages)
	list.Capture, list.Master = jc.lastCapture(), objectsync.Used(k.seen.jobs, k.seen.master)
	list.Uncopied = k.uncopied.Names
	list.Inventory = k.uncopied.Inventory

	return k.problem
}

// updateNamedRecord returns the record of one object type (jobs or messages), updated with the latest read. In Report
// mode it resets the record, except for Waiting and Follows.
func updateNamedRecord[T any](
	jc *jobCopier,
	sort objectsync.Sort[T],
	mode objectsync.Mode,
	r objectsync.Record,
	w objectsync.Watched,
	before, now []T,
) objectsync.Record {
	if mode == objectsync.Report {
		return objectsync.Record{Waiting: r.Waiting, Follows: r.Follows}
	}

	r, held := sort.Watch(r, w, before, now)
	if len(held) > 0 {
		jc.Log.Warn("Jobs or messages have disappeared, and stay on the other replicas: too many at once, "+
			"or this primary may be none any more", "names", held)
	}

	return r
}

// recoverJobs recreates the jobs and messages that this primary lacks after a start, from the lists of
// the other replicas.
func (jc *jobCopier) recoverJobs(
	ctx context.Context,
	c mssql.Conn,
	seen serverJobs,
	jobs, messages objectsync.Record,
) (serverJobs, objectsync.Record, objectsync.Record, error) {
	others, silent := jc.askOthers(ctx, jobs.Epoch)
	if len(silent) > 0 &&
		!slices.ContainsFunc(others, func(l objectsync.List) bool { return l.Jobs.Complete || l.Messages.Complete }) {
		return seen, jobs, messages, fmt.Errorf(
			"the primary may lack jobs or messages that a replica has which does not respond: %s",
			strings.Join(silent, ", "),
		)
	}

	var theirJobs []objectsync.Named[ag.Job]
	var theirMessages []objectsync.Named[ag.UserMessage]
	for _, o := range others {
		theirJobs = append(theirJobs, o.Jobs)
		theirMessages = append(theirMessages, o.Messages)
	}

	var lostJobs []ag.Job
	var lostMessages []ag.UserMessage

	if jobs.Begun {
		lostJobs, jobs = objectsync.Jobs.Recover(jobs, seen.jobs, theirJobs)
	}

	if messages.Begun {
		lostMessages, messages = objectsync.Messages.Recover(messages, seen.messages, theirMessages)
	}

	if len(lostJobs)+len(lostMessages) == 0 {
		return seen, jobs, messages, nil
	}

	here, err := readLogins(ctx, c)
	if err != nil {
		return seen, jobs, messages, err
	}

	for _, x := range lostMessages {
		if err := c.Exec(ctx, tsql.AddMessage(x)); err != nil {
			jc.Log.Warn("Message could not be brought back", "message", x.Number, "err", err.Error())
		}
	}

	for _, j := range lostJobs {
		err := writeJob(ctx, c, objectsync.Change[ag.Job]{New: &j}, here.Logins)
		if err == nil && j.Enabled {
			err = enableJob(ctx, c, j)
		}

		if err != nil {
			jc.Log.Warn("Job could not be brought back", "job", j.Name, "err", err.Error())
			continue
		}

		jc.Log.Info("Job was brought back", "job", j.Name)
	}

	seen, err = readJobs(ctx, c)

	return seen, jobs, messages, err
}

// followJobs applies the primary's messages and jobs to this server and returns the remaining differences, first those
// of messages. It writes this server's jobs and messages to told.
func (jc *jobCopier) followJobs(
	ctx context.Context,
	c mssql.Conn,
	list objectsync.List,
	own []ag.Login,
	told *objectsync.List,
) (texts []ag.LoginDifference, differ []string, err error) {
	if err := jc.rememberCapture(list.Capture); err != nil {
		return nil, nil, err
	}

	seen, err := readJobs(ctx, c)
	if err != nil {
		return nil, nil, err
	}

	jobs, messages := jc.jobRecords()
	newTexts, texts, messages := objectsync.Messages.Plan(
		list.Messages, list.Epoch, seen.messages, messages, jc.LoginMode(),
	)

	newJobs, others, jobs := objectsync.Jobs.Plan(list.Jobs, list.Epoch, seen.jobs, jobs, jc.jobMode())
	jobs.Follows = true
	if err := jc.rememberJobs(jobs, messages); err != nil {
		return nil, nil, err
	}

	for _, x := range newTexts {
		if err := writeMessage(ctx, c, x); err != nil {
			texts = append(texts, ag.LoginDifference{
				Login: objectsync.Messages.Name(*cmp.Or(x.New, x.Old)),
				What:  "cannot be copied: " + err.Error(),
			})
		}
	}

	for _, x := range newJobs {
		if err := writeJob(ctx, c, x, own); err != nil {
			others = append(others, ag.LoginDifference{
				Login: cmp.Or(x.New, x.Old).Name,
				What:  "cannot be copied: " + err.Error(),
			})
		}
	}

	if len(newTexts)+len(newJobs) > 0 {
		if seen, err = readJobs(ctx, c); err != nil {
			return nil, nil, err
		}
	}

	jobs.Complete = jobs.Begun && list.Jobs.Complete
	messages.Complete = messages.Begun && list.Messages.Complete
	if jc.jobMode() == objectsync.Report {
		err = jc.rememberJobs(jobs, messages)
	} else { // disablePrimaryOnlyJobs retries a failure in each round and reports the error
		k := &jc.state
		k.primaryJobs = list.Jobs.Objects
		k.primaryJobsDisabled = jc.disableJobs(ctx, c, seen, jobs, messages, k.primaryJobs) == nil
	}

	jobs, _ = jc.jobRecords()
	told.Jobs, told.Messages = objectsync.Jobs.Tell(jobs, objectsync.Running(seen.jobs, jobs)),
		objectsync.Messages.Tell(messages, seen.messages)

	for _, d := range others {
		differ = append(differ, d.Login+" "+d.What)
	}

	if lacks := objectsync.Lacking(list.Master, seen.master); len(lacks) > 0 && len(seen.master) < tsql.MaxInMaster {
		differ = append(differ, "master lacks "+objectsync.Some(lacks)+", which jobs use")
	}

	if len(list.Uncopied) > 0 || list.Inventory.Known {
		here, unread := readUncopied(ctx, c, seen.master)
		if jc.LogOnce("objects that are not copied", unread); unread == nil {
			differ = append(differ,
				here.Differences(objectsync.Uncopied{Names: list.Uncopied, Inventory: list.Inventory}, list.Master)...)
		}
	}

	return texts, differ, err
}

func writeMessage(ctx context.Context, c mssql.Conn, x objectsync.Change[ag.UserMessage]) error {
	if x.New == nil {
		return c.Exec(ctx, tsql.DropMessage(*x.Old))
	}

	return c.Exec(ctx, tsql.AddMessage(*x.New))
}

// writeJob applies one change. It does not copy a job whose owner is missing, because under another owner
// the job might have more rights.
func writeJob(ctx context.Context, c mssql.Conn, x objectsync.Change[ag.Job], logins []ag.Login) error {
	if x.New == nil {
		return c.Exec(ctx, tsql.DropJob(x.Old.Name))
	}

	i := slices.IndexFunc(logins, func(l ag.Login) bool { return l.SID == x.New.Owner && l.Kind != ag.LoginRole })
	if i < 0 {
		return fmt.Errorf("its owner %s is not a login here", cmp.Or(x.New.OwnerName, "0x"+x.New.Owner))
	}

	return execSecret(ctx, c, tsql.WriteJob(*x.New, logins[i].Name, x.Old))
}
