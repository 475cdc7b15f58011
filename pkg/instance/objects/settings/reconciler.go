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
	session *local.SysadminSession
	refused map[change]string
	// digest is that of the settings in the last comparison.
	digest                    string
	compareAt, retryRefusedAt time.Duration
}

// New returns a Reconciler whose loop the caller starts.
func New(server *local.Server) *Reconciler {
	return &Reconciler{Server: server, session: server.NewSysadminSession()}
}

// Status returns the result of the last comparison, or nil if there was none since the server started.
func (k *Reconciler) Status() *ag.Settings { return k.report.Load() }

// Loop follows the configuration file until ctx ends.
func (k *Reconciler) Loop(ctx context.Context) {
	defer k.session.Close()

	for k.Pause(ctx, roundEvery) {
		k.runRound(ctx)
	}
}

// runRound compares the server with the spec if the spec has changed or a comparison is due, and publishes the result.
func (k *Reconciler) runRound(ctx context.Context) {
	if v := k.View.Snapshot(); !v.Accepted || !v.Serving() {
		k.session.Close()
		k.report.Store(nil)
		k.compareAt = 0
		k.retryRefusedAt = 0

		return
	}

	// An operator that does not know the settings writes none, which does not mean that they were removed.
	current, err := k.LoadConfig()
	if err != nil || current.ServerSettings == nil || current.Paused {
		return
	}

	now := k.Clock.Now().Mono
	digest := config.OptionsDigest(current.ServerSettings)
	if digest == k.digest && now < k.compareAt {
		return
	}

	if digest != k.digest || now >= k.retryRefusedAt {
		k.refused = map[change]string{}
		k.retryRefusedAt = now + retryEvery
	}

	k.digest = digest
	k.compareAt = now + compareEvery
	ignored, err := k.runPass(ctx, current.ServerSettings)
	k.LogOnce("serverSettings", err)

	if err != nil {
		k.session.Close()
		ignored = []ag.IgnoredSetting{{Cause: ag.SettingRefused, Detail: fmt.Sprintf("%.200s", err)}}
	}

	k.report.Store(&ag.Settings{Digest: digest, Ignored: ignored})
}

// runPass loads the record and applies the spec to the server. It does not log in if neither the spec nor the record
// has any settings.
func (k *Reconciler) runPass(ctx context.Context, spec map[string]int32) ([]ag.IgnoredSetting, error) {
	file := filepath.Join(k.Options.StateDir(), recordName)

	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	comparison := pass{refused: k.refused}
	if json.Unmarshal(text, &comparison.record) != nil { // without a record, the spec is set as on a new server
		comparison.record = record{}
	}

	if len(spec) == 0 && len(comparison.record.Options) == 0 && !comparison.record.Shows {
		k.session.Close()
		return nil, nil
	}

	comparison.save = func(r record) error {
		text, err := json.Marshal(r)
		if err != nil {
			return err
		}

		return volume.ReplaceFile(file, text, 0o640)
	}
	comparison.onSet = func(option string, before, now int64) {
		k.Log.Info("Server setting was set", "option", option, "value", now, "before", before)
	}
	if comparison.conn, err = k.session.Open(ctx); err != nil {
		return nil, err
	}

	return comparison.reconcileOptions(ctx, spec)
}
