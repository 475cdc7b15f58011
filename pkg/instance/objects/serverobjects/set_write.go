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

// recordIfRefused lets a restore continue when SQL Server refuses one object. It adds such an error to w.Refused and
// returns nil. Any other error, such as a lost connection, is returned.
func (w *SetWriter) recordIfRefused(object string, err error) error {
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrMsg {
		w.recordRefusal(object, e.Error())
		return nil
	}

	return err
}

// notRestored stands between the object and the cause in each entry of [SetWriter].Refused.
const notRestored = " is not restored: "

// recordRefusal adds to w.Refused that an object was not restored and why, unless that is listed already.
func (w *SetWriter) recordRefusal(object, reason string) {
	if text := object + notRestored + reason; !slices.Contains(w.Refused, text) {
		w.Refused = append(w.Refused, text)
	}
}

// Settings turns on contained database authentication if the backed-up server had it, because contained databases
// cannot be restored without it.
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
func (w *SetWriter) Certificates(ctx context.Context, certificates []serverset.Certificate) error {
	if len(certificates) == 0 {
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

	for _, certificate := range certificates {
		if slices.ContainsFunc(existing, func(held serverset.Certificate) bool {
			return held.Thumbprint == certificate.Thumbprint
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
		// The name may belong to another certificate, so try again under a name made from the thumbprint.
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

// Logins creates the given logins and server roles, and then gives them their rights, which can refer to each other. A
// login without an entry in hashesBySID gets an unknown password.
func (w *SetWriter) Logins(ctx context.Context, logins []ag.Login, hashesBySID map[string]string) error {
	// The login for monitoring tools is left out too: it must exist only where the spec declares it.
	logins = slices.DeleteFunc(slices.Clone(logins), func(login ag.Login) bool {
		return login.SID == ag.SIDOfSA || login.SID == ag.SIDOfMonitoring || objectsync.IsReservedLogin(login.Name)
	})

	server, err := readLogins(ctx, w.Conn)
	if err != nil {
		return err
	}

	slices.SortStableFunc(logins, ag.DirectoryLast)

	// Create the missing logins without rights. One whose default database does not exist yet gets master.
	for i := range logins {
		login := &logins[i]
		login.Hash, _ = hex.DecodeString(hashesBySID[login.SID])
		if login.Kind != ag.LoginRole && !slices.Contains(server.Databases, login.Database) {
			login.Database = "master"
		}

		if _, exists := findCounterpart(server.Logins, *login); !exists {
			if err := w.recordIfRefused("login "+login.Name,
				w.creator.createLogin(ctx, w.Conn, w.Dial, withoutRights(*login))); err != nil {
				return err
			}
		}
	}

	if server, err = readLogins(ctx, w.Conn); err != nil {
		return err
	}

	// Now that all exist, give each its rights and settings.
	for _, login := range logins {
		existing, exists := findCounterpart(server.Logins, login)
		if len(login.Hash) == 0 {
			login.Hash = existing.Hash
		}

		login = withGrantablePermissions(login, server.Logins, logins)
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

// findCounterpart finds a login or role among those of a server. It matches a login by its SID, and a role by its name.
func findCounterpart(serverLogins []ag.Login, login ag.Login) (ag.Login, bool) {
	for _, candidate := range serverLogins {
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

// noPasswordHashPrefix is the version and the salt of the hash of a login that was restored without its password.
// The digest is random.
const noPasswordHashPrefix = "\x02\x00none"

// lacksPassword reports whether a login was restored without its password, and has not been given one since.
func lacksPassword(l ag.Login) bool { return bytes.HasPrefix(l.Hash, []byte(noPasswordHashPrefix)) }

// withoutRights returns the login as it is first created: without roles and permissions. It then cannot connect before
// its rights are complete, which matters because they can include a DENY. A SQL login without a hash gets a random one
// that no password matches.
func withoutRights(login ag.Login) ag.Login {
	login.Roles = nil
	login.Permissions = nil
	if login.Kind == ag.LoginSQL && len(login.Hash) == 0 {
		login.Hash = append(ag.PasswordHash(noPasswordHashPrefix), make([]byte, sha512.Size)...)
		_, _ = rand.Read(login.Hash[len(noPasswordHashPrefix):]) // never fails
	}

	return login
}

// withGrantablePermissions removes from a login its permissions on other logins that were wanted but could not be
// created. Those would make the grant of its remaining permissions fail.
func withGrantablePermissions(login ag.Login, existingLogins, wantedLogins []ag.Login) ag.Login {
	login.Permissions = slices.DeleteFunc(slices.Clone(login.Permissions), func(permission ag.ServerPermission) bool {
		isTarget := func(other ag.Login) bool { return other.Name == permission.On }
		return slices.ContainsFunc(wantedLogins, isTarget) && !slices.ContainsFunc(existingLogins, isTarget)
	})

	return login
}

// Owner makes the login with this SID the owner of a database. If there is no such login, it records a refusal.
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

// Jobs restores user-defined messages and SQL Server Agent jobs. The jobs are created disabled. Call it after the
// databases that the jobs' steps use have been restored.
func (w *SetWriter) Jobs(ctx context.Context, jobs []ag.Job, messages []ag.UserMessage) error {
	if len(jobs)+len(messages) == 0 {
		return nil
	}

	server, err := readLogins(ctx, w.Conn)
	if err != nil {
		return err
	}

	localJobs, err := readJobs(ctx, w.Conn)
	if err != nil {
		return err
	}

	for _, message := range messages {
		if err := w.recordIfRefused(
			fmt.Sprint("message ", message.Number), w.Conn.Exec(ctx, tsql.AddMessage(message)),
		); err != nil {
			return err
		}
	}

	for _, job := range jobs {
		change := objectsync.Change[ag.Job]{New: &job}
		if i := slices.IndexFunc(localJobs.jobs, func(s ag.Job) bool { return s.Name == job.Name }); i >= 0 {
			change.Old = &localJobs.jobs[i]
		}

		isOwner := func(l ag.Login) bool { return l.SID == job.Owner && l.Kind != ag.LoginRole }
		if !slices.ContainsFunc(server.Logins, isOwner) {
			w.recordRefusal("job "+job.Name, "its owner "+job.OwnerName+" is not a login here")
		} else if err := w.recordIfRefused("job "+job.Name, writeJob(ctx, w.Conn, change, server.Logins)); err != nil {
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
