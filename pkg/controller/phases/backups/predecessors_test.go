package backups

import (
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

func TestEarlierArchives_IncludeThoseOfEarlierServers(t *testing.T) {
	t.Parallel()

	f := backedUp()
	f.of(0).Predecessors = &backup.Predecessors{Archives: []string{b}}

	if got := f.healthReport().Status.EarlierArchives; !slices.Equal(got, []string{b}) {
		t.Errorf("the earlier archives are %v", got)
	}
}
