package serverplan

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Objects are the logins, jobs and certificates of a server at one time. The zero value has none.
type Objects struct {
	serverset.Set
	// Time is when they were read from the server.
	Time time.Time
	// Secrets is empty without the recovery key.
	Secrets serverset.Secrets
}

// ReadObjects reads the objects of a plan again. set is [Plan.Set].
func ReadObjects(ctx context.Context, a *archive.Archive, set string, key serverset.Key) (Objects, error) {
	if set == "" {
		return Objects{}, nil
	}

	all, err := a.ServerObjects(ctx)
	if err != nil {
		return Objects{}, err
	}

	i := slices.IndexFunc(all, func(o archive.ServerObject) bool { return o.Key == set })
	if i < 0 {
		return Objects{}, newRefusal(backup.ObstacleFile, a.Key(set)+" is missing in the store",
			"put it back from a version or a copy of the bucket")
	}

	return readSetWithLaterCertificates(ctx, a, all[i:], key)
}

// ObjectsAt reads the objects that a plan for a moment has.
func ObjectsAt(ctx context.Context, a *archive.Archive, at time.Time, key serverset.Key) (Objects, error) {
	p := planner{archive: a, request: Request{Recovery: backup.Recovery{At: at}, Key: key}}
	err := p.findObjects(ctx)

	return p.objects, err
}

// findObjects reads the newest undamaged set that is not after the requested moment, or else the oldest one.
func (p *planner) findObjects(ctx context.Context) error {
	all, err := p.archive.ServerObjects(ctx)
	if err != nil {
		return err
	}

	for i, o := range slices.Backward(all) {
		if at := p.request.At; i > 0 && !at.IsZero() && o.Time.After(at) {
			continue
		}

		p.objects, err = readSetWithLaterCertificates(ctx, p.archive, all[i:], p.request.Key)
		if errors.Is(err, serverset.ErrDamaged) {
			p.addNote("%s is damaged, so older logins and jobs are restored", o.Key)
			continue
		}

		p.Set = o.Key
		if err == nil && p.request.Key == nil {
			p.noteMissingKey()
		}

		return err
	}

	p.addNote("archive %s has no logins, jobs or certificates, so only databases are restored", p.Archive)

	return nil
}

func (p *planner) noteMissingKey() {
	var names []string
	for _, l := range p.objects.AllLogins() {
		if l.Kind == ag.LoginSQL {
			names = append(names, l.Name)
		}
	}

	if len(names) > 0 {
		p.addNote("without the recovery key, these logins get random passwords, so set new ones: %s", Some(names))
	}

	if o := p.objects; o.Jobs+o.Certificates > 0 {
		p.addNote("without the recovery key, jobs (%d) and certificates (%d) are not restored", o.Jobs, o.Certificates)
	}
}

// readSetWithLaterCertificates reads the first of the sets. It adds the certificates of later ones, because the log
// backup that covers a moment can need one that was created after it. The newest set has all that no person has
// dropped; two more are read in case it does not open.
func readSetWithLaterCertificates(
	ctx context.Context,
	a *archive.Archive,
	sets []archive.ServerObject,
	key serverset.Key,
) (Objects, error) {
	o, err := readSet(ctx, a, sets[0], key)
	if err != nil || key == nil {
		return o, err
	}

	for i, set := range sets {
		if i != 1 && (i == 0 || i < len(sets)-3) {
			continue
		}

		later, err := readSet(ctx, a, set, key)
		if _, refused := errors.AsType[*Refusal](err); err != nil && !refused && !errors.Is(err, serverset.ErrDamaged) {
			return Objects{}, err
		}

		for _, c := range later.Secrets.Certificates {
			if !slices.ContainsFunc(o.Secrets.Certificates, func(has serverset.Certificate) bool {
				return has.Thumbprint == c.Thumbprint
			}) {
				o.Secrets.Certificates = append(o.Secrets.Certificates, c)
			}
		}
	}

	return o, nil
}

func readSet(ctx context.Context, a *archive.Archive, at archive.ServerObject, key serverset.Key) (Objects, error) {
	o := Objects{Time: at.Time}

	data, err := a.GetServer(ctx, at)
	if store.ReasonOf(err) == store.ReasonDamaged {
		err = serverset.ErrDamaged
	}

	if err == nil {
		o.Set, err = serverset.Decode(data)
	}

	if err == nil && key != nil {
		o.Secrets, err = o.Open(key)
	}

	switch {
	case err == nil:
		return o, nil
	case errors.Is(err, serverset.ErrWrongKey):
		err = newRefusal(backup.ObstacleKey, "the recovery key does not open archive "+a.Info().ID,
			"use the key whose public half is "+o.Recipient)
	case errors.Is(err, serverset.ErrNewerFormat):
		err = newRefusal(backup.ObstacleVersion, fmt.Sprintf("cannot read %s: %v", at.Key, err), "update kubectl-mssql")
	case errors.Is(err, serverset.ErrDamaged):
		err = fmt.Errorf("cannot read %s: %w", at.Key, err)
	}

	return Objects{}, err
}
