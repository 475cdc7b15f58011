//go:build !unix

package clients

import "os"

// lock does nothing on this system: test packages that install the same program must not run at the same time.
func lock(*os.File) error { return nil }
