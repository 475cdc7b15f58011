package database

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// The status names a cutover before a replica hears of it, and until that replica has said that it will
// not recover the database.
// So without one in the status, no replica can have opened the database of an import that follows.

// cutoverPollInterval is the delay between polls while the source may be closed.
const cutoverPollInterval = time.Second

// cutover is one pass over the cutover of a running import.
type cutover struct {
	restorePass
	// request is nil unless a cutover is asked for and has no final result.
	request *v1alpha1.Request
}

func newCutover(p restorePass) cutover {
	c := cutover{restorePass: p}
	if q, _ := declared.Request(p.db); q != nil && q.Kind == v1alpha1.RequestCutover {
		c.request = q
	}

	return c
}

// refuseCutover is the result of a cutover of a database that does not follow a source.
func refuseCutover(db *v1alpha1.SQLServerDatabase, q *v1alpha1.Request) *v1alpha1.LastRequestStatus {
	return declared.Answer(q, v1alpha1.RequestRefused, v1alpha1.ReasonNotFollowing,
		fmt.Sprintf("database %s does not follow a source; a cutover ends an import with importFrom.follow",
			db.DatabaseName()))
}

func (c cutover) followsSource() bool { return !c.isWithdrawn() && c.db.Spec.ImportFrom.Follow }

// cannotHaveRecovered reports whether no replica can have recovered the database. A request counts too, because
// the status can be out of date.
func (c cutover) cannotHaveRecovered() bool {
	return c.followsSource() && c.request == nil && c.status.Import.Cutover == nil
}

// beginIfReady writes the statement for the source. That closes the source, so it is given only once the copy keeps up.
func (c cutover) beginIfReady() (_ outcome, begins bool) {
	i := c.status.Import
	if c.request == nil || !c.followsSource() || i.Cutover != nil || i.Stage != v1alpha1.ImportFollowing ||
		(storedReadyCondition(c.db).Reason != v1alpha1.ReasonFollowing && !c.request.AllowDataLoss) {
		return outcome{}, false
	}

	tag := fmt.Sprintf("%.5x", sha256.Sum256([]byte(c.status.ID+"\x00"+c.request.ID)))
	name := "cutover " + tag
	i.Cutover = &v1alpha1.ImportCutoverStatus{
		BackupName:  name,
		RequestedAt: c.now,
		Undo:        tsql.OpenSourceManually(c.status.Database),
		Statement:   tsql.CloseSourceManually(c.status.Database, name, "cutover_"+tag+".trn"),
	}
	o := c.addToOutcome(outcome{
		restore: c.status,
		ready:   storedReadyCondition(c.db),
	}, &backup.ImportReport{Following: true})
	o.requeueAfter = nextStepDelay

	return o, true
}

// buildCutoverTask is nil unless the status has a cutover that is still asked for.
func (c cutover) buildCutoverTask() *ag.ImportCutover {
	if c.request == nil || c.status.Import.Cutover == nil {
		return nil
	}

	return &ag.ImportCutover{BackupName: c.status.Import.Cutover.BackupName, AllowDataLoss: c.request.AllowDataLoss}
}

// addToOutcome adds the state of the cutover to an outcome. report is nil if the replica was not asked.
func (c cutover) addToOutcome(o outcome, report *backup.ImportReport) outcome {
	report = cmp.Or(report, &backup.ImportReport{})
	i := c.status.Import
	switch {
	case c.request == nil:
		return c.endWithoutRequest(o, report)
	case c.status.Phase == v1alpha1.RestoreDone && i.Cutover != nil:
		o.request = declared.Answer(c.request, v1alpha1.RequestDone, "", o.ready.Message)
	case !c.followsSource() && !c.isWithdrawn():
		o.request = refuseCutover(c.db, c.request)
	case c.status.Phase != v1alpha1.RestoreRunning:
		o.request = declared.Answer(c.request, v1alpha1.RequestFailed, o.ready.Reason, o.ready.Message)
	case i.Cutover == nil:
		o.request = declared.Answer(c.request, v1alpha1.RequestRunning, o.ready.Reason,
			"the cutover begins when the copy keeps up with its source: "+o.ready.Message)
		o.requeueAfter = min(o.requeueAfter, taskPollInterval)
	default:
		if report.Following {
			o.ready = declared.No(v1alpha1.ReasonWaitingForLastBackup, c.waitingMessage(report))
		}

		o.request = declared.Answer(c.request, v1alpha1.RequestRunning, o.ready.Reason, o.ready.Message)
		o.requeueAfter = min(o.requeueAfter, cutoverPollInterval)
	}

	return o
}

func (c cutover) waitingMessage(report *backup.ImportReport) string {
	if c.request.AllowDataLoss {
		return "the database is opened once it has the backups that it can reach"
	}

	x := c.status.Import.Cutover

	return fmt.Sprintf("%s"+advice.OnTheSource+", run this statement, and copy its file to the others: %s",
		cmp.Or(report.Waits, foreign.NoTail(x.BackupName)), x.Statement)
}

// endWithoutRequest ends a cutover whose request was removed.
func (c cutover) endWithoutRequest(o outcome, report *backup.ImportReport) outcome {
	i := c.status.Import
	last := c.db.Status.LastRequest

	result := v1alpha1.RequestCancelled
	message := "the request was removed"
	switch {
	case i.Cutover == nil:
	case c.status.Phase == v1alpha1.RestoreDone:
		result = v1alpha1.RequestDone
		message = o.ready.Message
	case !report.Following && c.status.Phase == v1alpha1.RestoreRunning:
		return o
	default:
		message += "; if its statement has closed the source, this opens it again: " + i.Cutover.Undo
		i.Cutover = nil
	}

	if last != nil && last.Kind == string(v1alpha1.RequestCutover) && last.Result == v1alpha1.RequestRunning {
		o.request = declared.Answer(&v1alpha1.Request{ID: last.ID, Kind: v1alpha1.RequestCutover}, result, "", message)
	}

	return o
}
