package mssql

import (
	"context"
	"crypto/tls"
	"database/sql"
	sqldriver "database/sql/driver"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf16"
	"unicode/utf8"

	driver "github.com/microsoft/go-mssqldb"
	"github.com/microsoft/go-mssqldb/msdsn"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// NetDialer makes the TCP connection: the pod network, a port-forward, loopback.
type NetDialer interface {
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
}

// Login is who logs in, and how the server is verified.
type Login struct {
	User string
	// Password is asked for at every login, so that a changed Secret is seen. It is
	// kept nowhere.
	Password func(context.Context) (string, error)
	// Database of the session; empty is master.
	Database string
	// OwnDatabase makes an empty Database mean the login's default database.
	OwnDatabase bool
	// ReadOnlyIntent is ApplicationIntent=ReadOnly, which a secondary can demand.
	ReadOnlyIntent bool
	// TLS verifies the server: RootCAs and ServerName must be set. Nil means an
	// unverified connection, for loopback inside the server's own container only.
	TLS *tls.Config
}

// Dialer makes sessions.
type Dialer struct {
	// Net dials; nil is the machine's own network.
	Net NetDialer
	// AppName is shown in sys.dm_exec_sessions.program_name.
	AppName string
	// LoginTimeout bounds dial, TLS and login together, within the caller's deadline; 0 is 15 s.
	LoginTimeout time.Duration
}

// defaultLoginTimeout is SQL Server's customary login time-out.
const defaultLoginTimeout = 15 * time.Second

// queryCancelGracePeriod is how long the driver may take to cancel a statement politely once
// its deadline has passed; then the connection is cut.
const queryCancelGracePeriod = 250 * time.Millisecond

// Dial logs in at address (host:port) and returns the session.
func (d *Dialer) Dial(ctx context.Context, address string, login Login) (Conn, error) {
	const op = "log in"

	timeout := d.LoginTimeout
	if timeout <= 0 {
		timeout = defaultLoginTimeout
	}

	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	host, portText, err := net.SplitHostPort(address)
	if err != nil {
		return nil, &ag.Error{Kind: ag.ErrUnreachable, Message: fmt.Sprintf("%s: address %q: %v", op, address, err)}
	}

	port, err := strconv.ParseUint(portText, 10, 16)
	if err != nil {
		return nil, &ag.Error{
			Kind:    ag.ErrUnreachable,
			Message: fmt.Sprintf("%s: address %q has no port number", op, address),
		}
	}

	if login.Password == nil {
		return nil, &ag.Error{Kind: ag.ErrLogin, Message: op + ": no password for " + login.User}
	}

	password, err := login.Password(ctx)
	if err != nil {
		return nil, &ag.Error{Kind: ag.ErrLogin, Message: fmt.Sprintf("%s: password of %s: %v", op, login.User, err)}
	}

	if login.Database == "" && !login.OwnDatabase {
		login.Database = "master"
	}

	config := msdsn.Config{
		Host:                      host,
		Port:                      port,
		Protocols:                 []string{"tcp"},
		Database:                  padForUTF16(login.Database),
		User:                      padForUTF16(login.User),
		Password:                  padForUTF16(password),
		Encryption:                msdsn.EncryptionRequired,
		HostInCertificateProvided: true,
		ReadOnlyIntent:            login.ReadOnlyIntent,
		AppName:                   d.AppName,
		DisableRetry:              true,
		DialTimeout:               -1,
		TLSConfig:                 newTLSConfig(login.TLS),
		Encoding:                  msdsn.EncodeParameters{Timezone: time.UTC},
	}
	link := &closableSocket{dialer: d.Net, host: host}
	c := driver.NewConnectorConfig(config)
	c.Dialer = link
	db := sql.OpenDB(connector{Connector: c, socket: link})
	db.SetMaxOpenConns(1)
	// The driver's TLS handshake and login know no context: cut the line when it ends.
	stop := context.AfterFunc(ctx, link.closeSocket)
	conn, err := db.Conn(ctx)
	stop()

	if err == nil && ctx.Err() != nil { // the deadline passed in the last moment: the line may be cut
		_ = conn.Close()
		err = ctx.Err()
	}

	if err != nil {
		_ = db.Close()
		link.closeSocket()

		return nil, classifyLoginError(op, address, err, ctx.Err())
	}

	return &session{db: db, conn: conn, socket: link, address: address}, nil
}

// padForUTF16 makes up for the driver's counting characters where the protocol counts UTF-16 units: it would cut off
// the end of what has an emoji. The server does not read the blanks that are added.
func padForUTF16(s string) string {
	return s + strings.Repeat(" ", len(utf16.Encode([]rune(s)))-utf8.RuneCountInString(s))
}

// newTLSConfig is the client's configuration for one connection. The TDS layer wants
// one TLS record a packet, hence DynamicRecordSizingDisabled.
func newTLSConfig(given *tls.Config) *tls.Config {
	if given == nil {
		return &tls.Config{
			InsecureSkipVerify:          true,
			MinVersion:                  tls.VersionTLS12,
			DynamicRecordSizingDisabled: true,
			// Go's default adds a post-quantum key, which costs a tenth of a login and protects nothing on loopback.
			CurvePreferences: []tls.CurveID{tls.X25519, tls.CurveP256, tls.CurveP384, tls.CurveP521},
		}
	}

	c := given.Clone()
	c.DynamicRecordSizingDisabled = true
	if c.MinVersion == 0 {
		c.MinVersion = tls.VersionTLS12
	}

	return c
}

// connector hands out the driver's connections with an end of our own.
type connector struct {
	*driver.Connector
	socket *closableSocket
}

// Connect implements the driver's interface.
func (c connector) Connect(ctx context.Context) (sqldriver.Conn, error) {
	conn, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}

	own, ok := conn.(*driver.Conn)
	if !ok {
		return conn, nil
	}

	return &driverConn{Conn: own, socket: c.socket}, nil
}

