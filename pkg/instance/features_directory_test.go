//go:build linux && !race

package instance

import (
	"context"
	"database/sql"
	"encoding/hex"
	"fmt"
	"net/url"
	"slices"

	driver "github.com/microsoft/go-mssqldb"
	"github.com/microsoft/go-mssqldb/integratedauth"
	"github.com/microsoft/go-mssqldb/msdsn"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	windowsAccount = `CORP\reporting`
	windowsSID     = "010500000000000515000000010000000200000003000000E9030000"
	// fakeAuthenticator is the driver's name for [fakeTicket].
	fakeAuthenticator = "fake-ticket"
)

// fakeDomain has one account, whose ticket is its name.
type fakeDomain struct{}

func (fakeDomain) LookUp(_ context.Context, name string) (sid []byte, kind string) {
	if name != windowsAccount {
		return nil, ""
	}

	sid, _ = hex.DecodeString(windowsSID)

	return sid, "U"
}

func (d fakeDomain) Accept(token []byte) (name string, sids [][]byte, err error) {
	sid, _ := d.LookUp(context.Background(), string(token))

	return string(token), [][]byte{sid}, nil
}

type fakeTicket struct{}

func (fakeTicket) InitialBytes() ([]byte, error)                     { return []byte(windowsAccount), nil }
func (fakeTicket) NextBytes([]byte) ([]byte, error)                  { return nil, nil }
func (fakeTicket) Free()                                             {}
func (fakeTicket) SetChannelBinding(*integratedauth.ChannelBindings) {}

// The driver reads its list of providers without a lock, so this precedes all tests.
var _ = integratedauth.SetIntegratedAuthenticationProvider(fakeAuthenticator, integratedauth.ProviderFunc(
	func(msdsn.Config) (integratedauth.IntegratedAuthenticator, error) { return fakeTicket{}, nil }))

func (s *featureStory) addWindowsLogin() {
	s.applyWindowsLogin(true)

	s.habits = append(s.habits, func(old *oldServer) {
		old.exec("CREATE LOGIN ["+windowsAccount+"] FROM WINDOWS", "CREATE USER ["+windowsAccount+"]",
			"ALTER ROLE db_datareader ADD MEMBER ["+windowsAccount+"]")
	})
}

func (s *featureStory) applyWindowsLogin(isNew bool) {
	var databases []ag.LoginDatabase
	for _, name := range slices.Compact([]string{firstDatabase, s.database}) {
		databases = append(databases, ag.LoginDatabase{Name: name, Roles: []string{"db_datareader"}})
	}

	answer := s.finish(s.primary, ag.Task{
		Kind: ag.TaskWindowsLogin,
		Login: &ag.LoginTask{
			Name:            windowsAccount,
			SID:             windowsSID,
			ObjectName:      "reporting",
			Unused:          isNew,
			AddMissingRoles: isNew,
			Databases:       databases,
		},
	})

	if result := answer.Login; result.LookedUp || len(result.MissingDatabases)+len(result.Differences) > 0 {
		s.t.Errorf("the login is not as declared: %+v", result)
	}
}

// checkWindowsLogin logs in before it sends a task, so that the task cannot create what was lost.
func (s *featureStory) checkWindowsLogin() {
	for _, node := range s.cluster.Nodes {
		connector, err := driver.NewConnector(node.DSN(url.Values{
			"database":      {s.database},
			"authenticator": {fakeAuthenticator},
		}))
		s.must(err)
		connector.Dialer = node.Network()

		s.await("reading with a ticket on "+node.Name, func() error {
			db := sql.OpenDB(connector)
			defer db.Close()

			var login string

			var rows int
			err := db.QueryRowContext(s.t.Context(), "SELECT SUSER_SNAME(), COUNT(*) FROM dbo.t").Scan(&login, &rows)
			if err == nil && (login != windowsAccount || rows != len(s.rows)) {
				return fmt.Errorf("%s sees %d of %d rows", login, rows, len(s.rows))
			}

			return err
		})
	}

	s.applyWindowsLogin(false)
}
