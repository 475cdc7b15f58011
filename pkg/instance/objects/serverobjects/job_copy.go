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
	// seen is the result of the last read as the primary, made at readAt. It is valid only if known is true.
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

// jobRecords returns the stored records of jobs and messages, or empty ones if they belong to another resource.
func (jc *jobCopier) jobRecords() (jobs, messages objectsync.Record) {
	o := jc.Objects.Get()
	if o.Group != jc.Config.UID {
		return jobs, messages
	}

	return o.Jobs, o.Messages
}

// rememberJobs stores the records of jobs and messages on the volume, if they have changed.
func (jc *jobCopier) rememberJobs(jobs, messages objectsync.Record) error {
	if o := jc.Objects.Get(); o.Group == jc.Config.UID &&
		reflect.DeepEqual(o.Jobs, jobs) &&
		reflect.DeepEqual(o.Messages, messages) {
		return nil
	}

	return jc.Objects.Update(func(o *volume.Objects) {
		o.SetOwner(jc.Config.UID)
		o.Jobs = jobs
		o.Messages = messages
	})
}

// watchJobs reads the jobs and messages on the primary and adds them to list. After a promotion it also
// enables the jobs.
func (jc *jobCopier) watchJobs(
	ctx context.Context,
	conn mssql.Conn,
	watched objectsync.Reading,
	list *objectsync.List,
	fresh bool,
) error {
	state := &jc.state
	state.primaryJobsDisabled = false
	state.primaryJobs = nil
	ctx, cancel := context.WithTimeout(ctx, jobsTimeout)
	defer cancel()

	jobs, messages := jc.jobRecords()
	now := jc.Clock.Now().Mono

	hasJobsToEnable := jobs.Follows && len(jobs.Waiting) > 0
	isStale := !state.known || now-state.readAt >= jobsInterval
	if fresh || hasJobsToEnable || isStale {
		seen, err := readJobs(ctx, conn)
		if err != nil {
			return err
		}

		var problem error
		watched.FirstSinceStart = !state.known

		jobs = updateNamedRecord(jc, objectsync.Jobs, jc.jobMode(), jobs, watched, state.seen.jobs, seen.jobs)
		messages = updateNamedRecord(
			jc, objectsync.Messages, jc.LoginMode(), messages, watched, state.seen.messages, seen.messages,
		)

		mayLackJobs := jobs.Begun && !jobs.Complete
		mayLackMessages := messages.Begun && !messages.Complete
		if mayLackJobs || mayLackMessages {
			seen, jobs, messages, problem = jc.recoverJobs(ctx, conn, seen, jobs, messages)
		}

		if jobs.Follows { // this server was a secondary, and has not enabled all of the primary's jobs yet
			jobs.Waiting, err = enableJobs(ctx, conn, &seen, jobs.Waiting)
			err = errors.Join(err, jc.setUpChangeCapture(ctx, conn, seen))
			jobs.Follows = err != nil
			problem = errors.Join(problem, err)
		} else if err := jc.rememberCapture(objectsync.Capture{Known: true, Jobs: seen.capture}); err != nil {
			return err
		}

		if err := jc.rememberJobs(jobs, messages); err != nil {
			return err
		}

		state.seen = seen
		state.known = true
		state.readAt = now

		state.problem = problem
		uncopied, err := readUncopied(ctx, conn, seen.master)
		jc.LogOnce("objects that are not copied", err)

		if err == nil {
			state.uncopied = uncopied
		}
	}

	list.Jobs = objectsync.Jobs.ListForPeers(jobs, objectsync.JobsForNextPrimary(state.seen.jobs, jobs))
	list.Messages = objectsync.Messages.ListForPeers(messages, state.seen.messages)
	list.Capture = jc.lastCapture()
	list.Master = objectsync.MasterObjectsUsedByJobs(state.seen.jobs, state.seen.master)
	list.Uncopied = state.uncopied.Names
	list.Inventory = state.uncopied.Inventory

	return state.problem
}

