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

// CheckUpgrade refuses a downgrade of SQL Server. p is the build that opened the volume last, and it is an error if the
// starting build has an older major version. An unknown version is admitted, because SQL Server itself refuses files
// that are too new. extraRemedy is appended to the error.
func (p Program) CheckUpgrade(starting Program, extraRemedy string) error {
	if !ag.NewerMajor(p.Version, starting.Version) {
		return nil
	}

	return exit.Errorf(exit.Downgrade,
		"cannot start %s: the volume was upgraded to %s. Set spec.image to an image of that version%s",
		ag.ProductName(starting.Version), ag.ProductName(p.Version), extraRemedy)
}
