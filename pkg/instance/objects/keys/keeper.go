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

// New returns a keeper whose loop the caller starts.
func New(server *local.Server) *Reader {
	return &Reader{Server: server, readLock: make(chan struct{}, 1)}
}

// Status returns the last reading, or nil before the first. It outlives a restart of the server, as master does.
func (k *Reader) Status() *ag.Keys { return k.last.Load() }

// Loop reads the keys until ctx ends.
func (k *Reader) Loop(ctx context.Context) {
	s := k.NewSysadminSession()
	defer s.Close()

	var nextHistory time.Duration
	for pause := time.Second; k.Pause(ctx, pause); {
		if v := k.View.Snapshot(); !v.Accepted || !v.Serving() {
			s.Close()
			continue
		}

		pause = readEvery

		if k.Config.Group == "" && k.CurrentConfig().Encryption == nil {
			k.last.Store(nil)
			s.Close()

			continue
		}

		c, err := s.Open(ctx)
		if err == nil {
			_, err = k.readKeys(ctx, c)
		}

		if now := k.Clock.Now().Mono; err == nil &&
			now >= nextHistory &&
			k.Config.Group != "" &&
			len(k.Status().Held) > 0 {
			nextHistory, err = now+historyEvery, k.readHistory(ctx, c)
		}

		if ctx.Err() == nil {
			k.LogOnce("certificates and master keys", err)
		}

		if err != nil && mssql.AsError(err).Kind != ag.ErrMsg {
			s.Close()
		}
	}
}

func (k *Reader) readHistory(ctx context.Context, c mssql.Conn) error {
	rows, err := mssql.Rows(c.Query(ctx, tsql.BackupEncryptors()))
	if err != nil || len(rows) == 0 {
		return err
	}

	var used []string
	for _, row := range rows {
		used = append(used, thumbprintOf(row))
	}

	_, err = k.readKeys(ctx, c, used...)

	return err
}

// Names reads the keys now, and returns the names of the certificates by thumbprint.
func (k *Reader) Names(ctx context.Context, c mssql.Conn) (map[string]string, error) {
	return k.readKeys(ctx, c)
}

// Keep marks a certificate that the server has as needed on every replica, and updates the status at once.
func (k *Reader) Keep(ctx context.Context, c mssql.Conn, thumbprint string) error {
	_, err := k.readKeys(ctx, c, thumbprint)
	return err
}

func thumbprintOf(row mssql.Row) string {
	return strings.ToUpper(hex.EncodeToString(row.Bytes(tsql.CertificateThumbprint)))
}

// readKeys publishes a new reading, and returns the names of the certificates by thumbprint. A certificate
// that was once needed stays so until a person drops it, because backups and the transaction log outlive
// a rotation. The volume remembers those.
func (k *Reader) readKeys(ctx context.Context, c mssql.Conn, keep ...string) (names map[string]string, _ error) {
	select {
	case k.readLock <- struct{}{}:
		defer func() { <-k.readLock }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}

	sets, err := c.Query(ctx, tsql.Keys())
	if err != nil {
		return nil, err
	}

	if len(sets) != tsql.KeysSets {
		return nil, errors.New("the server did not list its keys")
	}

	keys, names := parseKeys(sets)
	before := k.Objects.Get().Certificates
	if p := k.CurrentConfig().Encryption; p != nil {
		keep, keys.Newest = append(keep, p.Certificate), findNewestCertificate(*p, names, sets[0])
	}

	for _, n := range keys.Needed {
		keep = append(keep, n.Thumbprint)
	}

	kept := slices.DeleteFunc(slices.Clone(keys.Held), func(t string) bool {
		return !slices.Contains(keep, t) && !slices.Contains(before, t)
	})
	if !slices.Equal(kept, before) {
		if err = k.Objects.Update(func(o *volume.Objects) { o.Certificates = kept }); err != nil {
			err = fmt.Errorf("record the certificates that are needed: %w", err)
		}
	}

	for _, t := range kept {
		keys.Needed = addNeed(keys.Needed, ag.CertificateNeed{Thumbprint: t})
	}

	if t := keys.Newest.Thumbprint; t != "" && !slices.Contains(kept, t) {
		keys.Needed, kept = append(keys.Needed, ag.CertificateNeed{
			Thumbprint: t,
			Unused:     true,
		}), append(slices.Clip(kept), t)
	}

	// a cut spares those
	keys.Held = slices.Concat(kept, slices.DeleteFunc(keys.Held, func(t string) bool {
		return slices.Contains(kept, t)
	}))
	keys.CertificatesCut = max(len(keys.Held), len(keys.Needed)) > maxKeys
	keys.MasterKeysCut = max(len(keys.MasterKeys), len(keys.Passwords)) > maxKeys
	keys.Held, keys.Needed, keys.MasterKeys, keys.Passwords = truncateList(keys.Held), truncateList(keys.Needed),
		truncateList(keys.MasterKeys), truncateList(keys.Passwords)
	k.last.Store(&keys)

	return names, err
}

func findNewestCertificate(
	p ag.EncryptionPolicy,
	names map[string]string,
	certificates mssql.Result,
) (n ag.NewestCertificate) {
	n.Thumbprint = objectsync.NewestCertificate(p, names)
	for _, row := range certificates.All() {
		if thumbprintOf(row) == n.Thumbprint {
			n.Expires = row.Time(tsql.CertificateExpiry).UTC()
		}
	}

	return n
}

func truncateList[T any](l []T) []T { return l[:min(len(l), maxKeys)] }

func parseKeys(sets []mssql.Result) (keys ag.Keys, names map[string]string) {
	names = map[string]string{}
	for _, row := range sets[0].All() {
		if name := row.Text(tsql.CertificateName); objectsync.Copied(name) {
			keys.Held, names[thumbprintOf(row)] = append(keys.Held, thumbprintOf(row)), name
		}
	}

	for _, row := range sets[1].All() {
		if t := thumbprintOf(row); t != "" {
			keys.Needed = addNeed(keys.Needed, ag.CertificateNeed{
				Thumbprint: t,
				Database:   row.Text(tsql.DatabaseName),
				Grouped:    row.Bool(tsql.DatabaseGrouped),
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
		keys.Passwords = append(keys.Passwords, row.Text(tsql.KeyFamily))
	}

	slices.Sort(keys.Passwords)

	return keys, names
}

// addNeed keeps one entry for each certificate: the first, unless only a later one is about a database in the group.
func addNeed(all []ag.CertificateNeed, n ag.CertificateNeed) []ag.CertificateNeed {
	switch i := slices.IndexFunc(all, func(x ag.CertificateNeed) bool { return x.Thumbprint == n.Thumbprint }); {
	case i < 0:
		return append(all, n)
	case n.Grouped && !all[i].Grouped:
		all[i] = n
	case n.Grouped:
		all[i].Others = truncateList(append(all[i].Others, n.Database))
	}

	return all
}
