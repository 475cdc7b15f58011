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

// Settings turns on what the server of a set had, and without which its databases cannot be restored.
func (w *SetWriter) Settings(ctx context.Context, set serverset.Set) error {
	if !set.ContainedAuthentication {
		return nil
	}

	return w.recordIfRefused("the setting contained database authentication",
		w.Conn.Exec(ctx, tsql.EnableContainedAuthentication()))
}

// msgCertificateExists is the error for a certificate whose name or thumbprint is taken.
const msgCertificateExists = 15232

// Certificates creates those that the server lacks, and the master key that protects them.
func (w *SetWriter) Certificates(ctx context.Context, all []serverset.Certificate) error {
	if len(all) == 0 {
		return nil
	}

	has, err := readCertificates(ctx, w.Conn)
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

	for _, x := range all {
		if slices.ContainsFunc(has, func(h serverset.Certificate) bool { return h.Thumbprint == x.Thumbprint }) {
			continue
		}

		public, err1 := hex.DecodeString(x.Public)
		private, err2 := hex.DecodeString(x.Private)
		if errors.Join(err1, err2) != nil {
			w.recordRefusal("certificate "+x.Name, "its backup is damaged")
			continue
		}

		err := execSecret(ctx, w.Conn, tsql.ImportKeyedCertificate(x.Name, public, private, x.Password))
		if mssql.AsError(err).Has(msgCertificateExists) {
			err = execSecret(ctx, w.Conn,
				tsql.ImportKeyedCertificate(fallbackCertificateName(x.Thumbprint), public, private, x.Password))
		}

		if mssql.AsError(err).Has(msgCertificateExists) {
			w.recordRefusal("certificate "+x.Name,
				"master has it already, but without a private key under the master key. "+
					"Add that key with ALTER CERTIFICATE, or drop that certificate")
		} else if err := w.recordIfRefused("certificate "+x.Name, err); err != nil {
			return err
		}
	}

	return nil
}

// Logins creates the logins and server roles, and then gives them their rights, which can name each other. A login
// without a hash gets a password that is not known. One whose default database does not exist yet gets master. The
// login for monitoring tools is left out: it exists only where the spec declares it, and so protects its Secret.
func (w *SetWriter) Logins(ctx context.Context, all []ag.Login, hashes map[string]string) error {
	all = slices.DeleteFunc(slices.Clone(all), func(l ag.Login) bool {
		return l.SID == ag.SIDOfSA || l.SID == ag.SIDOfMonitoring || objectsync.ReservedLogin(l.Name)
	})

	here, err := readLogins(ctx, w.Conn)
	if err != nil {
		return err
	}

	slices.SortStableFunc(all, ag.DirectoryLast)

	for i := range all {
		l := &all[i]
		l.Hash, _ = hex.DecodeString(hashes[l.SID])
		if l.Kind != ag.LoginRole && !slices.Contains(here.Databases, l.Database) {
			l.Database = "master"
		}

		if _, exists := findCounterpart(here.Logins, *l); !exists {
			if err := w.recordIfRefused("login "+l.Name,
				w.creator.createLogin(ctx, w.Conn, w.Dial, withoutRights(*l))); err != nil {
				return err
			}
		}
	}

	if here, err = readLogins(ctx, w.Conn); err != nil {
		return err
	}

	for _, l := range all {
		has, exists := findCounterpart(here.Logins, l)
		if len(l.Hash) == 0 {
			l.Hash = has.Hash
		}

		l = withGrantablePermissions(l, here.Logins, all)
		if !exists || len(objectsync.Differences(has, l)) == 0 {
			continue
		}

		if err := w.recordIfRefused("a right or a setting of login "+l.Name,
			alterLogin(ctx, w.Conn, objectsync.Action{Local: has, Login: l})); err != nil {
			return err
		}
	}

	return nil
}

// findCounterpart finds a login by its SID, and a role by its name.
func findCounterpart(here []ag.Login, l ag.Login) (ag.Login, bool) {
	for _, h := range here {
		if h.Kind == l.Kind &&
			((l.Kind == ag.LoginRole && h.Name == l.Name) || (l.Kind != ag.LoginRole && h.SID == l.SID)) {
			return h, true
		}
	}

	return ag.Login{}, false
}

// noPassword is the version and the salt of the hash of a login that was restored without its password.
// The digest is random.
const noPassword = "\x02\x00none"

// lacksPassword reports whether a login was restored without its password, and has not been given one since.
func lacksPassword(l ag.Login) bool { return bytes.HasPrefix(l.Hash, []byte(noPassword)) }

// withoutRights is a login without its rights. It cannot connect until it has them, because they can include a DENY.
func withoutRights(l ag.Login) ag.Login {
	l.Roles = nil
	l.Permissions = nil
	if l.Kind == ag.LoginSQL && len(l.Hash) == 0 {
		l.Hash = append(ag.PasswordHash(noPassword), make([]byte, sha512.Size)...)
		_, _ = rand.Read(l.Hash[len(noPassword):]) // never fails
	}

	return l
}

// withGrantablePermissions leaves out the permissions on logins that could not be created, so that the
// others are granted.
func withGrantablePermissions(l ag.Login, here, all []ag.Login) ag.Login {
	l.Permissions = slices.DeleteFunc(slices.Clone(l.Permissions), func(p ag.ServerPermission) bool {
		named := func(x ag.Login) bool { return x.Name == p.On }
		return slices.ContainsFunc(all, named) && !slices.ContainsFunc(here, named)
	})

	return l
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

	for _, j := range jobs {
		change := objectsync.Change[ag.Job]{New: &j}
		if i := slices.IndexFunc(seen.jobs, func(s ag.Job) bool { return s.Name == j.Name }); i >= 0 {
			change.Old = &seen.jobs[i]
		}

		if !slices.ContainsFunc(here.Logins, func(l ag.Login) bool {
			return l.SID == j.Owner && l.Kind != ag.LoginRole
		}) {
			w.recordRefusal("job "+j.Name, "its owner "+j.OwnerName+" is not a login here")
		} else if err := w.recordIfRefused("job "+j.Name, writeJob(ctx, w.Conn, change, here.Logins)); err != nil {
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
