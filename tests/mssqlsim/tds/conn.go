package tds

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"
)

// Conn is one client connection.
type Conn struct {
	server     *Server
	raw        net.Conn
	stream     net.Conn // raw, or TLS over it
	encrypted  bool
	strict     bool
	cancel     context.CancelCauseFunc
	spid       uint16
	packetSize int
	login      Login
	session    Session
	prepared   preparedSet

	mu      sync.Mutex
	request *activeRequest // nil between requests
}

// SPID is the session number.
func (c *Conn) SPID() int { return int(c.spid) }

// Kill breaks the connection: the client sees it reset, as when the server kills the
// sessions of a database. It does not wait.
func (c *Conn) Kill(cause error) {
	c.cancel(cause)
	_ = c.raw.Close()
}

// deadlineConn gives every write a deadline, so that a client that stops reading cannot block its session forever.
type deadlineConn struct {
	net.Conn
	timeout time.Duration
}

func (c deadlineConn) Write(b []byte) (int, error) {
	if err := c.Conn.SetWriteDeadline(time.Now().Add(c.timeout)); err != nil {
		return 0, err
	}

	return c.Conn.Write(b)
}

// serveClient takes a connection through PRELOGIN and LOGIN7, and then executes its requests until it ends.
func (c *Conn) serveClient(ctx context.Context) error {
	if err := c.raw.SetDeadline(time.Now().Add(c.server.LoginTimeout)); err != nil {
		return err
	}

	c.stream = deadlineConn{Conn: c.raw, timeout: c.server.WriteTimeout}
	if err := c.negotiateConnection(ctx); err != nil {
		if errors.Is(err, io.EOF) { // A port probe connects and leaves without sending anything.
			return nil
		}

		return err
	}

	ok, err := c.logIn(ctx)
	if err != nil || !ok {
		return err
	}

	defer c.session.Close()

	if err := c.raw.SetDeadline(time.Time{}); err != nil {
		return err
	}

	return c.serveRequests(ctx)
}

// firstTLSByte starts a TLS handshake record; a client that begins so speaks TDS 8.0.
const firstTLSByte = 0x16

// negotiateConnection exchanges PRELOGIN and sets up TLS. With TDS 8.0, TLS comes first. With TDS 7.4 it follows,
// wrapped in PRELOGIN packets.
func (c *Conn) negotiateConnection(ctx context.Context) error {
	var first [1]byte
	if _, err := io.ReadFull(c.stream, first[:]); err != nil {
		return err
	}

	c.stream = &prefixConn{Conn: c.stream, prefix: first[:]}
	if first[0] == firstTLSByte {
		tlsConn := tls.Server(c.stream, c.server.TLS.applyTo(strictTLSConfig(c.server.Certificate)))
		if err := tlsConn.HandshakeContext(ctx); err != nil {
			return fmt.Errorf("TLS handshake: %w", err)
		}

		c.stream = tlsConn
		c.encrypted = true
		c.strict = true
	} else if c.server.ForceStrict {
		return errors.New("the client does not speak TDS 8.0, which network.forcestrict demands")
	}

	m, err := readMessage(c.stream, maxLoginSize)
	if err != nil {
		return fmt.Errorf("read PRELOGIN: %w", err)
	}

	if m.kind != typePrelogin {
		return fmt.Errorf("packet type 0x%02x where PRELOGIN is due", m.kind)
	}

	clientOptions, err := parsePrelogin(m.payload)
	if err != nil {
		return err
	}

	if c.strict {
		return c.sendReply(preloginReply(c.server.Version, clientOptions.encryption))
	}

	answer, useTLS, ok := negotiateEncryption(clientOptions.encryption, c.server.ForceEncryption)
	if err := c.sendReply(preloginReply(c.server.Version, answer)); err != nil {
		return err
	}

	if !ok {
		return fmt.Errorf("the client's encryption setting %d does not fit the server's", clientOptions.encryption)
	}

	if !useTLS {
		return nil
	}

	wrapped := &handshakeConn{Conn: c.stream, size: defaultPacketSize}

	tlsConn := tls.Server(wrapped, c.server.TLS.applyTo(wrappedTLSConfig(c.server.Certificate)))
	if err := tlsConn.HandshakeContext(ctx); err != nil {
		return fmt.Errorf("TLS handshake: %w", err)
	}

	wrapped.done = true

	if answer == encryptOff {
		return c.decryptOnePacket(tlsConn)
	}

	c.stream = tlsConn
	c.encrypted = true

	return nil
}

