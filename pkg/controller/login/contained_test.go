package login

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
)

func TestInAContainedGroup_StringsLeadInsideAndSystemDatabasesAreRefused(t *testing.T) {
	t.Parallel()
	var s declared.Server
	s.Group = &v1alpha1.SQLServerAvailabilityGroup{}
	s.Group.Name = "my-shop"
	s.Group.Spec.Contained = true
	l := &v1alpha1.SQLServerLogin{}

	l.Name = "web"
	l.Namespace = "sales"
	for asked, want := range map[string]string{
		"":       "my_shop_master",
		"Master": "my_shop_master",
		"msdb":   "my_shop_msdb",
		"orders": "orders",
	} {
		l.Spec.Connection.Database = asked
		data, err := connectionSecretData(l, s, "Passw0rd", nil)
		if err != nil || string(data["database"]) != want || !strings.Contains(string(data["dotnet"]), want) {
			t.Errorf("%q: %v, database %s", asked, err, data["database"])
		}
	}

	l.Spec.Databases = []v1alpha1.LoginDatabase{{Name: "MY_SHOP_master "}}
	if whySystemDatabaseRefused(l, s) == "" {
		t.Error("a login gets a user in the group's master")
	}

	s.Group.Spec.Contained = false
	if whySystemDatabaseRefused(l, s) != "" || connectionDatabase(s, "") != "" {
		t.Error("an ordinary group has changed")
	}
}