// updateNamedRecord returns the record of one object type (jobs or messages), updated with the latest read. In Report
// mode it resets the record, except for Waiting and Follows.
func updateNamedRecord[T any](
	jc *jobCopier,
	sort objectsync.ObjectKind[T],
	mode objectsync.Mode,
	record objectsync.Record,
	watched objectsync.Reading,
	before, now []T,
) objectsync.Record {
	if mode == objectsync.Report {
		return objectsync.Record{Waiting: record.Waiting, Follows: record.Follows}
	}

	record, vanished := sort.RecordReading(record, watched, before, now)
	if len(vanished) > 0 {
		jc.Log.Warn("Jobs or messages have disappeared, and stay on the other replicas: too many at once, "+
			"or this primary may be none any more", "names", vanished)
	}

	return record
}

// recoverJobs recreates the jobs and messages that this primary lacks after a start, from the lists of
// the other replicas.
func (jc *jobCopier) recoverJobs(
	ctx context.Context,
	conn mssql.Conn,
	seen serverJobs,
	jobs, messages objectsync.Record,
) (serverJobs, objectsync.Record, objectsync.Record, error) {
	others, unreachable := jc.askOthers(ctx, jobs.Epoch)
	isComplete := func(list objectsync.List) bool { return list.Jobs.Complete || list.Messages.Complete }
	if len(unreachable) > 0 && !slices.ContainsFunc(others, isComplete) {
		return seen, jobs, messages, fmt.Errorf(
			"the primary may lack jobs or messages that a replica has which does not respond: %s",
			strings.Join(unreachable, ", "),
		)
	}

	var theirJobs []objectsync.ObjectList[ag.Job]
	var theirMessages []objectsync.ObjectList[ag.UserMessage]
	for _, other := range others {
		theirJobs = append(theirJobs, other.Jobs)
		theirMessages = append(theirMessages, other.Messages)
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

	here, err := readLogins(ctx, conn)
	if err != nil {
		return seen, jobs, messages, err
	}

	for _, message := range lostMessages {
		if err := conn.Exec(ctx, tsql.AddMessage(message)); err != nil {
			jc.Log.Warn("Message could not be brought back", "message", message.Number, "err", err.Error())
		}
	}

	for _, job := range lostJobs {
		err := writeJob(ctx, conn, objectsync.Change[ag.Job]{New: &job}, here.Logins)
		if err == nil && job.Enabled {
			err = enableJob(ctx, conn, job)
		}

		if err != nil {
			jc.Log.Warn("Job could not be brought back", "job", job.Name, "err", err.Error())
			continue
		}

		jc.Log.Info("Job was brought back", "job", job.Name)
	}

	seen, err = readJobs(ctx, conn)

	return seen, jobs, messages, err
}

// followJobs applies the primary's messages and jobs to this server, and returns the differences that remain. It writes
// this server's jobs and messages to ownList.
func (jc *jobCopier) followJobs(
	ctx context.Context,
	conn mssql.Conn,
	list objectsync.List,
	logins []ag.Login,
	ownList *objectsync.List,
) (messageDiffs []ag.LoginDifference, jobDiffs []string, err error) {
	if err := jc.rememberCapture(list.Capture); err != nil {
		return nil, nil, err
	}

	seen, err := readJobs(ctx, conn)
	if err != nil {
		return nil, nil, err
	}

	jobs, messages := jc.jobRecords()
	messageChanges, messageDiffs, messages := objectsync.Messages.Plan(
		list.Messages, list.Epoch, seen.messages, messages, jc.LoginMode(),
	)

	jobChanges, unresolvedJobs, jobs := objectsync.Jobs.Plan(list.Jobs, list.Epoch, seen.jobs, jobs, jc.jobMode())
	jobs.Follows = true
	if err := jc.rememberJobs(jobs, messages); err != nil {
		return nil, nil, err
	}

	for _, change := range messageChanges {
		if err := writeMessage(ctx, conn, change); err != nil {
			messageDiffs = append(messageDiffs, ag.LoginDifference{
				Login: objectsync.Messages.Name(*cmp.Or(change.New, change.Old)),
				What:  "cannot be copied: " + err.Error(),
			})
		}
	}

	for _, change := range jobChanges {
		if err := writeJob(ctx, conn, change, logins); err != nil {
			unresolvedJobs = append(unresolvedJobs, ag.LoginDifference{
				Login: cmp.Or(change.New, change.Old).Name,
				What:  "cannot be copied: " + err.Error(),
			})
		}
	}

	if len(messageChanges)+len(jobChanges) > 0 {
		if seen, err = readJobs(ctx, conn); err != nil {
			return nil, nil, err
		}
	}

	jobs.Complete = jobs.Begun && list.Jobs.Complete
	messages.Complete = messages.Begun && list.Messages.Complete
	if jc.jobMode() == objectsync.Report {
		err = jc.rememberJobs(jobs, messages)
	} else { // disablePrimaryOnlyJobs retries a failure in each round and reports the error
		state := &jc.state
		state.primaryJobs = list.Jobs.Objects
		state.primaryJobsDisabled = jc.disableJobs(ctx, conn, seen, jobs, messages, state.primaryJobs) == nil
	}

	jobs, _ = jc.jobRecords()
	ownList.Jobs = objectsync.Jobs.ListForPeers(jobs, objectsync.JobsAsIfPrimary(seen.jobs, jobs))
	ownList.Messages = objectsync.Messages.ListForPeers(messages, seen.messages)

	for _, d := range unresolvedJobs {
		jobDiffs = append(jobDiffs, d.Login+" "+d.What)
	}

	jobDiffs = append(jobDiffs, jc.compareUncopied(ctx, conn, list, seen)...)

	return messageDiffs, jobDiffs, err
}

// compareUncopied describes how this server differs from the primary in the objects that are not copied, such as those
// in master that jobs use.
func (jc *jobCopier) compareUncopied(
	ctx context.Context,
	conn mssql.Conn,
	primaryList objectsync.List,
	seen serverJobs,
) (differences []string) {
	lacks := objectsync.MissingFrom(primaryList.Master, seen.master)
	if len(lacks) > 0 && len(seen.master) < tsql.MaxInMaster { // at that limit, the local list may be incomplete
		differences = append(differences, "master lacks "+objectsync.JoinNames(lacks)+", which jobs use")
	}

	if len(primaryList.Uncopied) == 0 && !primaryList.Inventory.Known {
		return differences
	}

	here, err := readUncopied(ctx, conn, seen.master)
	jc.LogOnce("objects that are not copied", err)

	if err != nil {
		return differences
	}

	onPrimary := objectsync.Uncopied{Names: primaryList.Uncopied, Inventory: primaryList.Inventory}

	return append(differences, here.Differences(onPrimary, primaryList.Master)...)
}

func writeMessage(ctx context.Context, conn mssql.Conn, change objectsync.Change[ag.UserMessage]) error {
	if change.New == nil {
		return conn.Exec(ctx, tsql.DropMessage(*change.Old))
	}

	return conn.Exec(ctx, tsql.AddMessage(*change.New))
}

// writeJob applies one change. It does not copy a job whose owner is missing, because under another owner
// the job might have more rights.
func writeJob(ctx context.Context, conn mssql.Conn, change objectsync.Change[ag.Job], logins []ag.Login) error {
	if change.New == nil {
		return conn.Exec(ctx, tsql.DropJob(change.Old.Name))
	}

	i := slices.IndexFunc(logins, func(l ag.Login) bool { return l.SID == change.New.Owner && l.Kind != ag.LoginRole })
	if i < 0 {
		return fmt.Errorf("its owner %s is not a login here", cmp.Or(change.New.OwnerName, "0x"+change.New.Owner))
	}

	return execSecret(ctx, conn, tsql.WriteJob(*change.New, logins[i].Name, change.Old))
}
