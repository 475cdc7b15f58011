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

// activeClosure is the state of one closure in this run.
type activeClosure struct {
	*Closer
	session *local.SysadminSession
	state   backup.Closing
	// notBefore is the monotonic time from which on the last backups may begin.
	notBefore time.Duration
	// backgroundResult gets the result of the work in the background, which cancel stops. It is nil if there is none.
	backgroundResult chan error
	cancel           context.CancelFunc
	working          *sync.WaitGroup
	// lastBackups is set once the last backups are in the store, and published once a set may name them.
	lastBackups *serverset.Closing
	published   bool
}

// advance ends the sessions of clients, and continues with the last backups if there was none.
func (w *activeClosure) advance(ctx context.Context, stage v1alpha1.ClosureStage) {
	// A result counts only if the search after it finds no client.
	ended := len(w.backgroundResult) > 0

	client, err := w.killClientSessions(ctx)
	finished := !w.state.Finished.IsZero()
	if client != "" && w.published {
		w.state.Late = client + " had a session at " + humanize.RFC3339(w.Clock.Now().Wall)
		w.LogOnce("session on a closed server",
			fmt.Errorf("%s has connected after the last backups, and may have committed", client))
	}

	switch {
	case w.Config.Group != "" && w.View.Snapshot().LastRole != ag.RolePrimary:
		w.restartAndWait("waiting to be the primary")
	case finished && (client == "" || stage == v1alpha1.ClosureHandedOver):
	case err != nil:
		w.restartAndWait("cannot end the sessions of clients: " + err.Error())
	case client != "":
		w.restartAndWait("ending the sessions of " + client + "; if it connects again and again, stop it")
	case stage == v1alpha1.ClosureBegun:
		w.restartAndWait("waiting for the Services to close")
	case ended:
		w.handleBackgroundResult(ctx, <-w.backgroundResult)
	case w.backgroundResult == nil && w.Clock.Now().Mono >= w.notBefore:
		w.startLastBackups(ctx)
	}
}

// restartAndWait gives up the backups so far, because a client can have committed after them.
func (w *activeClosure) restartAndWait(step string) {
	w.discardLastBackups()
	w.state.Step, w.notBefore = step, w.Clock.Now().Mono+quietPeriod
}

func (w *activeClosure) discardLastBackups() {
	if w.cancel != nil {
		w.cancel()
	}

	w.working.Wait()
	w.backgroundResult = nil
	w.cancel = nil
	w.lastBackups = nil
	w.state.Finished = time.Time{}
	w.closing.Store(nil)
}

func (w *activeClosure) runInBackground(ctx context.Context, step string, work func(context.Context) error) {
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan error, 1)
	w.backgroundResult = ended
	w.cancel = cancel
	w.state.Step = step
	w.working.Go(func() {
		defer cancel()
		ended <- work(ctx)
	})
}

func (w *activeClosure) startLastBackups(ctx context.Context) {
	ends := &serverset.Closing{ID: w.state.ID}
	w.lastBackups = ends
	w.runInBackground(ctx, "taking the last backups", func(ctx context.Context) error {
		sets, err := w.deps.BackUpLast(ctx)
		for _, s := range sets {
			if !w.Config.Containment().System(s.Database) { // a standby gets their logins and jobs from the set
				ends.Ends = append(ends.Ends, serverset.EndOf(s))
			}
		}

		return err
	})
}

// handleBackgroundResult continues after the backups, and after the set that names them.
func (w *activeClosure) handleBackgroundResult(ctx context.Context, err error) {
	switch {
	case err != nil:
		w.restartAndWait("trying again: " + err.Error())
		w.notBefore += retryPause
	case w.closing.Swap(w.lastBackups) == nil:
		w.published = true
		w.runInBackground(ctx, "saving the logins and jobs", w.deps.Save)
	default:
		w.backgroundResult, w.state.Step, w.state.Finished = nil, "", w.Clock.Now().Wall.UTC()
		w.Log.Info("Last backups are in the store", "databases", len(w.lastBackups.Ends))
	}
}

// killClientSessions ends all sessions of clients, and names one of these clients.
func (w *activeClosure) killClientSessions(ctx context.Context) (client string, err error) {
	defer func() {
		if err != nil {
			w.session.Close()
		}
	}()

	c, err := w.session.Open(ctx)
	if err != nil {
		return "", err
	}

	rows, err := mssql.Rows(c.Query(ctx, tsql.ClientSessions()))
	if err != nil {
		return "", err
	}

	for _, row := range rows {
		client = fmt.Sprintf("login %q from host %q", row.Text(tsql.SessionLogin), row.Text(tsql.SessionHost))
		// A session that has just ended gives a message.
		if err := c.Exec(ctx, tsql.EndSession(row.Int(tsql.SessionID))); err != nil &&
			mssql.AsError(err).Kind != ag.ErrMsg {
			return client, err
		}
	}

	return client, nil
}
