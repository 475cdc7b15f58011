package stores

import (
	"os/exec"
	"syscall"
)

// dieWithParent ends the server when a test binary is killed or times out.
func dieWithParent(c *exec.Cmd) { c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
