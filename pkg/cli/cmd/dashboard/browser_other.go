//go:build !unix

package dashboard

import "os/exec"

// detachProcess has nothing to do, because the browser is not attached to the console.
func detachProcess(*exec.Cmd) {}