// driverConn is one connection of the driver. After a batch that was given up the driver may still read in
// the background, and its own Close hands that reader's buffer to the next connection, which may then
// take one server's answer for another's. So the line is cut, and the buffer left to the collector.
type driverConn struct {
	*driver.Conn
	socket *closableSocket
}

// Close implements the driver's interface.
func (w *driverConn) Close() error {
	w.socket.closeSocket()
	return nil
}

// closableSocket dials for the driver and remembers the connection, so that it can be cut.
type closableSocket struct {
	dialer NetDialer
	host   string

	mu     sync.Mutex
	conn   net.Conn
	closed bool
}

// DialContext implements the driver's Dialer.
func (l *closableSocket) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	dialer := l.dialer
	if dialer == nil {
		dialer = &net.Dialer{}
	}

	conn, err := dialer.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	if l.closed {
		_ = conn.Close()
		return nil, net.ErrClosed
	}

	l.conn = conn

	return conn, nil
}

// HostName implements the driver's HostDialer: names are resolved by our own dialer.
func (l *closableSocket) HostName() string { return l.host }

// closeSocket closes the connection under the driver's feet: any call that waits for the server returns.
func (l *closableSocket) closeSocket() {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.closed = true
	if l.conn != nil {
		_ = l.conn.Close()
	}
}

type session struct {
	db      *sql.DB
	conn    *sql.Conn
	socket  *closableSocket
	address string
}

// Exec implements Conn.
func (s *session) Exec(ctx context.Context, batch string) error {
	_, err := s.Query(ctx, batch)
	return err
}

// Query implements Conn.
func (s *session) Query(ctx context.Context, batch string) ([]Result, error) {
	hungUp := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		select {
		case <-hungUp:
		case <-time.After(queryCancelGracePeriod): //nolint:forbidigo // the wire's own patience; no choice rests on it
			s.socket.closeSocket()
		}
	})
	defer stop()
	defer close(hungUp)

	results, err := s.collectResults(ctx, batch)
	if err != nil {
		return results, classifyStatementError(s.address, err, ctx.Err())
	}

	return results, nil
}

// collectResults reads the answer to its end, also behind an error. The driver's plain way of reading returns at the
// first error and leaves the rest unread, and the next batch of the session would then wait for good.
func (s *session) collectResults(ctx context.Context, batch string) ([]Result, error) {
	var all resultCollector

	a := &responseReader{sink: &all, rawValues: true}
	err := s.runBatch(ctx, batch, a)
	if a.serverError != nil {
		err = *a.serverError // it tells more than the end of the connection that may follow
	}

	return all.results, err
}

// resultCollector keeps the result sets that come before the first error.
type resultCollector struct {
	results []Result
	failed  bool
	// keepsRows: the rows that come belong to the last of results.
	keepsRows bool
}

func (c *resultCollector) Columns(columns []Column) error {
	c.keepsRows = !c.failed
	if c.keepsRows {
		r := Result{Columns: make([]string, len(columns))}
		for i, column := range columns {
			r.Columns[i] = column.Name
		}

		c.results = append(c.results, r)
	}

	return nil
}

func (c *resultCollector) Row(values []any) error {
	if c.keepsRows {
		r := &c.results[len(c.results)-1]
		r.Rows = append(r.Rows, values)
	}

	return nil
}

func (c *resultCollector) Notice(n Notice) error {
	c.failed = c.failed || n.Class > 10
	return nil
}

func (*resultCollector) End() error { return nil }

func (*resultCollector) Affected(int64) error { return nil }

// Close implements Conn.
func (s *session) Close() error {
	_ = s.conn.Close()
	err := s.db.Close()
	s.socket.closeSocket()

	return err
}
