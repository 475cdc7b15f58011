package sql

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestFirstDatabase_DecidesWhetherTheSessionIsInside(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		o    Options
		want string
	}{
		"an ordinary group": {o: Options{Database: "orders"}, want: ""},
		"by default":        {o: Options{contained: "shop"}, want: "shop_master"},
		"the group's msdb":  {o: Options{contained: "shop", Database: "MSDB"}, want: "shop_master"},
		"a database":        {o: Options{contained: "shop", Database: "orders"}, want: "orders"},
		"outside":           {o: Options{contained: "shop", Database: "orders", Outside: true}, want: ""},
		"a replica":         {o: Options{contained: "shop", Replica: "shop-1"}, want: ""},
		"a database on a replica": {
			o:    Options{contained: "shop", Replica: "shop-1", Database: "orders"},
			want: "orders",
		},
	} {
		if got := c.o.loginDatabase(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOtherSide_DoesNotBlameTheLoginForADatabase(t *testing.T) {
	t.Parallel()

	o := Options{contained: "my_shop", Database: "my-shop_master"}
	if hint := o.containedLoginHint(
		&ag.Error{Kind: ag.ErrLogin, Number: 4060},
	); !strings.Contains(
		hint,
		"my_shop_master",
	) ||
		strings.Contains(hint, "--outside") {
		t.Errorf("got %q", hint)
	}
}

func TestOnlyOutside_NamesTheFlagForStatementsThatAGroupRefuses(t *testing.T) {
	t.Parallel()

	inside := Options{contained: "shop"}
	for batch, want := range map[string]bool{
		"create database reports":                 true,
		"EXEC sys.sp_configure 'clr enabled', 1":  true,
		"ALTER DATABASE orders SET RECOVERY FULL": true,
		"RESTORE DATABASE d FROM DISK = 'd.bak'":  true,
		"SELECT 'CREATE DATABASE' FROM nothing":   false,
		"CREATE TABLE [database] (n int)":         false,
	} {
		if hint := inside.outsideOnlyHint(batch); strings.Contains(hint, "--outside") != want {
			t.Errorf("%s: %q", batch, hint)
		}
	}

	for _, o := range []Options{{}, {contained: "shop", Outside: true}} {
		if hint := o.outsideOnlyHint("CREATE DATABASE reports"); hint != "" {
			t.Errorf("outside: %q", hint)
		}
	}
}
