//go:build linux

package serverobjects

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha512"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// SetWriter gives a new server the objects of a set. Each method can be repeated, and drops nothing. It returns an
// error only if the session fails: what SQL Server refuses is added to Refused.
type SetWriter struct {
	Conn mssql.Conn
	// Dial opens another session like Conn, for Logins.
	Dial    func(context.Context) (mssql.Conn, error)
	Refused []string
	creator loginCreator
}

// recordIfRefused records an error message of SQL Server, and returns any other error.
func (w *SetWriter) recordIfRefused(what string, err error) error {
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrMsg {
		w.recordRefusal(what, e.Error())
		return nil
	}

	return err
}

// notRestored stands between the object and the cause in each entry of [SetWriter].Refused.
const notRestored = " is not restored: "

func (w *SetWriter) recordRefusal(what, why string) {
	if text := what + notRestored + why; !slices.Contains(w.Refused, text) {
		w.Refused = append(w.Refused, text)
	}
}

// Settings turns on the settings that the set's original server had and that its databases need to be restored.
func (w *SetWriter) Settings(ctx context.Context, set serverset.Set) error {
	if !set.ContainedAuthentication {
		return nil
	}

	return w.recordIfRefused("the setting contained database authentication",
		w.Conn.Exec(ctx, tsql.EnableContainedAuthentication()))
}

// msgCertificateExists is the error for a certificate whose name or thumbprint is taken.
const msgCertificateExists = 15232

// Certificates creates the certificates that the server lacks, and the master key that protects them.
func (w *SetWriter) Certificates(ctx context.Context, all []serverset.Certificate) error {
	if len(all) == 0 {
		return nil
	}

	existing, err := readCertificates(ctx, w.Conn)
	if err != nil {
		return err
	}

	password, err := local.RandomPassword()
	if err != nil {
		return err
	}

	if err := w.recordIfRefused("the master key", w.Conn.Exec(ctx, tsql.CreateMasterKey(password))); err != nil {
		return err
	}

	for _, certificate := range all {
		if slices.ContainsFunc(existing, func(h serverset.Certificate) bool {
			return h.Thumbprint == certificate.Thumbprint
		}) {
			continue
		}

		public, publicErr := hex.DecodeString(certificate.Public)
		private, privateErr := hex.DecodeString(certificate.Private)
		if errors.Join(publicErr, privateErr) != nil {
			w.recordRefusal("certificate "+certificate.Name, "its backup is damaged")
			continue
		}

		err := execSecret(ctx, w.Conn,
			tsql.ImportKeyedCertificate(certificate.Name, public, private, certificate.Password))
		if mssql.AsError(err).Has(msgCertificateExists) {
			err = execSecret(ctx, w.Conn,
				tsql.ImportKeyedCertificate(
					fallbackCertificateName(certificate.Thumbprint), public, private, certificate.Password,
				))
		}

		if mssql.AsError(err).Has(msgCertificateExists) {
			w.recordRefusal("certificate "+certificate.Name,
				"master has it already, but without a private key under the master key. "+
					"Add that key with ALTER CERTIFICATE, or drop that certificate")
		} else if err := w.recordIfRefused("certificate "+certificate.Name, err); err != nil {
			return err
		}
	}

	return nil
}

// Logins creates the logins and server roles, and then gives them their rights, which can name each other. A login
// without a hash gets a password that is not known. One whose default database does not exist yet gets master. The
// login for monitoring tools is left out: it exists only where the spec declares it, and so protects its Secret.
func (w *SetWriter) Logins(ctx context.Context, all []ag.Login, hashes map[string]string) error {
	all = slices.DeleteFunc(slices.Clone(all), func(login ag.Login) bool {
		return login.SID == ag.SIDOfSA || login.SID == ag.SIDOfMonitoring || objectsync.ReservedLogin(login.Name)
	})

	here, err := readLogins(ctx, w.Conn)
	if err != nil {
		return err
	}

	slices.SortStableFunc(all, ag.DirectoryLast)

	for i := range all {
		login := &all[i]
		login.Hash, _ = hex.DecodeString(hashes[login.SID])
		if login.Kind != ag.LoginRole && !slices.Contains(here.Databases, login.Database) {
			login.Database = "master"
		}

		if _, exists := findCounterpart(here.Logins, *login); !exists {
			if err := w.recordIfRefused("login "+login.Name,
				w.creator.createLogin(ctx, w.Conn, w.Dial, withoutRights(*login))); err != nil {
				return err
			}
		}
	}

	if here, err = readLogins(ctx, w.Conn); err != nil {
		return err
	}

	for _, login := range all {
		existing, exists := findCounterpart(here.Logins, login)
		if len(login.Hash) == 0 {
			login.Hash = existing.Hash
		}

		login = withGrantablePermissions(login, here.Logins, all)
		if !exists || len(objectsync.Differences(existing, login)) == 0 {
			continue
		}

		if err := w.recordIfRefused("a right or a setting of login "+login.Name,
			alterLogin(ctx, w.Conn, objectsync.Action{Local: existing, Login: login})); err != nil {
			return err
		}
	}

	return nil
}

