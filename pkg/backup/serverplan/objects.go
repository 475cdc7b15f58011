package serverplan

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Objects are the logins, jobs and certificates of a server at one time. The zero value has none.
type Objects struct {
	serverset.Set
	// Time is when they were read from the server.
	Time time.Time
	// Secrets is empty without the recovery key.
	Secrets serverset.Secrets
}

// GeneratedPasswords returns the passwords that the operator had generated, by the name of their SQLServerLogin. It
// leaves out one that its login no longer had, so that a password that was replaced never comes back.
func (o Objects) GeneratedPasswords() map[string]ag.Password {
	passwords := map[string]ag.Password{}

	for sid, password := range o.Secrets.Passwords {
		hash, err := hex.DecodeString(cmp.Or(o.Secrets.Inside.Hashes[sid], o.Secrets.Hashes[sid]))
		if name := o.Objects[sid]; err == nil && name != "" && ag.PasswordHash(hash).Matches(string(password)) {
			passwords[name] = password
		}
	}

	return passwords
}

// ReadObjects reads the logins, jobs and certificates that a stored plan refers to. setKey is their key in the archive,
// from [Plan.Set]. It is empty if the archive has none.
func ReadObjects(ctx context.Context, a *archive.Archive, setKey string, recoveryKey serverset.Key) (Objects, error) {
	if setKey == "" {
		return Objects{}, nil
	}

	all, err := a.ServerObjects(ctx)
	if err != nil {
		return Objects{}, err
	}

	i := slices.IndexFunc(all, func(o archive.ServerObject) bool { return o.Key == setKey })
	if i < 0 {
		return Objects{}, newRefusal(backup.ObstacleFile, a.Key(setKey)+" is missing in the store",
			"put it back from an earlier object version or a copy of the bucket")
	}

	return readSetWithLaterCertificates(ctx, a, all[i:], recoveryKey)
}

// ObjectsAt reads the logins, jobs and certificates that the server had at a moment. The zero time means the latest
// moment.
func ObjectsAt(ctx context.Context, a *archive.Archive, at time.Time, key serverset.Key) (Objects, error) {
	p := planner{archive: a, request: Request{Recovery: backup.Recovery{At: at}, Key: key}}
	err := p.loadServerObjects(ctx)

	return p.objects, err
}

// loadServerObjects reads the server's logins, jobs and certificates into p.objects. The archive has a series of such
// sets. It takes the newest undamaged set that is not after the requested moment, or else the oldest set.
func (p *planner) loadServerObjects(ctx context.Context) error {
	all, err := p.archive.ServerObjects(ctx)
	if err != nil {
		return err
	}

	var unusable []*archive.Problem
	for i, set := range slices.Backward(all) {
		if at := p.request.At; i > 0 && !at.IsZero() && set.Time.After(at) {
			continue
		}

		p.objects, err = readSetWithLaterCertificates(ctx, p.archive, all[i:], p.request.Key)
		if problem, ok := errors.AsType[*archive.Problem](err); ok {
			unusable = append(unusable, problem)
			continue
		}

		if len(unusable) > 0 {
			p.addLack("older logins and jobs are restored, those of %s, and later certificates can be missing: %s",
				humanize.Exact(set.Time), archive.SummarizeProblems(unusable))
		}

		p.Set = set.Key
		if err == nil && p.request.lacksKey() {
			p.noteMissingKey()
		}

		return err
	}

	if len(unusable) > 0 {
		p.addLack("no logins, jobs or certificates are restored: %s", archive.SummarizeProblems(unusable))
		return nil
	}

	p.addNote("archive %s has no logins, jobs or certificates, so only databases are restored", p.Archive)

	return nil
}

// noteLostServerSet names a server set that a manifest proves to have existed, if the plan has taken an older one for
// lack of it.
func (p *planner) noteLostServerSet(ctx context.Context, key string) error {
	set, ok := archive.ParseServerKey(key)

	isWanted := p.request.At.IsZero() || !set.Time.After(p.request.At)
	if !ok || !isWanted || !set.Time.After(p.objects.Time) {
		return nil
	}

	// A source that still runs can have saved it since the sets were listed.
	_, err := p.archive.GetServer(ctx, set)
	if errors.Is(err, store.ErrNotFound) {
		p.addLack("the logins and jobs of %s are not restored, and later certificates can be missing: %v",
			humanize.Exact(set.Time), err)
	}

	if _, isOfObject := errors.AsType[*archive.Problem](err); isOfObject {
		return nil
	}

	return err
}

// noteMissingKey adds notes to the plan about what cannot be restored without the recovery key: passwords, jobs and
// certificates.
func (p *planner) noteMissingKey() {
	var names []string
	for _, login := range p.objects.AllLogins() {
		if login.Kind == ag.LoginSQL {
			names = append(names, login.Name)
		}
	}

	if len(names) > 0 {
		p.addNote("without the recovery key, these logins get random passwords, so set new ones: %s", ListNames(names))
	}

	if counts := p.objects; counts.Jobs+counts.Certificates > 0 {
		p.addNote("without the recovery key, jobs (%d) and certificates (%d) are not restored",
			counts.Jobs, counts.Certificates)
	}
}

// readSetWithLaterCertificates reads the server's objects from sets[0], and adds the certificates of the later sets.
// The log backup that covers a moment can need a certificate that was created after that moment.
func readSetWithLaterCertificates(
	ctx context.Context,
	a *archive.Archive,
	sets []archive.ServerObject,
	key serverset.Key,
) (Objects, error) {
	const newestSetsToRead = 3

	objects, err := readSet(ctx, a, sets[0], key)
	if err != nil || key == nil {
		return objects, err
	}

	for i := 1; i < len(sets); i++ {
		// The newest set has all certificates that were not dropped. The two before it are read in case it does not
		// open.
		isNextOrNewest := i == 1 || i >= len(sets)-newestSetsToRead
		if !isNextOrNewest {
			continue
		}

		later, err := readSet(ctx, a, sets[i], key)
		if err != nil && !affectsOnlyOneSet(err) {
			return Objects{}, err
		}

		for _, certificate := range later.Secrets.Certificates {
			if !objects.hasCertificate(certificate.Thumbprint) {
				objects.Secrets.Certificates = append(objects.Secrets.Certificates, certificate)
			}
		}
	}

	return objects, nil
}

// readSet reads one server set, and decrypts its secrets if there is a key. A wrong key and a newer format give a
// [*Refusal], and a set that is missing, damaged or cold gives an [*archive.Problem].
func readSet(ctx context.Context, a *archive.Archive, set archive.ServerObject, key serverset.Key) (Objects, error) {
	objects := Objects{Time: set.Time}

	data, err := a.GetServer(ctx, set)
	if err == nil {
		objects.Set, err = serverset.Decode(data)
	}

	if err == nil && key != nil {
		objects.Secrets, err = objects.Open(key)
	}

	switch {
	case err == nil:
		return objects, nil
	case errors.Is(err, serverset.ErrWrongKey):
		err = newRefusal(backup.ObstacleKey, "the recovery key does not open archive "+a.Info().ID,
			"use the key whose public half is "+objects.Recipient)
	case errors.Is(err, serverset.ErrNewerFormat):
		err = newRefusal(
			backup.ObstacleVersion, fmt.Sprintf("cannot read %s: %v", set.Key, err), "update kubectl-mssql",
		)
	case errors.Is(err, serverset.ErrDamaged):
		err = &archive.Problem{Key: a.Key(set.Key), Err: err}
	}

	return Objects{}, err
}
