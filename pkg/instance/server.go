//go:build linux

package instance

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/peers"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	logins "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// ownServer is what all parts of one run share: the configuration, the clock, the ways to log in to SQL Server in this
// container, and what is known about that server. Set its exported fields before any loop starts.
type ownServer struct {
	o   config.Options
	cfg config.Config
	id  config.Identity
	// run identifies this run of the container.
	run   ag.Run
	log   *slog.Logger
	clock clocks
	// dial logs in on the server's normal port.
	dial dialFunc
	// dialAdmin opens the dedicated administrator connection (DAC). It is nil if there is none.
	dialAdmin dialFunc
	// peers calls the instance managers of the other replicas.
	peers peers.Client
	// omit disables safety rules. Only the simulation sets it, to prove that a rule is needed.
	omit ag.Omit

	view    view
	objects *volume.ObjectsFile
	own     *volume.LoginFile
	// starts counts the starts of sqlservr in this run.
	starts atomic.Int64

	restarts    chan struct{}
	certificate certificateSeen
	// nameChecked is true once setUp has succeeded for the current sqlservr process.
	nameChecked atomic.Bool
	// randomSA is the password of sa for a first start without its Secret.
	randomSA atomic.Pointer[string]

	// Only the login loop uses these: when it last tried the manager's own login, and in which start it renamed the server.
	ownTriedAt time.Duration
	renamedIn  int64

	// once holds the last logged text of each problem.
	onceMu sync.Mutex
	once   map[string]string
}

// newServer returns a server in the phase "preparing". The caller sets the run, the clock, the dialers and the peers.
func newServer(o config.Options, cfg config.Config, id config.Identity, files volume.Files, log *slog.Logger) *ownServer {
	srv := &ownServer{o: o, cfg: cfg, id: id, log: log, objects: files.Objects, own: files.Login, restarts: make(chan struct{}, 1)}
	srv.view.phase = phasePreparing
	return srv
}

// beginStart forgets what the previous sqlservr process reported. problems were found before this start, and
// certificate is the file that the new process gets, or empty.
func (srv *ownServer) beginStart(problems []string, certificate string) {
	srv.starts.Add(1)
	srv.nameChecked.Store(false)
	srv.view.startsAnew(problems)
	srv.certificate.give(certificate)
}

// restartRequests receives a value when sqlservr needs a clean restart, because the server was renamed.
func (srv *ownServer) restartRequests() <-chan struct{} { return srv.restarts }

// hasAuthority reports whether a Lease decides which replica may write.
func (srv *ownServer) hasAuthority() bool { return srv.cfg.Lease != "" }

func (srv *ownServer) askRestart() {
	select {
	case srv.restarts <- struct{}{}:
	default:
	}
}

// pause waits; it returns false when ctx ends first.
func pause(ctx context.Context, d time.Duration) bool {
	if d <= 0 {
		return ctx.Err() == nil
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// logOnce logs a problem when it is new, and its end.
func (srv *ownServer) logOnce(key string, err error) {
	text := ""
	if err != nil {
		text = err.Error()
	}
	srv.onceMu.Lock()
	if srv.once == nil {
		srv.once = map[string]string{}
	}
	same := srv.once[key] == text
	srv.once[key] = text
	srv.onceMu.Unlock()
	switch {
	case same:
	case text == "":
		srv.log.Info("Problem is solved", "problem", key)
	default:
		srv.log.Warn("Problem", "problem", key, "err", text)
	}
}

// present is the configuration as the file has it now, for the few settings that are read again; while the
// file cannot be read, it is the one of the start.
func (srv *ownServer) present() config.Config {
	if now, err := config.Load(srv.o.ConfigFile); err == nil {
		return now
	}
	return srv.cfg
}

// replicas of the group as they are now: it grows and shrinks while this process runs.
func (srv *ownServer) replicas() []config.Replica {
	if now, err := config.Load(srv.o.ConfigFile); err == nil {
		return now.Replicas
	}
	return srv.cfg.Replicas
}

// timing of the write lease.
func (srv *ownServer) timing() ag.Timing { return srv.cfg.Timing.AG() }

// peer is a replica by the name that its server goes by.
func (srv *ownServer) peer(server string) managerapi.Peer {
	for _, r := range srv.replicas() {
		if strings.EqualFold(r.Name, server) {
			server = r.Name
		}
	}
	return managerapi.Peer{Name: server, Address: srv.cfg.ManagerAddress(server)}
}

func (srv *ownServer) loginRecord() logins.Record {
	o := srv.objects.Get()
	if o.Group != srv.cfg.UID {
		return logins.Record{} // of another resource, or of none
	}
	return o.Logins
}
