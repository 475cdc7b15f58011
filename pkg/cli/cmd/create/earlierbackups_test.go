package create

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

func TestCreate_SaysWhatTheStoreHasOfItsName(t *testing.T) {
	t.Parallel()

	r := newLostClusterFixture(t)
	r.flags = strings.NewReplacer("--restore-from", "--backup-store", "--restore-", "--backup-").Replace(r.flags)

	const dryRun = "--dry-run=server -o yaml "

	text := r.create(dryRun, exit.OK, "demo-newer1", "accepts no clients until you choose")
	if strings.Contains(text, "ifArchiveExists:") {
		t.Error("the manifest has a choice that the user has not made")
	}

	r.create(dryRun+"--backup-if-archive-exists Restore", exit.OK, "restores them", "ifArchiveExists: Restore")
	r.create(dryRun+"--backup-store s3://sql/unused", exit.OK, "Found      none")
	r.create(dryRun+"--backup-store s3://no-such-bucket", exit.OK, "Found      unknown")
}
