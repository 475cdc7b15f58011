//go:build linux

package local

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"os"
	"slices"
	"sync"
	"time"
)

// certificateCheck compares the certificate that the local server presents with the one that it was started with. SQL
// Server may replace a certificate that it rejects without reporting an error.
type certificateCheck struct {
	mu                    sync.Mutex
	configured, presented []byte
	// expiry is when the given certificate expires.
	expiry time.Time
}

// recordConfigured records the certificate file that the server is started with. path is empty if the server generates its own.
func (s *certificateCheck) recordConfigured(path string) {
	var given []byte
	if text, err := os.ReadFile(path); err == nil {
		if block, _ := pem.Decode(text); block != nil {
			given = block.Bytes
		}
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.configured = given

	s.presented = nil
	s.expiry = time.Time{}
	if cert, err := x509.ParseCertificate(given); err == nil {
		s.expiry = cert.NotAfter
	}
}

// ServesUntil returns when the certificate expires with which the server was started. It is zero if there is none.
func (srv *Server) ServesUntil() time.Time {
	srv.certificate.mu.Lock()
	defer srv.certificate.mu.Unlock()

	return srv.certificate.expiry
}

// recordPresented records the certificate that the server presents in a TLS handshake. It never fails.
func (s *certificateCheck) recordPresented(c tls.ConnectionState) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	if len(c.PeerCertificates) > 0 {
		s.presented = c.PeerCertificates[0].Raw
	}

	return nil
}

func (s *certificateCheck) wasRejected() bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.configured != nil && s.presented != nil && !bytes.Equal(s.configured, s.presented)
}

const certificateRejected = "SQL Server rejected the certificate in its Secret and created its own. " +
	"Clients that verify the certificate cannot log in, " +
	"the operator included. For the cause, see the lines about certificates in SQL Server's error log"

// checkCertificate adds a problem to the status if the server rejected its certificate. No other check notices that,
// because loopback connections do not verify it.
func (srv *Server) checkCertificate() {
	if !srv.certificate.wasRejected() {
		return
	}

	srv.Log.Warn("SQL Server rejected its certificate", "problem", certificateRejected)
	srv.View.Update(func(v *View) { v.Problems = append(slices.Clip(v.Problems), certificateRejected) })
}
