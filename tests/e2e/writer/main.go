// Command writer is a client that writes unique rows all the time and remembers
// which of them were acknowledged. It runs inside the cluster; a checker reads
// GET /report and resets the measurement with POST /reset. POST /server?address=HOST:PORT
// sends its later connections to another server, and POST /dial?timeout=DURATION limits their TCP handshake. With
// -binding it is an application that has nothing but the connection Secret of its login, and reads too.
// POST /try/BATCH runs a batch, given in hexadecimal digits, and answers with its value or its error. POST
// /master/new/BATCH does the same in master, and POST /master/kept/BATCH in a session there that stays open.
package main

import (
	"context"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	driver "github.com/microsoft/go-mssqldb"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "writer:", err)
		os.Exit(1)
	}
}

type settings struct {
	// server has the address for the next connection.
	server *atomic.Pointer[string]
	// dialTimeout limits the TCP handshake of the next connection. With 0, the connection string decides.
	dialTimeout      *atomic.Int64
	database, client string
	password         string
	// binding is the directory of a mounted connection Secret; empty: the client is sa.
	binding           string
	interval, timeout time.Duration
}

func run() error {
	s := settings{server: new(atomic.Pointer[string]), dialTimeout: new(atomic.Int64)}
	var passwordFile, listen string
	var environment bool
	s.server.Store(flag.String("server", "", "host:port of the listener"))
	flag.StringVar(&s.database, "database", "orders", "database to write to")
	flag.StringVar(&s.client, "client", "", "name of this client, the first part of each row's key")
	flag.StringVar(&s.binding, "binding", "",
		"directory with the connection Secret of a login, instead of -server and -password-file")
	flag.BoolVar(&environment, "environment", false,
		"demand that every file of -binding is an environment variable too")
	flag.StringVar(&passwordFile, "password-file", "/secret/password", "file with the password of sa")
	flag.DurationVar(&s.interval, "interval", 20*time.Millisecond, "pause between two rows")
	flag.DurationVar(&s.timeout, "timeout", 3*time.Second, "how long one row may take")
	flag.StringVar(&listen, "listen", ":8080", "address of the report")
	flag.Parse()

	if s.binding == "" {
		b, err := os.ReadFile(passwordFile)
		if err != nil {
			return err
		}

		s.password = strings.TrimSpace(string(b))
	}

	if environment {
		if err := sameEnvironment(s.binding); err != nil {
			return err
		}
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	l := &ledger{client: s.client}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /report", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(l.report(time.Now())) // a reader that went away needs no answer
	})
	mux.HandleFunc("POST /reset", func(http.ResponseWriter, *http.Request) { l.reset(time.Now()) })
	mux.HandleFunc("POST /server", func(_ http.ResponseWriter, r *http.Request) {
		s.server.Store(new(r.FormValue("address")))
	})
	mux.HandleFunc("POST /dial", func(w http.ResponseWriter, r *http.Request) {
		timeout, err := time.ParseDuration(r.FormValue("timeout"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}

		s.dialTimeout.Store(int64(timeout))
	})
	mux.HandleFunc("POST /try/{batch}", func(w http.ResponseWriter, r *http.Request) {
		answer, err := s.try(r.Context(), r.PathValue("batch"))
		if err != nil {
			answer = err.Error()
		}

		_ = json.NewEncoder(w).Encode(answer)
	})
	mux.Handle("POST /master/{session}/{batch}", &masterSessions{settings: s})
	srv := &http.Server{Addr: listen, Handler: mux, ReadHeaderTimeout: 5 * time.Second}
	go func() {
		<-ctx.Done()
		_ = srv.Close()
	}()
	go write(ctx, s, l)

	if s.binding != "" {
		go read(ctx, s, l)
	}

	if err := srv.ListenAndServe(); err != http.ErrServerClosed {
		return err
	}

	return nil
}

// try runs a batch in a new session, and returns the one value of its result.
func (s settings) try(ctx context.Context, hexBatch string) (value string, err error) {
	batch, err := hex.DecodeString(hexBatch)
	if err != nil {
		return "", err
	}

	db, err := s.open("uri")
	if err != nil {
		return "", err
	}

	defer db.Close()

	err = db.QueryRowContext(ctx, string(batch)).Scan(&value)

	return value, err
}

