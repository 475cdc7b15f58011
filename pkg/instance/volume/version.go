//go:build linux

package volume

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Program is a build of sqlservr.
type Program struct {
	Version string `json:"version"`
	// Fingerprint tells whether a program file is still this build.
	Fingerprint string `json:"fingerprint,omitempty"`
}

// CheckUpgrade returns an error if next is an older major version than p, the build that has opened the volume. remedy
// is appended to the error, and says what else a user can do. An unknown version is admitted, because SQL Server itself
// refuses files that are too new.
func (p Program) CheckUpgrade(next Program, remedy string) error {
	if !ag.NewerMajor(p.Version, next.Version) {
		return nil
	}

	return exit.Errorf(exit.Downgrade,
		"cannot start %s: the volume was upgraded to %s. Set spec.image to an image of that version%s",
		ag.ProductName(next.Version), ag.ProductName(p.Version), remedy)
}
