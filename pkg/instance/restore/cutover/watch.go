//go:build linux

package cutover

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// quietPeriod is how long no client may have been seen before the last backups begin. Nodes need a
	// moment to stop routing.
	quietPeriod = time.Second
	// retryPause is the pause before backups that have failed are tried again.
	retryPause = 5 * time.Second
)

// activeClosure is the state of one closure in this run of the instance manager.
type activeClosure struct {
	*Closer
	session *local.SysadminSession
	state   backup.Closing
	// nextCheckAt is the monotonic time at which the last backups are checked again, while the closure waits for that.
	nextCheckAt time.Duration
	// refuseFrom is the monotonic time from which on even an obstacle that may pass is a refusal. It is zero until the
	// first check.
	refuseFrom time.Duration
	// earliestBackupAt is the monotonic time from which on the last backups may begin.
	earliestBackupAt time.Duration
	// backgroundResult receives the result of the background work, which cancel stops. It is nil if there is none.
	backgroundResult chan error
	cancel           context.CancelFunc
	working          *sync.WaitGroup
	// lastBackups is filled by the background work that takes them.
	lastBackups *serverset.Closing
	// lastBackupsPublished is true once the saved logins and jobs in the store may name the last backups.
	lastBackupsPublished bool
}

// advance does one round of closing the server for a cutover. It ends all client sessions. Once no client has been seen
// for a while, it takes the last backups in the background. A client that connects later makes those backups start
// again.
func (a *activeClosure) advance(ctx context.Context, stage v1alpha1.ClosureStage) {
	// Look for a result of the background work first. It counts only if no client is found afterward.
	hasResult := len(a.backgroundResult) > 0

	client, err := a.killClientSessions(ctx)
	finished := !a.state.Finished.IsZero()
	// Report a client that came after the last backups, because they can lack its commits.
	if client != "" && a.lastBackupsPublished {
		a.state.Late = client + " had a session at " + humanize.RFC3339(a.Clock.Now().Wall)
		a.LogOnce("session on a closed server",
			fmt.Errorf("%s has connected after the last backups, and may have committed", client))
	}

	switch {
	case a.Config.Group != "" && a.View.Snapshot().LastRole != ag.RolePrimary:
		a.discardBackupsAndWait("waiting to be the primary")
	case finished && (client == "" || stage == v1alpha1.ClosureHandedOver):
		// The last backups stay valid, or the standby has taken over and they cannot be repeated.
	case err != nil:
		a.discardBackupsAndWait("cannot end the sessions of clients: " + err.Error())
	case client != "":
		a.discardBackupsAndWait("ending the sessions of " + client + "; if it connects again and again, stop it")
	case hasResult:
		a.handleBackgroundResult(ctx, <-a.backgroundResult)
	case a.backgroundResult == nil && a.Clock.Now().Mono >= a.earliestBackupAt:
		a.startLastBackups(ctx)
	}
}

// discardBackupsAndWait discards the last backups of a cutover, because a client can have committed after them. New
// ones may begin after quietPeriod. Until then, the status shows waitReason.
func (a *activeClosure) discardBackupsAndWait(waitReason string) {
	a.discardLastBackups()
	a.state.Step = waitReason
	a.earliestBackupAt = a.Clock.Now().Mono + quietPeriod
}

// discardLastBackups stops the background work, and forgets the backups that it has taken. They stay in the store.
func (a *activeClosure) discardLastBackups() {
	if a.cancel != nil {
		a.cancel()
	}

	a.working.Wait()
	a.backgroundResult = nil
	a.cancel = nil
	a.lastBackups = nil
	a.state.Finished = time.Time{}
	a.closing.Store(nil)
}

// runInBackground starts work in a goroutine, and shows step while it runs. The result goes to backgroundResult.
func (a *activeClosure) runInBackground(ctx context.Context, step string, work func(context.Context) error) {
	ctx, cancel := context.WithCancel(ctx)
	result := make(chan error, 1)
	a.backgroundResult = result
	a.cancel = cancel
	a.state.Step = step
	a.working.Go(func() {
		defer cancel()
		result <- work(ctx)
	})
}

// startLastBackups takes the last backup of each database before a cutover, in the background. It collects in
// lastBackups where each backup ends, so that the standby can tell when it has everything.
func (a *activeClosure) startLastBackups(ctx context.Context) {
	ends := &serverset.Closing{ID: a.state.ID}
	a.lastBackups = ends
	a.runInBackground(ctx, "taking the last backups", func(ctx context.Context) error {
		sets, err := a.deps.BackUpLast(ctx)
		for _, set := range sets {
			// A standby does not restore a contained group's master and msdb. It gets the logins and jobs separately.
			if !a.Config.Containment().IsSystemDatabase(set.Database) {
				ends.Ends = append(ends.Ends, serverset.EndOf(set))
			}
		}

		return err
	})
}

// handleBackgroundResult continues a cutover when its background work has ended with err. That work has two phases.
// First the last backups are taken. Then the logins and jobs are saved to the store, along with the list of those
// backups.
func (a *activeClosure) handleBackgroundResult(ctx context.Context, err error) {
	if err != nil {
		a.discardBackupsAndWait("trying again: " + err.Error())
		a.earliestBackupAt += retryPause

		return
	}

	// a.closing holds the list that gets saved. It is nil until the first phase has ended.
	backupsJustEnded := a.closing.Swap(a.lastBackups) == nil
	if backupsJustEnded {
		a.lastBackupsPublished = true
		a.runInBackground(ctx, "saving the logins and jobs", a.deps.Save)

		return
	}

	a.backgroundResult = nil
	a.state.Step = ""
	a.state.Finished = a.Clock.Now().Wall.UTC()
	a.Log.Info("Last backups are in the store", "databases", len(a.lastBackups.Ends))
}

// killClientSessions ends all sessions of clients. It returns a description of one of the clients, or "" if there was
// none.
func (a *activeClosure) killClientSessions(ctx context.Context) (client string, err error) {
	defer func() {
		if err != nil {
			a.session.Close()
		}
	}()

	conn, err := a.session.Open(ctx)
	if err != nil {
		return "", err
	}

	rows, err := mssql.Rows(conn.Query(ctx, tsql.ClientSessions()))
	if err != nil {
		return "", err
	}

	for _, row := range rows {
		client = fmt.Sprintf("login %q from host %q", row.Text(tsql.SessionLogin), row.Text(tsql.SessionHost))

		// SQL Server refuses to kill a session that has just ended, which is no failure.
		err := conn.Exec(ctx, tsql.EndSession(row.Int(tsql.SessionID)))
		if err != nil && mssql.AsError(err).Kind != ag.ErrMsg {
			return client, err
		}
	}

	return client, nil
}
