//go:build linux

package serverbackup

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// saveTimeout bounds one call of [Saver.Save].
const saveTimeout = 2 * time.Minute

// checkInterval is the least time between two checks that the last set is still in the store.
const checkInterval = 9 * time.Minute

// Deps holds what a Saver needs from the rest of the instance manager.
type Deps struct {
	// Epoch returns that of this server's grant to be the primary, or zero.
	Epoch func() int64
	// ObjectOf returns the name of the SQLServerLogin that declares the login with a SID, or "" if that is not known.
	ObjectOf func(sid string) string
	// Restores returns the databases that get no backups, because they belong to a restore.
	Restores func() ag.Restores
}

// Saver writes the sets of one server. It is safe for concurrent use.
type Saver struct {
	*local.Server
	deps Deps
	// Closing returns the last backups of a server that is closed, or nil. It is set before the first Save, if at all.
	Closing func() *serverset.Closing

	// saving is a lock that serializes Save. It is held during requests, when a mutex would stop the virtual time of
	// tests.
	saving chan struct{}
	// tenure is nil until the archive was opened.
	tenure *tenure
}

// tenure is a time in which no other server can have written a set.
type tenure struct {
	archive    *archive.Archive
	generation int
	epoch      int64
	checkedAt  time.Duration
	// objects is that of the newest set. A login keeps its entry until the operator has asked this server about it.
	objects map[string]string
	// digest is that of the last set of this turn. Only the recovery key could tell whether an earlier set is the same.
	digest [sha256.Size]byte
	// exportErr is the error for the certificates that this set does not have.
	exportErr error
	// key is that of the set, seenAt when the store last had it, and thumbprints are those of its certificates, which
	// are encrypted for recipient.
	key         string
	recipient   string
	seenAt      time.Duration
	thumbprints []string
}

// NewSaver returns a saver for the caller to call at each log interval.
func NewSaver(server *local.Server, deps Deps) *Saver {
	return &Saver{Server: server, deps: deps, saving: make(chan struct{}, 1)}
}

func (s *Saver) lockSaving() (unlock func()) {
	s.saving <- struct{}{}
	s.Stagger(0) // the previous holder continues first

	return func() { <-s.saving }
}

// SaveCertificate returns nil if the newest set has the certificate with a thumbprint. Otherwise it first writes a set.
func (s *Saver) SaveCertificate(ctx context.Context, own spool.Own, thumbprint string) error {
	saved := func() bool {
		unlock := s.lockSaving()
		defer unlock()

		return s.tenure.isCurrent(own, s.deps.Epoch()) && s.tenure.recipient == own.Policy.Recipient &&
			slices.Contains(s.tenure.thumbprints, strings.ToLower(thumbprint))
	}
	if own.Policy.Recipient == "" || saved() {
		return nil
	}

	if err := s.Save(ctx, own); !saved() {
		return cmp.Or(err, errors.New("master has no such certificate whose private key its master key protects, "+
			"or its name begins with kubectl_mssql"))
	}

	return nil
}

