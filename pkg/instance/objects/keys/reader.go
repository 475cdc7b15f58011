//go:build linux

package keys

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// readEvery bounds how long secondaries are suspended before the operator knows of a new certificate.
	readEvery = 4 * time.Second
	// historyEvery is the pause between two searches of the backup history, which has no index for that.
	historyEvery = 5 * time.Minute
	// maxKeys bounds each list of the status.
	maxKeys = 100
)

// Reader reads the keys of the local server. It is safe for concurrent use.
type Reader struct {
	*local.Server
	neededByArchive func() []string
	// readLock is held during a reading, so that an older one never replaces a newer one.
	readLock    chan struct{}
	lastReading atomic.Pointer[ag.Keys]
}

// New returns a Reader whose loop the caller starts. neededByArchive returns the thumbprints that stored backups need,
// which a replica may never have seen in use.
func New(server *local.Server, neededByArchive func() []string) *Reader {
	return &Reader{Server: server, neededByArchive: neededByArchive, readLock: make(chan struct{}, 1)}
}

// Status returns the last reading, or nil before the first. It outlives a restart of the server, as master does.
func (r *Reader) Status() *ag.Keys { return r.lastReading.Load() }

// Loop regularly reads the server's certificates and master keys for the status, until ctx ends. In a group it also
// searches the backup history for the certificates that backups need.
func (r *Reader) Loop(ctx context.Context) {
	session := r.NewSysadminSession()
	defer session.Close()

	var nextHistory time.Duration
	for pause := time.Second; r.Pause(ctx, pause); {
		if v := r.View.Snapshot(); !v.HasAcceptedLogin || !v.Serving() {
			session.Close()
			continue
		}

		pause = readEvery

		// A standalone server without an encryption policy has nothing to report.
		if r.Config.Group == "" && r.CurrentConfig().Encryption == nil {
			r.lastReading.Store(nil)
			session.Close()

			continue
		}

		conn, err := session.Open(ctx)
		if err == nil {
			_, err = r.refreshKeys(ctx, conn, r.neededByArchive()...)
		}

		now := r.Clock.Now().Mono
		historyDue := now >= nextHistory && r.Config.Group != ""
		if err == nil && historyDue && len(r.Status().Held) > 0 {
			nextHistory = now + historyEvery
			err = r.readHistory(ctx, conn)
		}

		if ctx.Err() == nil {
			r.LogOnce("certificates and master keys", err)
		}

		// The session is kept after an error message of SQL Server, because it still works.
		if err != nil && mssql.AsError(err).Kind != ag.ErrMsg {
			session.Close()
		}
	}
}

// readHistory marks as needed the certificates with which backups in the server's history were encrypted.
func (r *Reader) readHistory(ctx context.Context, conn mssql.Conn) error {
	rows, err := mssql.Rows(conn.Query(ctx, tsql.BackupEncryptors()))
	if err != nil || len(rows) == 0 {
		return err
	}

	var used []string
	for _, row := range rows {
		used = append(used, thumbprintOf(row))
	}

	_, err = r.refreshKeys(ctx, conn, used...)

	return err
}

// ReadCertificateNames reads the keys now, and returns the names of the certificates by thumbprint.
func (r *Reader) ReadCertificateNames(ctx context.Context, c mssql.Conn) (map[string]string, error) {
	return r.refreshKeys(ctx, c)
}

// MarkNeeded marks a certificate that the server has as needed on every replica, and updates the status at once.
func (r *Reader) MarkNeeded(ctx context.Context, c mssql.Conn, thumbprint string) error {
	_, err := r.refreshKeys(ctx, c, thumbprint)
	return err
}

func thumbprintOf(row mssql.Row) string {
	return strings.ToUpper(hex.EncodeToString(row.Bytes(tsql.CertificateThumbprint)))
}

// refreshKeys reads the server's certificates and master keys, and publishes them as the status. It returns the names
// of the certificates by thumbprint. It also stores on the volume which certificates are needed, including those in
// neededNow.
func (r *Reader) refreshKeys(
	ctx context.Context,
	conn mssql.Conn,
	neededNow ...string,
) (names map[string]string, _ error) {
	select {
	case r.readLock <- struct{}{}:
		defer func() { <-r.readLock }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}

	sets, err := conn.Query(ctx, tsql.Keys())
	if err != nil {
		return nil, err
	}

	if len(sets) != tsql.KeysSets {
		return nil, errors.New("the server did not list its keys")
	}

	keys, names := parseKeys(sets)
	neededBefore := r.Objects.Get().Certificates
	if policy := r.CurrentConfig().Encryption; policy != nil {
		neededNow = append(neededNow, policy.Certificate)
		keys.Newest = findNewestCertificate(*policy, names, sets[0])
	}

	for _, need := range keys.Needed {
		neededNow = append(neededNow, need.Thumbprint)
	}

	// A certificate that was needed once stays needed until a user drops it, because backups and the transaction log
	// outlive a rotation.
	needed := slices.DeleteFunc(slices.Clone(keys.Held), func(thumbprint string) bool {
		return !slices.Contains(neededNow, thumbprint) && !slices.Contains(neededBefore, thumbprint)
	})
	if !slices.Equal(needed, neededBefore) {
		if err = r.Objects.Update(func(o *volume.Objects) { o.Certificates = needed }); err != nil {
			err = fmt.Errorf("record the certificates that are needed: %w", err)
		}
	}

	for _, thumbprint := range needed {
		keys.Needed = addNeed(keys.Needed, ag.CertificateNeed{Thumbprint: thumbprint})
	}

	// The newest certificate is reported as needed even before anything uses it.
	if thumbprint := keys.Newest.Thumbprint; thumbprint != "" && !slices.Contains(needed, thumbprint) {
		keys.Needed = append(keys.Needed, ag.CertificateNeed{Thumbprint: thumbprint, Unused: true})
		needed = append(slices.Clip(needed), thumbprint)
	}

	truncateKeys(&keys, needed)
	r.lastReading.Store(&keys)

	return names, err
}