// findCounterpart returns the entry of here that corresponds to login. It matches a login by its SID, and a role by its
// name.
func findCounterpart(here []ag.Login, login ag.Login) (ag.Login, bool) {
	for _, candidate := range here {
		matches := candidate.SID == login.SID
		if login.Kind == ag.LoginRole {
			matches = candidate.Name == login.Name
		}

		if candidate.Kind == login.Kind && matches {
			return candidate, true
		}
	}

	return ag.Login{}, false
}

// noPassword is the version and the salt of the hash of a login that was restored without its password.
// The digest is random.
const noPassword = "\x02\x00none"

// lacksPassword reports whether a login was restored without its password, and has not been given one since.
func lacksPassword(l ag.Login) bool { return bytes.HasPrefix(l.Hash, []byte(noPassword)) }

// withoutRights returns the login without its roles and permissions. It cannot connect until it gets them, which
// matters because they can include a DENY. A SQL login without a hash gets one that no password matches.
func withoutRights(login ag.Login) ag.Login {
	login.Roles = nil
	login.Permissions = nil
	if login.Kind == ag.LoginSQL && len(login.Hash) == 0 {
		login.Hash = append(ag.PasswordHash(noPassword), make([]byte, sha512.Size)...)
		_, _ = rand.Read(login.Hash[len(noPassword):]) // never fails
	}

	return login
}

// withGrantablePermissions returns the login without its permissions on logins that could not be created, so that its
// other permissions can be granted.
func withGrantablePermissions(login ag.Login, here, all []ag.Login) ag.Login {
	login.Permissions = slices.DeleteFunc(slices.Clone(login.Permissions), func(p ag.ServerPermission) bool {
		named := func(x ag.Login) bool { return x.Name == p.On }
		return slices.ContainsFunc(all, named) && !slices.ContainsFunc(here, named)
	})

	return login
}

// Owner gives a database to the login with a SID.
func (w *SetWriter) Owner(ctx context.Context, database, sid string) error {
	what := "the owner of database " + database
	login, err := local.PrincipalName(ctx, w.Conn, sid)
	switch {
	case errors.Is(err, local.ErrNoLogin):
		w.recordRefusal(what, "that login does not exist, so sa owns the database")
		return nil
	case err != nil:
		return err
	}

	return w.recordIfRefused(what, w.Conn.Exec(ctx, tsql.OwnDatabase(database, login)))
}

// Jobs creates the messages, and the jobs in a disabled state. Call it when the databases exist that their steps name.
func (w *SetWriter) Jobs(ctx context.Context, jobs []ag.Job, messages []ag.UserMessage) error {
	if len(jobs)+len(messages) == 0 {
		return nil
	}

	here, err := readLogins(ctx, w.Conn)
	if err != nil {
		return err
	}

	seen, err := readJobs(ctx, w.Conn)
	if err != nil {
		return err
	}

	for _, m := range messages {
		if err := w.recordIfRefused(
			fmt.Sprint("message ", m.Number), w.Conn.Exec(ctx, tsql.AddMessage(m)),
		); err != nil {
			return err
		}
	}

	for _, job := range jobs {
		change := objectsync.Change[ag.Job]{New: &job}
		if i := slices.IndexFunc(seen.jobs, func(s ag.Job) bool { return s.Name == job.Name }); i >= 0 {
			change.Old = &seen.jobs[i]
		}

		isOwner := func(l ag.Login) bool { return l.SID == job.Owner && l.Kind != ag.LoginRole }
		if !slices.ContainsFunc(here.Logins, isOwner) {
			w.recordRefusal("job "+job.Name, "its owner "+job.OwnerName+" is not a login here")
		} else if err := w.recordIfRefused("job "+job.Name, writeJob(ctx, w.Conn, change, here.Logins)); err != nil {
			return err
		}
	}

	return nil
}

// EnableJobs enables the named jobs that exist.
func (w *SetWriter) EnableJobs(ctx context.Context, names []string) error {
	seen, err := readJobs(ctx, w.Conn)
	if err != nil {
		return err
	}

	_, err = enableJobs(ctx, w.Conn, &seen, names)

	return w.recordIfRefused("the state of a job", err)
}
