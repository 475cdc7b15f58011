package wiring

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"maps"
	"math/big"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// credentialCache are what the API server's Secrets hold for one group: the authority
// that signs its certificates, and the password of the operator's login.
type credentialCache struct {
	reader client.Reader
	clock  clock.PassiveClock

	mu      sync.Mutex
	entries map[ag.Key]cacheEntry
	sweptAt time.Time
	// acceptedPasswords maps a server to the password that it accepted last, while a rotation is in progress.
	acceptedPasswords sync.Map
}

// cacheEntry is the state of one group. Its material is zero until a read has succeeded.
type cacheEntry struct {
	groupCredentials
	// readAt is when the Secrets were read, or when the first read began.
	readAt time.Time
	// invalidations counts the calls of forget, and invalidationsAtRead is that count at the start of the last read.
	invalidations, invalidationsAtRead int
	// readLock holds a token while the Secrets are being read. A pass asks all replicas at once, and one read
	// serves them all.
	readLock chan struct{}
}

type groupCredentials struct {
	roots *x509.CertPool
	// serverRoots are the roots for SQL Server, which may show a certificate of the user's own.
	serverRoots       *x509.CertPool
	clientCertificate tls.Certificate
	password          string
	// previousPassword is the password before a rotation that has not reached every server, or "".
	previousPassword string
	// caVersion is the UID and version of the Secret that roots, servers and manager come from, and
	// signed is when manager was signed.
	caVersion string
	signedAt  time.Time
}

// secretsMaxAge is how long Secrets are not read again; a refused login reads them at once.
const secretsMaxAge = 30 * time.Second

const (
	certValidity = 24 * time.Hour
	certBackdate = time.Hour
	// evictUnusedAfter is how long the material of a group stays in memory without being read again.
	evictUnusedAfter = time.Hour
)

// getCurrent returns material that is younger than keep.
func (c *credentialCache) getCurrent(ctx context.Context, key ag.Key) (groupCredentials, error) {
	m, current := c.lookUp(key)
	if current {
		return m.groupCredentials, nil
	}

	select {
	case m.readLock <- struct{}{}:
		defer func(turn chan struct{}) { <-turn }(m.readLock)
	case <-ctx.Done():
		return groupCredentials{}, fmt.Errorf("read the Secrets of %s/%s: %w", key.Namespace, key.Name, ctx.Err())
	}

	m, current = c.lookUp(key)
	if current {
		return m.groupCredentials, nil
	}

	fresh, err := c.readSecrets(ctx, key, m.groupCredentials)
	if err != nil {
		return groupCredentials{}, err
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries[key] = cacheEntry{
		groupCredentials:    fresh,
		readAt:              c.clock.Now(),
		invalidations:       c.entries[key].invalidations,
		invalidationsAtRead: m.invalidations,
		readLock:            m.readLock,
	}

	return fresh, nil
}

// getCached returns the material of the last read, however old, so that watching a resting group needs no API server.
func (c *credentialCache) getCached(ctx context.Context, key ag.Key) (groupCredentials, error) {
	if m, _ := c.lookUp(key); m.roots != nil {
		return m.groupCredentials, nil
	}

	return c.getCurrent(ctx, key)
}

// lookUp returns the state of a group, and whether its material can be used without a read. Now and then it drops the
// material of groups that are gone.
func (c *credentialCache) lookUp(key ag.Key) (_ cacheEntry, current bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	now := c.clock.Now()
	if now.Sub(c.sweptAt) > evictUnusedAfter {
		c.sweptAt = now
		maps.DeleteFunc(c.entries, func(_ ag.Key, m cacheEntry) bool { return now.Sub(m.readAt) > evictUnusedAfter })
	}

	m, ok := c.entries[key]
	if !ok {
		m = cacheEntry{readAt: now, readLock: make(chan struct{}, 1)}
		c.entries[key] = m
	}

	return m, m.roots != nil && m.invalidationsAtRead == m.invalidations && now.Sub(m.readAt) < secretsMaxAge
}

// invalidate makes the next get read the Secrets, even if a read is in progress.
func (c *credentialCache) invalidate(key ag.Key) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if m, ok := c.entries[key]; ok {
		m.invalidations++
		c.entries[key] = m
	}
}

// readSecrets reads the Secrets. It keeps the certificates of m while the authority is the same, because a
// signature costs as much as a pass.
func (c *credentialCache) readSecrets(ctx context.Context, key ag.Key, m groupCredentials) (groupCredentials, error) {
	ca, err := c.getSecret(ctx, key, v1alpha1.CASecretName(key.Name))
	if err != nil {
		return groupCredentials{}, err
	}

	operator, err := c.getSecret(ctx, key, v1alpha1.OperatorSecretName(key.Name))
	if err != nil {
		return groupCredentials{}, err
	}

	m.password = textfile.SharedPassword(operator.Data["password"])
	m.previousPassword = textfile.SharedPassword(operator.Data[v1alpha1.PreviousPasswordKey])
	if m.password == "" {
		return groupCredentials{}, fmt.Errorf("secret %s/%s has no key password", key.Namespace, operator.Name)
	}

	authority, now := string(ca.UID)+"/"+ca.ResourceVersion, c.clock.Now()
	// Certificates expire by the wall clock, which can jump.
	if age := now.Round(0).Sub(m.signedAt); authority == m.caVersion && age >= 0 && age < certValidity/2 {
		return m, nil
	}

	m.roots = x509.NewCertPool()

	m.caVersion = authority
	m.signedAt = now
	if !m.roots.AppendCertsFromPEM(ca.Data[corev1.TLSCertKey]) {
		return groupCredentials{}, fmt.Errorf("secret %s/%s holds no certificate", key.Namespace, ca.Name)
	}

	m.serverRoots = m.roots.Clone()
	m.serverRoots.AppendCertsFromPEM(ca.Data[v1alpha1.TrustedKey])

	m.clientCertificate, err = signControllerCertificate(
		ca.Data[corev1.TLSCertKey], ca.Data[corev1.TLSPrivateKeyKey], now,
	)
	if err != nil {
		return groupCredentials{}, fmt.Errorf("secret %s/%s: %w", key.Namespace, ca.Name, err)
	}

	return m, nil
}

func (c *credentialCache) getSecret(ctx context.Context, key ag.Key, name string) (*corev1.Secret, error) {
	var s corev1.Secret
	if err := c.reader.Get(ctx, types.NamespacedName{Namespace: key.Namespace, Name: name}, &s); err != nil {
		return nil, fmt.Errorf("read secret %s/%s: %w", key.Namespace, name, err)
	}

	return &s, nil
}

// signControllerCertificate signs, in memory, the client certificate with which the
// controller shows itself to instance managers. Its key is never written anywhere.
func signControllerCertificate(certPEM, keyPEM []byte, now time.Time) (tls.Certificate, error) {
	authority, err := tls.X509KeyPair(certPEM, keyPEM)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("read the authority: %w", err)
	}

	parent, err := x509.ParseCertificate(authority.Certificate[0])
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("read the authority: %w", err)
	}

	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("make a key: %w", err)
	}

	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 120))
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("make a serial number: %w", err)
	}

	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		SerialNumber: serial,
		Subject:      pkix.Name{CommonName: managerapi.ControllerName},
		NotBefore:    now.Add(-certBackdate),
		NotAfter:     now.Add(certValidity),
		KeyUsage:     x509.KeyUsageDigitalSignature,
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}, parent, key.Public(), authority.PrivateKey)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("sign the controller's certificate: %w", err)
	}

	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, nil
}
