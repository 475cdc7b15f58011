//go:build linux

package backups

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

type numberedConn struct {
	mssql.Conn
	number int
	open   *int
}

func (c numberedConn) Close() error {
	*c.open--
	return nil
}

func TestSurvey_KeepsItsSessionWhereALoginIsCostly(t *testing.T) {
	t.Parallel()
	// The session of the third survey fails once.
	for version, want := range map[string][]int{"16.0.4165.4": {1, 2, 3, 4}, "17.0.1000.7": {1, 1, 1, 2, 2}} {
		s, _ := instancetest.NewServer(t, t.TempDir())
		s.View.Update(func(v *local.View) { v.Product = &ag.Product{Version: version} })
		logins := 0
		open := 0
		s.Dial = func(context.Context, string, string) (mssql.Conn, error) {
			logins, open = logins+1, open+1
			return numberedConn{number: logins, open: &open}, nil
		}

		k := NewScheduler(s, nil, Deps{})
		var used []int
		for range 4 {
			_ = k.withSurveySession(t.Context(), func(c mssql.Conn) error {
				used = append(used, c.(numberedConn).number)
				if len(used) == 3 {
					return errors.New("connection lost")
				}

				return nil
			})
		}

		if k.replaceSurveySession(nil); !slices.Equal(used, want) || open != 0 {
			t.Errorf("%s: used the sessions %v and left %d open, want %v and none", version, used, open, want)
		}
	}
}