// sameEnvironment compares the files of a mounted Secret with the variables that the same Secret has become.
func sameEnvironment(dir string) error {
	files, err := filepath.Glob(filepath.Join(dir, "[a-z]*"))
	if err != nil || len(files) == 0 {
		return fmt.Errorf("no files in %s: %w", dir, err)
	}

	for _, f := range files {
		b, err := os.ReadFile(f)
		if err != nil {
			return err
		}

		if value, ok := os.LookupEnv(filepath.Base(f)); !ok || value != string(b) {
			return fmt.Errorf("the environment variable %s exists: %v, and is not the same as its file",
				filepath.Base(f), ok)
		}
	}

	return nil
}

// uri is how to connect: that of the Secret as it stands, which may have changed since the last time.
func (s settings) uri(key string) (string, error) {
	if s.binding != "" {
		b, err := os.ReadFile(filepath.Join(s.binding, key))
		return string(b), err
	}

	q := url.Values{
		"database":               {s.database},
		"encrypt":                {"true"},
		"TrustServerCertificate": {"true"},
		"dial timeout":           {"2"},
		"connection timeout":     {"5"},
		"app name":               {"writer " + s.client},
	}

	return (&url.URL{
		Scheme:   "sqlserver",
		User:     url.UserPassword("sa", s.password),
		Host:     *s.server.Load(),
		RawQuery: q.Encode(),
	}).String(), nil
}

func (s settings) open(key string) (*sql.DB, error) {
	uri, err := s.uri(key)
	if err != nil {
		return nil, err
	}

	connector, err := driver.NewConnector(uri)
	if err != nil {
		return nil, err
	}

	if timeout := time.Duration(s.dialTimeout.Load()); timeout > 0 {
		connector.Dialer = &net.Dialer{Timeout: timeout}
	}

	return sql.OpenDB(connector), nil
}

// read asks for a row over a new connection each time, and counts who answers.
func read(ctx context.Context, s settings, l *ledger) {
	for ; ctx.Err() == nil; pause(ctx, 100*time.Millisecond) {
		db, err := s.open("ro-uri")
		if err != nil {
			continue
		}

		rowCtx, cancel := context.WithTimeout(ctx, s.timeout)

		var server string
		var rows int64
		if err = db.QueryRowContext(rowCtx,
			`SELECT @@SERVERNAME, COUNT_BIG(*) FROM dbo.written`).Scan(&server, &rows); err == nil {
			l.read(server)
		}

		cancel()
		_ = db.Close() // each reading has a connection of its own
	}
}

// write sends one row after the other over one connection, and connects again when it breaks.
func write(ctx context.Context, s settings, l *ledger) {
	next := int64(1)
	for ctx.Err() == nil {
		began := time.Now()

		db, err := s.open("uri")
		if err == nil {
			db.SetMaxOpenConns(1)
			err = session(ctx, db, s, l, &next)
			_ = db.Close() // the connection is broken anyway
		}

		if err != nil && ctx.Err() == nil {
			l.fail(next, false, err, time.Now())
			l.noteFailedConnection(began, err, time.Now())
		}

		pause(ctx, 100*time.Millisecond)
	}
}

func session(ctx context.Context, db *sql.DB, s settings, l *ledger, next *int64) error {
	connectCtx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()

	conn, err := db.Conn(connectCtx)
	if err != nil {
		return err
	}

	defer conn.Close()
	l.noteLogin(time.Now())

	// The driver resets a new session with its first request. Where the database has closed since the login, the
	// simulated server continues in master: rows that are acknowledged there would count as lost.
	var database string
	if err := conn.QueryRowContext(connectCtx, `SELECT DB_NAME()`).Scan(&database); err != nil {
		return err
	}

	if database != s.database {
		return fmt.Errorf("the session is in database %s, not in %s", database, s.database)
	}

	const table = `IF OBJECT_ID(N'dbo.written') IS NULL CREATE TABLE dbo.written (client nvarchar(64) NOT NULL, n bigint NOT NULL, PRIMARY KEY (client, n))`
	if _, err := conn.ExecContext(connectCtx, table); err != nil &&
		!strings.Contains(err.Error(), "already an object") {
		return err
	}

	for ctx.Err() == nil {
		n := *next
		*next++
		rowCtx, cancel := context.WithTimeout(ctx, s.timeout)
		_, err := conn.ExecContext(rowCtx, `INSERT dbo.written (client, n) VALUES (@p1, @p2)`, s.client, n)
		cancel()

		if err != nil {
			l.fail(n, true, err, time.Now())
			return err
		}

		l.ack(n, time.Now())
		pause(ctx, s.interval)
	}

	return nil
}

func pause(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()

	select {
	case <-t.C:
	case <-ctx.Done():
	}
}