// decryptOnePacket reads the first packet of LOGIN7 through TLS, and puts it before the plaintext that follows.
func (c *Conn) decryptOnePacket(tlsConn io.Reader) error {
	header := make([]byte, headerSize)
	if _, err := io.ReadFull(tlsConn, header); err != nil {
		return fmt.Errorf("read LOGIN7: %w", err)
	}

	body, err := io.ReadAll(io.LimitReader(tlsConn, int64(binary.BigEndian.Uint16(header[2:]))-headerSize))
	if err != nil {
		return fmt.Errorf("read LOGIN7: %w", err)
	}

	c.stream = &prefixConn{Conn: c.stream, prefix: slices.Concat(header, body)}

	return nil
}

// sendReply sends one whole reply message.
func (c *Conn) sendReply(payload []byte) error {
	w := newPacketWriter(c.stream, typeReply, c.spid, c.packetSize)
	if _, err := w.Write(payload); err != nil {
		return err
	}

	return w.endMessage()
}

// logIn reads LOGIN7 and asks the handler. ok is false when the client was refused or
// sent elsewhere.
func (c *Conn) logIn(ctx context.Context) (ok bool, err error) {
	m, err := readMessage(c.stream, maxLoginSize)
	if err != nil {
		if errors.Is(err, io.EOF) {
			return false, nil
		}

		return false, fmt.Errorf("read LOGIN7: %w", err)
	}

	if m.kind != typeLogin7 {
		return false, fmt.Errorf("packet type 0x%02x where LOGIN7 is due", m.kind)
	}

	login, err := parseLogin7(m.payload)
	if err != nil {
		return false, err
	}

	version := login.TDSVersion
	switch {
	case c.strict:
		version = tdsVersion80
	case version>>24 < 0x72 || version > tdsVersion74:
		version = tdsVersion74
	}

	login.ClientAddr = c.raw.RemoteAddr().String()
	login.ServerAddr = c.raw.LocalAddr().String()
	login.Encrypted = c.encrypted
	c.login = login

	ctx, cancel := context.WithTimeout(ctx, c.server.LoginTimeout)
	defer cancel()

	session, result, err := c.server.handler.Login(ctx, c, login)
	var refused *LoginError
	if errors.As(err, &refused) {
		var b []byte
		for _, m := range refused.Messages {
			b = appendMessage(b, m, c.server.ServerName())
		}

		return false, c.sendReply(appendDone(b, tokDone, doneError, 0, 0))
	}

	if err != nil {
		return false, fmt.Errorf("log in: %w", err)
	}

	c.session = session
	if result.SPID != 0 {
		c.spid = uint16(result.SPID)
	}

	old := c.packetSize
	if err := c.sendReply(c.loginReply(result, version)); err != nil {
		session.Close()
		return false, fmt.Errorf("answer LOGIN7: %w", err)
	}

	if result.Routing != nil {
		session.Close()
		c.session = nil
		c.packetSize = old
		c.waitForClose()

		return false, nil
	}

	c.packetSize = c.wantedPacketSize()

	return true, nil
}

// waitForClose waits until the client has closed, so that it reads the whole reply before the
// connection goes away.
func (c *Conn) waitForClose() {
	_, _ = io.Copy(io.Discard, io.LimitReader(c.stream, maxLoginSize))
}

func (c *Conn) wantedPacketSize() int {
	if c.login.PacketSize < minPacketSize {
		return defaultPacketSize
	}

	return min(c.login.PacketSize, maxPacketSize)
}

func (c *Conn) loginReply(result LoginResult, version uint32) []byte {
	server := c.server.ServerName()

	var b []byte
	b = appendEnvString(b, envDatabase, result.Database, "master")
	for _, m := range result.Messages {
		b = appendMessage(b, m, server)
	}

	b = appendEnvBytes(b, envCollation, collation[:], nil)
	if result.Language != "" {
		b = appendEnvString(b, envLanguage, result.Language, "")
	}

	if result.Partner != "" {
		b = appendEnvString(b, envPartner, result.Partner, "")
	}

	b = appendLoginAck(b, version, c.server.Version)
	b = appendEnvString(b, envPacketSize, strconv.Itoa(c.wantedPacketSize()), strconv.Itoa(c.packetSize))
	if r := result.Routing; r != nil {
		b = appendEnvRouting(b, r.Host, r.Port)
	}

	return appendDone(b, tokDone, 0, 0, 0)
}
