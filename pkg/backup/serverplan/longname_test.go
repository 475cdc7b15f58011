package serverplan

import (
	"errors"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
)

func TestChooseArchiveOfServer_NoticesAnUnreadableArchiveOfALongName(t *testing.T) {
	t.Parallel()

	// The ID has 20 characters of the name, and the last of these is a dash.
	const name = "payments-db-of-shop-production"

	var unreadable archive.Summary
	unreadable.ID = archive.NewID(name)
	unreadable.Err = errors.New("written by a later release")

	var request Request
	request.Server = name

	found, _ := chooseArchiveOfServer([]archive.Summary{unreadable}, request)
	if found.ID != unreadable.ID {
		t.Errorf("the refusal is about the archive %q, want %q", found.ID, unreadable.ID)
	}
}
