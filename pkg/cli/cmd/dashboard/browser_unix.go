//go:build unix

package dashboard

import (
	"os/exec"
	"syscall"
)

// detachProcess keeps Ctrl-C in the terminal from reaching a browser that the command starts.
func detachProcess(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }
