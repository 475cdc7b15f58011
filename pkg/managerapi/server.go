package managerapi

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Handler is the manager behind the protocol. Answers must be given from
// memory or the local disk: a caller waits about a second.
type Handler interface {
	Status(ctx context.Context) ag.ManagerStatus
	// PollChanges is the one answer that is held back: until the number of changes differs from change, the reading is
	// stale, ctx ends, or ag.GlanceHold has passed. See [Counter].
	PollChanges(ctx context.Context, change int64) ag.ChangePoll
	Seal(ctx context.Context, r SealRequest) (SealAnswer, error)
	Failsafe(ctx context.Context, r FailsafeRequest) (FailsafeAnswer, error)
	Seen(ctx context.Context, s Seen) error
	// Task begins a task, or tells how far it is.
	Task(ctx context.Context, t ag.Task) (ag.TaskAnswer, error)
	// Databases are those that it remembers.
	Databases(ctx context.Context) ag.DatabaseRecord
	// Database asks the server itself.
	Database(ctx context.Context, r DatabaseRequest) (ag.PeerDatabase, error)
	// BackupFacts asks the server itself, too.
	BackupFacts(ctx context.Context) (BackupFacts, error)
	// StrayFiles asks the server itself, and renews the list in the status.
	StrayFiles(ctx context.Context) (StrayFiles, error)
	// Objects gives a replica the list of server objects as JSON, or nil when it has that one.
	Objects(ctx context.Context, replica string, r ObjectsRequest) ([]byte, error)
}

// errorBody is the body of every answer that is not 200.
type errorBody struct {
	Error string `json:"error"`
}

// Server answers until its context ends.
type Server struct {
	Handler     Handler
	Credentials Credentials
	// Replicas are the names that may speak besides the controller, and with them those of replicas that
	// are added later: a manager keeps running when its group grows.
	Replicas []string
	Log      *slog.Logger

	// nextPodsAreOld: the next pods get the instance manager of release 0.1.0; see note.
	nextPodsAreOld atomic.Bool
}

// Serve accepts on l, which it closes, until ctx ends.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
	srv := &http.Server{
		Handler:           s.newMux(),
		ReadHeaderTimeout: 2 * time.Second,
		ReadTimeout:       5 * time.Second,
		WriteTimeout:      5 * time.Second,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    1 << 14,
		ErrorLog:          slog.NewLogLogger(s.Log.Handler(), slog.LevelDebug),
		BaseContext:       func(net.Listener) context.Context { return ctx },
	}
	stop := context.AfterFunc(ctx, func() { _ = srv.Close() })
	defer stop()

	err := srv.Serve(tls.NewListener(l, serverConfig(s.Credentials)))
	if errors.Is(err, http.ErrServerClosed) && ctx.Err() != nil {
		return nil
	}

	return fmt.Errorf("serve the instance manager's API: %w", err)
}

func (s *Server) newMux() *http.ServeMux {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+PathStatus, s.handleStatus)
	mux.HandleFunc("GET "+PathDatabases, func(w http.ResponseWriter, r *http.Request) {
		if s.authorizeCaller(w, r) != "" {
			writeJSON(w, s.Handler.Databases(r.Context()))
		}
	})
	mux.HandleFunc("POST "+PathDatabase, func(w http.ResponseWriter, r *http.Request) {
		if s.authorizeCaller(w, r) != "" {
			serveJSON(w, r, s.Handler.Database)
		}
	})
	mux.HandleFunc("POST "+PathSeal, func(w http.ResponseWriter, r *http.Request) {
		who := s.authorizeCaller(w, r)
		if who == "" {
			return
		}

		if who != ControllerName {
			writeError(w, http.StatusForbidden,
				fmt.Errorf("only %s can stop the support for a primary, not %s", ControllerName, who))

			return
		}

		serveJSON(w, r, func(ctx context.Context, q SealRequest) (SealAnswer, error) {
			a, err := s.Handler.Seal(ctx, q)
			a.Manager = truncateStatus(a.Manager)

			return a, err
		})
	})
	mux.HandleFunc("POST "+PathFailsafe, func(w http.ResponseWriter, r *http.Request) {
		who := s.authorizeCaller(w, r)
		if who == "" {
			return
		}

		serveJSON(w, r, func(ctx context.Context, q FailsafeRequest) (FailsafeAnswer, error) {
			if who != q.Holder.Replica {
				return FailsafeAnswer{}, forbiddenError(
					fmt.Sprintf("%s is not allowed to ask for %s", who, q.Holder.Replica),
				)
			}

			return s.Handler.Failsafe(ctx, q)
		})
	})
	mux.HandleFunc("POST "+PathSeen, func(w http.ResponseWriter, r *http.Request) {
		if s.authorizeCaller(w, r) == "" {
			return
		}

		serveJSON(w, r, func(ctx context.Context, q Seen) (struct{}, error) {
			return struct{}{}, s.Handler.Seen(ctx, q)
		})
	})
	mux.HandleFunc("GET "+PathBackupFacts, s.handleBackupFacts)
	mux.HandleFunc("GET "+PathStrayFiles, s.handleStrayFiles)
	mux.HandleFunc("GET "+PathObjects, s.handleObjects)
	mux.HandleFunc("POST "+PathTask, func(w http.ResponseWriter, r *http.Request) {
		who := s.authorizeCaller(w, r)
		if who == "" {
			return
		}

		serveJSON(w, r, func(ctx context.Context, q taskRequest) (ag.TaskAnswer, error) {
			if who != ControllerName && (q.Kind != ag.TaskStepAside || who != q.Aside.Replica) {
				return ag.TaskAnswer{}, forbiddenError(
					fmt.Sprintf("only %s is allowed to ask for %s, not %s", ControllerName, q.Kind, who),
				)
			}

			if who != ControllerName && s.nextPodsAreOld.Load() {
				return refuseStepAside(who), nil
			}

			return s.Handler.Task(ctx, ag.Task(q))
		})
	})

	return mux
}

// authorizeCaller returns the name of who asks, or answers 403 and returns "".
func (s *Server) authorizeCaller(w http.ResponseWriter, r *http.Request) string {
	if r.TLS == nil || len(r.TLS.PeerCertificates) == 0 {
		writeError(w, http.StatusForbidden, errors.New("a client certificate is required"))
		return ""
	}

	name := r.TLS.PeerCertificates[0].Subject.CommonName
	if name == ControllerName {
		s.recordOperatorLevel(r)
		return name
	}

	if s.isReplica(name) {
		return name
	}

	writeError(w, http.StatusForbidden, fmt.Errorf("%q is neither the controller nor a replica", name))

	return ""
}

// isReplica tells whether a name differs from that of a known replica in its ordinal at most. The certificate
// is of the group's own authority, which signs for replicas that exist.
func (s *Server) isReplica(name string) bool {
	resource, ordinal := splitOrdinal(name)

	return slices.ContainsFunc(s.Replicas, func(known string) bool {
		of, _ := splitOrdinal(known)
		return name == known || (ordinal && of == resource)
	})
}

func splitOrdinal(replica string) (resource string, ok bool) {
	i := strings.LastIndexByte(replica, '-')
	if i < 0 {
		return replica, false
	}

	_, err := strconv.ParseUint(replica[i+1:], 10, 16)

	return replica[:i], err == nil
}

type forbiddenError string

func (f forbiddenError) Error() string { return string(f) }

// serveJSON decodes one request, asks the handler and writes its answer.
func serveJSON[Q interface{ Validate() error }, A any](w http.ResponseWriter, r *http.Request,
	handle func(context.Context, Q) (A, error),
) {
	var q Q

	limit := int64(maxBody)
	if r.URL.Path == PathTask {
		limit = maxTask
	}

	dec := json.NewDecoder(http.MaxBytesReader(w, r.Body, limit))
	if err := dec.Decode(&q); err != nil {
		writeError(w, http.StatusBadRequest, fmt.Errorf("read the request: %w", err))
		return
	}

	if err := q.Validate(); err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}

	a, err := handle(r.Context(), q)
	var no forbiddenError
	switch {
	case errors.As(err, &no):
		writeError(w, http.StatusForbidden, err)
	case err != nil:
		writeError(w, http.StatusInternalServerError, err)
	default:
		writeJSON(w, a)
	}
}

func writeJSON(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(v) // the connection is gone when this fails
}

func writeError(w http.ResponseWriter, status int, err error) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(errorBody{Error: err.Error()})
}

// readBoundedBody reads a bounded body.
func readBoundedBody(r io.Reader) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(r, maxRecord+1))
	if err != nil {
		return nil, err
	}

	if len(b) > maxRecord {
		return nil, fmt.Errorf("the response is longer than %d bytes", maxRecord)
	}

	return b, nil
}