// Save writes a set if the server's objects differ from the last one, or if the store has lost that.
func (s *Saver) Save(ctx context.Context, own spool.Own) error {
	if own.Policy.Recipient == "" {
		return nil // the operator gives out no such policy; a simulation does, to stay free of randomness
	}

	unlock := s.lockSaving()
	defer unlock()
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()

	t, err := s.currentTenure(ctx, own)
	if err != nil {
		return err
	}

	t.forgetSetIfLost(ctx, own.Store)
	session := s.NewSysadminSession()
	defer session.Close()

	c, err := session.Open(ctx)
	if err != nil {
		return err
	}

	at := s.Clock.Now().Wall

	set, secrets, err := serverobjects.ReadSet(ctx, c)
	if err != nil {
		return err
	}

	var in containedPart
	if s.Config.Contained {
		session := s.NewInsideSession()
		defer session.Close()

		if in, err = s.readInside(ctx, session, &set, &secrets); err != nil {
			return err
		}
	}

	s.addOperatorFacts(&set, own.Policy, t.objects)

	text, err := json.Marshal(struct {
		Set     serverset.Set
		Secrets serverset.Secrets
		Inside  []serverset.Certificate
	}{Set: set, Secrets: secrets, Inside: in.certificates})
	if err != nil {
		return err
	}

	digest := sha256.Sum256(text)
	if digest == t.digest && t.exportErr == nil {
		return nil
	}

	var lacking error
	secrets.Certificates, lacking = in.exportCertificates(ctx, c, secrets.Certificates)
	if digest == t.digest && lacking != nil {
		return lacking
	}

	data, err := serverset.Encode(set, secrets)
	if err != nil {
		return err
	}

	stored, err := t.archive.PutServer(ctx, at, data)
	if err != nil {
		return err
	}

	t.digest = digest
	t.objects = set.Objects
	t.exportErr = lacking
	t.recipient = set.Recipient
	t.key = t.archive.Key(stored.Key)

	t.seenAt = t.checkedAt
	t.thumbprints = nil
	for _, x := range secrets.Certificates {
		t.thumbprints = append(t.thumbprints, strings.ToLower(x.Thumbprint))
	}

	return lacking
}

// forgetSetIfLost forgets the last set if the store no longer has it.
func (t *tenure) forgetSetIfLost(ctx context.Context, in store.Store) {
	if t.key == "" || t.checkedAt-t.seenAt < checkInterval {
		return
	}

	if _, err := in.Stat(ctx, t.key); err == nil {
		t.seenAt = t.checkedAt
	} else if isLostObject(err) {
		t.key = ""
		t.digest = [sha256.Size]byte{}
		t.thumbprints = nil
	}
}

func isLostObject(err error) bool {
	return errors.Is(err, store.ErrNotFound) || store.ReasonOf(err) == store.ReasonArchived
}

// isCurrent reports whether archive, store and primary are still those of a turn, which can be nil.
func (t *tenure) isCurrent(own spool.Own, epoch int64) bool {
	return t != nil && t.archive.Info().ID == own.Policy.Archive && t.generation == own.Generation && t.epoch == epoch
}

// currentTenure begins a new turn when the archive, the store or the primary may have changed.
func (s *Saver) currentTenure(ctx context.Context, own spool.Own) (*tenure, error) {
	now, epoch := s.Clock.Now().Mono, s.deps.Epoch()
	if t := s.tenure; t.isCurrent(own, epoch) && now-t.checkedAt < own.Policy.Tolerance() {
		t.checkedAt = now
		return t, nil
	}

	a, err := archive.Open(ctx, own.Store, own.Policy.Archive)
	if err != nil {
		return nil, err
	}

	var data []byte
	newest, err := a.ServerAt(ctx, time.Time{})
	if err == nil {
		data, err = a.GetServer(ctx, newest)
	}

	if err != nil && !isLostObject(err) {
		return nil, err
	}

	before, _ := serverset.Decode(data) // a missing or damaged set passes nothing on
	s.tenure = &tenure{archive: a, generation: own.Generation, epoch: epoch, checkedAt: now, objects: before.Objects}

	return s.tenure, nil
}

// addOperatorFacts adds what SQL Server does not know.
func (s *Saver) addOperatorFacts(set *serverset.Set, policy backup.Policy, before map[string]string) {
	set.Group = s.Config.Group
	set.Replica = s.Identity.Pod

	set.Recipient = policy.Recipient
	set.LogIntervalSeconds = policy.LogIntervalSeconds
	if s.Closing != nil {
		set.Closing = s.Closing()
	}

	set.Objects = map[string]string{}
	for _, l := range slices.Concat(set.Logins, cmp.Or(set.Inside, &serverset.Inside{}).Logins) {
		if name := cmp.Or(s.deps.ObjectOf(l.SID), before[l.SID]); name != "" {
			set.Objects[l.SID] = name
		}
	}

	restores := s.deps.Restores()
	for i := range set.Databases {
		d := &set.Databases[i]
		d.Excluded = restores.Has(d.Name) ||
			slices.ContainsFunc(policy.Excluded, func(name string) bool { return strings.EqualFold(name, d.Name) })
	}
}
