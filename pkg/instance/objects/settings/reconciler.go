//go:build linux

package settings

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// roundEvery is the pause between two readings of the configuration file, and compareEvery that
	// between two of the server.
	roundEvery   = 2 * time.Second
	compareEvery = 15 * time.Second
	// retryEvery is the pause before a value that the server has refused is tried again. Each attempt
	// writes to its error log.
	retryEvery = time.Hour
	// recordName is the file of the record, in the instance manager's directory.
	recordName = "settings.json"
)

// Reconciler follows spec.serverSettings for one run.
type Reconciler struct {
	*local.Server
	report atomic.Pointer[ag.Settings]

	// Only the loop uses the rest.
	session  *local.SysadminSession
	refusals map[change]string
	// digest is that of the settings in the last comparison.
	digest                    string
	compareAt, retryRefusedAt time.Duration
}

// New returns a Reconciler whose loop the caller starts.
func New(server *local.Server) *Reconciler {
	return &Reconciler{Server: server, session: server.NewSysadminSession()}
}

// Status returns the result of the last comparison, or nil if there was none since the server started.
func (r *Reconciler) Status() *ag.Settings { return r.report.Load() }

// Loop applies spec.serverSettings to the server until ctx ends.
func (r *Reconciler) Loop(ctx context.Context) {
	defer r.session.Close()

	for r.Pause(ctx, roundEvery) {
		r.runRound(ctx)
	}
}

// runRound compares the server with the spec if the spec has changed or a comparison is due, and publishes the result.
func (r *Reconciler) runRound(ctx context.Context) {
	if v := r.View.Snapshot(); !v.HasAcceptedLogin || !v.Serving() {
		r.session.Close()
		r.report.Store(nil)
		r.compareAt = 0
		r.retryRefusedAt = 0

		return
	}

	// An operator that does not know the settings writes none, which does not mean that they were removed.
	current, err := r.LoadConfig()
	if err != nil || current.ServerSettings == nil || current.Paused {
		return
	}

	now := r.Clock.Now().Mono
	digest := config.OptionsDigest(current.ServerSettings)
	if digest == r.digest && now < r.compareAt {
		return
	}

	// Forget the server's refusals, so that those values are tried again.
	if digest != r.digest || now >= r.retryRefusedAt {
		r.refusals = map[change]string{}
		r.retryRefusedAt = now + retryEvery
	}

	r.digest = digest
	r.compareAt = now + compareEvery
	ignored, err := r.runPass(ctx, current.ServerSettings)
	r.LogOnce("serverSettings", err)

	if err != nil {
		r.session.Close()
		ignored = []ag.IgnoredSetting{{Cause: ag.SettingRefused, Detail: fmt.Sprintf("%.200s", err)}}
	}

	r.report.Store(&ag.Settings{Digest: digest, Ignored: ignored})
}

// runPass applies the spec's settings to the server, and returns those that are not in use. It keeps a record on the
// volume of what it has set. It does not log in if neither the spec nor that record has any settings.
func (r *Reconciler) runPass(ctx context.Context, spec map[string]int32) ([]ag.IgnoredSetting, error) {
	file := filepath.Join(r.Options.StateDir(), recordName)

	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	comparison := pass{refusals: r.refusals}
	if json.Unmarshal(text, &comparison.record) != nil { // without a record, the spec is set as on a new server
		comparison.record = record{}
	}

	if len(spec) == 0 && len(comparison.record.Options) == 0 && !comparison.record.Shows {
		r.session.Close()
		return nil, nil
	}

	comparison.save = func(newRecord record) error {
		text, err := json.Marshal(newRecord)
		if err != nil {
			return err
		}

		return volume.ReplaceFile(file, text, 0o640)
	}
	comparison.onSet = func(option string, before, now int64) {
		r.Log.Info("Server setting was set", "option", option, "value", now, "before", before)
	}
	if comparison.conn, err = r.session.Open(ctx); err != nil {
		return nil, err
	}

	return comparison.reconcileOptions(ctx, spec)
}
