//go:build linux

package instance

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	logins "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// managerLogin is this manager's own login, a member of sysadmin. sa makes it at the first start and is
// not needed afterwards: people may disable or rename it, or give it another password.
const managerLogin = "kubectl_mssql_manager"

// loginName is the file with its password. It lies on the volume of master, which holds the login:
// whoever restores or moves the volume has both.
const loginName = "login.json"

const (
	loginFormat = 1
	// ownLoginInterval is how often the login is tried, so that one that somebody has dropped comes back.
	ownLoginInterval = time.Minute
)

// ownLogin is the content of the file.
type ownLogin struct {
	FormatVersion int    `json:"formatVersion"`
	Password      string `json:"password"`
	// SASecret tells whether the Secret with the password of sa is still the one that was applied last.
	// It is too short to find that password with.
	SASecret string `json:"saSecret,omitempty"`
}

type loginFile struct {
	mu sync.Mutex
	document
	now ownLogin
}

// openLogin reads the file. One that cannot be read is like none: sa makes the login anew.
func openLogin(dir string) (*loginFile, error) {
	f := &loginFile{document: document{path: filepath.Join(dir, loginName), write: replaceMemory}}
	b, err := os.ReadFile(f.path)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err != nil {
		return f, err
	}
	if json.Unmarshal(b, &f.now) != nil { // its text may hold the password: it is in no error
		f.now = ownLogin{}
		return f, fmt.Errorf("%s is damaged", f.path)
	}
	f.text = b
	return f, nil
}

func (f *loginFile) get() ownLogin {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.now
}

func (f *loginFile) put(next ownLogin) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	next.FormatVersion = loginFormat
	if err := f.save(next); err != nil {
		return err
	}
	f.now = next
	return nil
}

// applied enters that sa has the password of its Secret, unless the login was made anew meanwhile.
func (f *loginFile) applied(own ownLogin, mark string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.now.Password != own.Password {
		return nil
	}
	next := f.now
	next.SASecret = mark
	if err := f.save(next); err != nil {
		return err
	}
	f.now = next
	return nil
}

// secretMark is five digits: enough to see that a password has changed, or that the resource is another
// one, and useless to somebody who looks for the password.
func (l ownLogin) secretMark(resource, password string) string {
	h := hmac.New(sha256.New, []byte(l.Password))
	h.Write([]byte(resource + "\x00" + password))
	return hex.EncodeToString(h.Sum(nil))[:5]
}

// refused tells whether the server was reached and did not take the login.
func refused(err error) bool {
	var e *ag.Error
	return errors.As(err, &e) && e.Kind == ag.ErrLogin
}

func (m *manager) dialOwn(ctx context.Context) (mssql.Conn, error) {
	own := m.own.get()
	if own.Password == "" {
		return nil, &ag.Error{Kind: ag.ErrLogin, Message: "the instance manager has no login of its own yet"}
	}
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	return m.dial(ctx, managerLogin, own.Password)
}

// dialSysadmin opens a session that may do everything: the manager's own, or that of sa as long as there
// is none.
func (m *manager) dialSysadmin(ctx context.Context) (mssql.Conn, error) {
	c, err := m.dialOwn(ctx)
	if !refused(err) {
		return c, err
	}
	if c, saErr := m.dialSA(ctx); saErr == nil {
		return c, nil
	} else if !refused(saErr) {
		return nil, saErr
	}
	return nil, err
}

// errOwnLogin is what a person must solve. Without the login the server runs as before, but nothing that
// needs sysadmin is done on it.
var errOwnLogin = errors.New("ManagerLoginFailed: the instance manager cannot log in as " + managerLogin + ", and sa not with the password of its Secret. " +
	"Enable sa with that password for a minute; it can be disabled again afterwards")

// keepOwnLogin gives a session of the own login, which sa makes where it is missing. Where the volume does
// not take the password, the session is that of sa.
func (m *manager) keepOwnLogin(ctx context.Context) (mssql.Conn, error) {
	m.ownTriedAt = m.clock.now().Mono
	c, err := m.dialOwn(ctx)
	if err == nil {
		m.view.with(func(v *view) { v.ownLoginProblem = "" })
	}
	if !refused(err) {
		return c, err
	}
	sa, err := m.dialSA(ctx)
	if err != nil {
		return nil, err
	}
	if err := m.makeOwnLogin(ctx, sa); err != nil {
		m.logOnce("login of the manager", err)
		return sa, nil
	}
	_ = sa.Close()
	m.logOnce("login of the manager", nil)
	m.view.with(func(v *view) { v.ownLoginProblem = "" })
	m.log.Info("Login of the manager was made", "login", managerLogin)
	return m.dialOwn(ctx)
}

