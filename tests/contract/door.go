//go:build !windows

package contract

import (
	"context"
	"crypto/tls"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"strconv"
	"time"

	driver "github.com/microsoft/go-mssqldb"
	"github.com/microsoft/go-mssqldb/msdsn"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// Knock logs in as sa in another way than [Bench.Login], such as into a certain database, and reads the
// first value of a query.
func (b *Bench) Knock(i int, query string, way func(*msdsn.Config)) (string, Reply) {
	host, port, err := net.SplitHostPort(b.Servers[i].Address())
	b.Must("find the server", err)
	config := msdsn.Config{
		Host:                      host,
		Protocols:                 []string{"tcp"},
		User:                      "sa",
		Password:                  saPassword,
		AppName:                   "contract",
		Encryption:                msdsn.EncryptionRequired,
		HostInCertificateProvided: true,
		DisableRetry:              true,
		TLSConfig: &tls.Config{
			InsecureSkipVerify:          true,
			MinVersion:                  tls.VersionTLS12,
			DynamicRecordSizingDisabled: true,
		},
	}
	config.Port, err = strconv.ParseUint(port, 10, 16)
	b.Must("find the server", err)
	way(&config)
	l := &line{}
	c := driver.NewConnectorConfig(config)
	c.Dialer = l
	db := sql.OpenDB(c)
	ctx, cancel := context.WithTimeout(b.ctx, b.longer(10*time.Second))
	defer cancel()
	// The driver's handshake knows no context. See Session.Close for why the line is cut and db left open.
	stop := context.AfterFunc(ctx, l.cut)
	defer stop()
	defer l.cut()

	var v sql.NullString
	if err := db.QueryRowContext(ctx, query).Scan(&v); err != nil && !errors.Is(err, sql.ErrNoRows) {
		var e driver.Error
		if !errors.As(err, &e) {
			return "", Reply{Err: &ag.Error{Kind: ag.ErrUnreachable, Message: err.Error()}}
		}

		refusal := &ag.Error{Kind: ag.ErrMsg, Number: e.Number, Message: e.Message}
		for _, x := range e.All {
			refusal.All = append(refusal.All, x.Number)
		}

		return "", Reply{Err: refusal}
	}

	return v.String, Reply{}
}

// Enter logs in with a database as the first one.
func (b *Bench) Enter(i int, database, user, password, query string) (string, Reply) {
	return b.Knock(i, query, func(c *msdsn.Config) {
		c.Database = database
		c.User = user
		c.Password = password
	})
}

// notices are what a server says beside its results.
type notices []mssql.Notice

func (*notices) Columns([]mssql.Column) error { return nil }
func (*notices) Row([]any) error              { return nil }
func (*notices) End() error                   { return nil }
func (*notices) Affected(int64) error         { return nil }

func (n *notices) Notice(x mssql.Notice) error {
	*n = append(*n, x)
	return nil
}

// find returns the text of the first notice with this number, and how many there are.
func (n notices) find(number int32) (text string, count int) {
	for _, x := range n {
		if x.Number == number {
			if count++; count == 1 {
				text = x.Text
			}
		}
	}

	return text, count
}

// Says sends a batch as sa and returns messages and errors with their texts.
func (b *Bench) Says(i int, batch string) (notices, Reply) {
	s := b.SA(i)
	stream, ok := s.conn.(mssql.Streamer)
	if !ok {
		b.Stop("sessions of %T have no messages", s.conn)
	}

	ctx, cancel := context.WithTimeout(b.ctx, s.patience)
	defer cancel()

	var n notices
	if err := stream.Stream(ctx, batch, &n); err != nil {
		return n, Reply{Err: mssql.AsError(err)}
	}

	return n, Reply{}
}

// upgradeTime is the time of a claim that replaces a server by one of the next major version.
const upgradeTime = 5 * time.Minute

// Replace puts another server in the place of server i, and waits until it takes logins.
func (b *Bench) Replace(i int, next bool, env ...string) {
	b.Must("replace the server", b.Servers[i].Replace(b.ctx, next, env...))
	b.Up(i)
}

// Move is Replace with a new address, in a laboratory that has one to give.
func (b *Bench) Move(i int) {
	site, ok := b.site.(*containerSite)
	if !ok {
		b.Replace(i, false)
		return
	}

	b.Must("move the server", site.Move(b.ctx, i))
	b.Up(i)
}

// Configure writes mssql.conf and restarts the server, which may refuse every login then.
func (b *Bench) Configure(i int, section string, settings ...string) {
	text := "[" + section + "]\n"
	for _, s := range settings {
		text += s + "\n"
	}

	b.Must("write mssql.conf", b.Servers[i].Write(b.ctx, "mssql.conf", []byte(text)))
	b.Must("stop", b.Servers[i].Stop(b.ctx))
	b.Must("start", b.Servers[i].Start(b.ctx))
}

// Carry takes a backup from one server's folder to that of another.
func (b *Bench) Carry(from, to int, name string) {
	content, err := b.Servers[from].Read(b.ctx, "data/"+name)
	b.Must("read the backup", err)
	b.Must(fmt.Sprintf("give it to server %d", to), b.Servers[to].Write(b.ctx, "data/"+name, content))
}
