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
	// readLock is held during a reading, so that an older one never replaces a newer one.
	readLock chan struct{}
	last     atomic.Pointer[ag.Keys]
}

// New returns a Reader whose loop the caller starts.
func New(server *local.Server) *Reader {
	return &Reader{Server: server, readLock: make(chan struct{}, 1)}
}

// Status returns the last reading, or nil before the first. It outlives a restart of the server, as master does.
func (k *Reader) Status() *ag.Keys { return k.last.Load() }

// Loop reads the keys until ctx ends.
func (k *Reader) Loop(ctx context.Context) {
	session := k.NewSysadminSession()
	defer session.Close()

	var nextHistory time.Duration
	for pause := time.Second; k.Pause(ctx, pause); {
		if v := k.View.Snapshot(); !v.Accepted || !v.Serving() {
			session.Close()
			continue
		}

		pause = readEvery

		if k.Config.Group == "" && k.CurrentConfig().Encryption == nil {
			k.last.Store(nil)
			session.Close()

			continue
		}

		conn, err := session.Open(ctx)
		if err == nil {
			_, err = k.readKeys(ctx, conn)
		}

		now := k.Clock.Now().Mono
		historyDue := now >= nextHistory && k.Config.Group != ""
		if err == nil && historyDue && len(k.Status().Held) > 0 {
			nextHistory = now + historyEvery
			err = k.readHistory(ctx, conn)
		}

		if ctx.Err() == nil {
			k.LogOnce("certificates and master keys", err)
		}

		if err != nil && mssql.AsError(err).Kind != ag.ErrMsg {
			session.Close()
		}
	}
}

// readHistory marks as needed the certificates with which backups in the server's history were encrypted.
func (k *Reader) readHistory(ctx context.Context, conn mssql.Conn) error {
	rows, err := mssql.Rows(conn.Query(ctx, tsql.BackupEncryptors()))
	if err != nil || len(rows) == 0 {
		return err
	}

	var used []string
	for _, row := range rows {
		used = append(used, thumbprintOf(row))
	}

	_, err = k.readKeys(ctx, conn, used...)

	return err
}

// Names reads the keys now, and returns the names of the certificates by thumbprint.
func (k *Reader) Names(ctx context.Context, c mssql.Conn) (map[string]string, error) {
	return k.readKeys(ctx, c)
}

// MarkNeeded marks a certificate that the server has as needed on every replica, and updates the status at once.
func (k *Reader) MarkNeeded(ctx context.Context, c mssql.Conn, thumbprint string) error {
	_, err := k.readKeys(ctx, c, thumbprint)
	return err
}

func thumbprintOf(row mssql.Row) string {
	return strings.ToUpper(hex.EncodeToString(row.Bytes(tsql.CertificateThumbprint)))
}

// readKeys publishes a new reading, and returns the names of the certificates by thumbprint. keep has thumbprints to
// mark as needed. A certificate that was once needed stays so until a user drops it, because backups and the
// transaction log outlive a rotation. The list of such certificates is stored on the volume.
func (k *Reader) readKeys(ctx context.Context, conn mssql.Conn, keep ...string) (names map[string]string, _ error) {
	select {
	case k.readLock <- struct{}{}:
		defer func() { <-k.readLock }()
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
	keptBefore := k.Objects.Get().Certificates
	if policy := k.CurrentConfig().Encryption; policy != nil {
		keep = append(keep, policy.Certificate)
		keys.Newest = findNewestCertificate(*policy, names, sets[0])
	}

	for _, need := range keys.Needed {
		keep = append(keep, need.Thumbprint)
	}

	// Of the certificates that the server has, keep those that are needed now or were needed before.
	kept := slices.DeleteFunc(slices.Clone(keys.Held), func(thumbprint string) bool {
		return !slices.Contains(keep, thumbprint) && !slices.Contains(keptBefore, thumbprint)
	})
	if !slices.Equal(kept, keptBefore) {
		if err = k.Objects.Update(func(o *volume.Objects) { o.Certificates = kept }); err != nil {
			err = fmt.Errorf("record the certificates that are needed: %w", err)
		}
	}

	for _, thumbprint := range kept {
		keys.Needed = addNeed(keys.Needed, ag.CertificateNeed{Thumbprint: thumbprint})
	}

	if thumbprint := keys.Newest.Thumbprint; thumbprint != "" && !slices.Contains(kept, thumbprint) {
		keys.Needed = append(keys.Needed, ag.CertificateNeed{Thumbprint: thumbprint, Unused: true})
		kept = append(slices.Clip(kept), thumbprint)
	}

	truncateKeys(&keys, kept)
	k.last.Store(&keys)

	return names, err
}

// truncateKeys limits each list to maxKeys entries. It puts the certificates in needed first, so that they stay listed.
func truncateKeys(keys *ag.Keys, needed []string) {
	others := slices.DeleteFunc(keys.Held, func(thumbprint string) bool { return slices.Contains(needed, thumbprint) })
	keys.Held = slices.Concat(needed, others)

	keys.CertificatesCut = max(len(keys.Held), len(keys.Needed)) > maxKeys
	keys.MasterKeysCut = max(len(keys.MasterKeys), len(keys.FamiliesWithCredential)) > maxKeys

	keys.Held = truncateList(keys.Held)
	keys.Needed = truncateList(keys.Needed)
	keys.MasterKeys = truncateList(keys.MasterKeys)
	keys.FamiliesWithCredential = truncateList(keys.FamiliesWithCredential)
}

func findNewestCertificate(
	policy ag.EncryptionPolicy,
	names map[string]string,
	certificates mssql.Result,
) (newest ag.NewestCertificate) {
	newest.Thumbprint = objectsync.NewestCertificate(policy, names)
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
		if name := row.Text(tsql.CertificateName); objectsync.IsCopiedLogin(name) {
			keys.Held = append(keys.Held, thumbprintOf(row))
			names[thumbprintOf(row)] = name
		}
	}

	for _, row := range sets[1].All() {
		if t := thumbprintOf(row); t != "" {
			keys.Needed = addNeed(keys.Needed, ag.CertificateNeed{
				Thumbprint: t,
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

// addNeed adds need to needs, which has one entry for each certificate. The first entry stays, unless only the new one
// is about a database in the group. Further databases of the group are listed in the entry's Others.
func addNeed(needs []ag.CertificateNeed, need ag.CertificateNeed) []ag.CertificateNeed {
	switch i := slices.IndexFunc(needs, func(x ag.CertificateNeed) bool { return x.Thumbprint == need.Thumbprint }); {
	case i < 0:
		return append(needs, need)
	case need.InGroup && !needs[i].InGroup:
		needs[i] = need
	case need.InGroup:
		needs[i].OtherDatabases = truncateList(append(needs[i].OtherDatabases, need.Database))
	}

	return needs
}