// truncateKeys limits each list of the status to maxKeys entries, and notes whether any was cut. It moves the needed
// certificates to the front, so that they stay listed.
func truncateKeys(keys *ag.Keys, neededThumbprints []string) {
	others := slices.DeleteFunc(keys.Held, func(thumbprint string) bool {
		return slices.Contains(neededThumbprints, thumbprint)
	})
	keys.Held = slices.Concat(neededThumbprints, others)

	keys.CertificatesCut = max(len(keys.Held), len(keys.Needed)) > maxKeys
	keys.MasterKeysCut = max(len(keys.MasterKeys), len(keys.FamiliesWithCredential)) > maxKeys

	keys.Held = truncateList(keys.Held)
	keys.Needed = truncateList(keys.Needed)
	keys.MasterKeys = truncateList(keys.MasterKeys)
	keys.FamiliesWithCredential = truncateList(keys.FamiliesWithCredential)
}

// findNewestCertificate returns the thumbprint and the expiry date of the newest certificate for the encryption policy.
func findNewestCertificate(
	policy ag.EncryptionPolicy,
	namesByThumbprint map[string]string,
	certificates mssql.Result,
) (newest ag.NewestCertificate) {
	newest.Thumbprint = objectsync.NewestCertificate(policy, namesByThumbprint)
	for _, row := range certificates.All() {
		if thumbprintOf(row) == newest.Thumbprint {
			newest.Expires = row.Time(tsql.CertificateExpiry).UTC()
		}
	}

	return newest
}

func truncateList[T any](l []T) []T { return l[:min(len(l), maxKeys)] }

// parseKeys converts the four result sets of tsql.Keys: the certificates, the databases that they encrypt, the master
// keys, and the stored passwords. It also returns the names of the certificates by thumbprint.
func parseKeys(sets []mssql.Result) (keys ag.Keys, names map[string]string) {
	names = map[string]string{}
	for _, row := range sets[0].All() {
		// The filter for logins also leaves out the certificates of the system and of the operator.
		if name := row.Text(tsql.CertificateName); objectsync.IsCopiedLogin(name) {
			keys.Held = append(keys.Held, thumbprintOf(row))
			names[thumbprintOf(row)] = name
		}
	}

	for _, row := range sets[1].All() {
		if thumbprint := thumbprintOf(row); thumbprint != "" {
			keys.Needed = addNeed(keys.Needed, ag.CertificateNeed{
				Thumbprint: thumbprint,
				Database:   row.Text(tsql.DatabaseName),
				InGroup:    row.Bool(tsql.DatabaseGrouped),
			})
		}
	}

	for _, row := range sets[2].All() {
		if !row.Null(tsql.KeyFamily) {
			keys.MasterKeys = append(keys.MasterKeys, ag.MasterKey{
				Database: row.Text(tsql.DatabaseName),
				Family:   row.Text(tsql.KeyFamily),
			})
		}
	}

	for _, row := range sets[3].All() {
		keys.FamiliesWithCredential = append(keys.FamiliesWithCredential, row.Text(tsql.KeyFamily))
	}

	slices.Sort(keys.FamiliesWithCredential)

	return keys, names
}

// addNeed adds a need for a certificate to a list that has one entry for each certificate. If the certificate has an
// entry already, a database in the group takes precedence over one outside. Further databases of the group go to the
// entry's OtherDatabases.
func addNeed(needs []ag.CertificateNeed, need ag.CertificateNeed) []ag.CertificateNeed {
	switch i := slices.IndexFunc(needs, func(listed ag.CertificateNeed) bool {
		return listed.Thumbprint == need.Thumbprint
	}); {
	case i < 0:
		return append(needs, need)
	case need.InGroup && !needs[i].InGroup:
		needs[i] = need
	case need.InGroup:
		needs[i].OtherDatabases = truncateList(append(needs[i].OtherDatabases, need.Database))
	}

	return needs
}