// makeOwnLogin writes the password first: one that only the server knew would be lost with this process.
func (m *manager) makeOwnLogin(ctx context.Context, sa mssql.Conn) error {
	password, err := unknownPassword()
	if err != nil {
		return err
	}
	next := ownLogin{Password: password}
	// sa has logged in with this password just now.
	if applied, err := m.saPassword(); err == nil {
		next.SASecret = next.secretMark(m.cfg.UID, applied)
	}
	if err := m.own.put(next); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, setupTimeout)
	defer cancel()
	if err := sa.Exec(ctx, tsql.ManagerLogin(managerLogin, password).Text()); err != nil {
		return fmt.Errorf("make the login %s: %w", managerLogin, err)
	}
	return nil
}

// followSASecret gives sa the password of its Secret when that has changed since it was last applied, also
// while this manager did not run. What a person has set with T-SQL stays otherwise.
func (m *manager) followSASecret(ctx context.Context) error {
	// Other replicas get what the primary's has. One that has just started does not know its role yet, and would take its own
	// change for good when the primary's older password has replaced it.
	if v := m.view.snapshot(); (!v.localKnown || v.local.role != ag.RolePrimary) && m.loginMode() != logins.Report && m.loginRecord().Complete {
		return nil
	}
	wanted, err := readPassword(m.o.SAPasswordFile)
	own := m.own.get()
	mark := own.secretMark(m.cfg.UID, wanted)
	if err != nil || own.Password == "" || mark == own.SASecret {
		return err
	}
	if err := checkPolicy(wanted); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, setupTimeout)
	defer cancel()
	c, err := m.dialOwn(ctx)
	if err != nil {
		return fmt.Errorf("follow the changed password of sa: %w", err)
	}
	defer func() { _ = c.Close() }()
	results, err := c.Query(ctx, tsql.SAName())
	if err == nil && (len(results) != 1 || len(results[0].Rows) != 1) {
		err = errors.New("the server did not tell it")
	}
	if err != nil {
		return fmt.Errorf("follow the changed password of sa: read its present name: %w", err)
	}
	name := results[0].Row(0).Text(tsql.SANameColumn)
	works, err := m.passwordWorks(ctx, name, wanted)
	if err != nil {
		return fmt.Errorf("follow the changed password of sa: %w", err)
	}
	if !works { // a policy may refuse to set one again that is in force
		if err := c.Exec(ctx, tsql.SetLoginPassword(name, wanted).Text()); err != nil {
			return fmt.Errorf("follow the changed password of sa: %w", err)
		}
		m.log.Info("Password of sa was changed to that of its Secret", "login", name)
	}
	return m.own.applied(own, mark)
}

// noteSASecret enters on a secondary that the primary has given sa the password of its Secret. Otherwise this server, once it
// is the primary itself, would take what a person has set since for an older password.
func (m *manager) noteSASecret(here []ag.Login) {
	wanted, err := readPassword(m.o.SAPasswordFile)
	own := m.own.get()
	mark := own.secretMark(m.cfg.UID, wanted)
	if err != nil || own.Password == "" || mark == own.SASecret {
		return
	}
	if i := slices.IndexFunc(here, func(l ag.Login) bool { return l.SID == ag.SIDOfSA }); i >= 0 && here[i].Hash.Of(wanted) {
		m.logOnce("password of sa", m.own.applied(own, mark))
	}
}

// passwordWorks tells whether a password is the login's, which may be disabled.
func (m *manager) passwordWorks(ctx context.Context, login, password string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	c, err := m.dial(ctx, login, password)
	if err == nil {
		return true, c.Close()
	}
	var e *ag.Error
	if !errors.As(err, &e) || e.Kind != ag.ErrLogin {
		return false, err
	}
	// Whoever hears that the login is disabled, expired or must change its password has given the right one.
	return e.Has(18470) || e.Has(18487) || e.Has(18488), nil
}

// loginMode says what is done about logins that differ from the primary's.
func (m *manager) loginMode() logins.Mode {
	return cmp.Or(logins.Mode(m.present().ServerObjects.Logins), logins.Sync)
}
