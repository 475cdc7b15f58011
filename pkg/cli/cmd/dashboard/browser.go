package dashboard

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"runtime"
)

// openBrowser starts the user's browser, and does not wait for it. The browser outlives the dashboard.
func openBrowser(ctx context.Context, address string) error {
	command, err := browserCommand(runtime.GOOS, os.Getenv)
	if err != nil {
		return err
	}

	cmd := exec.CommandContext(context.WithoutCancel(ctx), command[0], append(command[1:], address)...)
	detachProcess(cmd)

	if err := cmd.Start(); err != nil {
		return err
	}

	go func() { _ = cmd.Wait() }() // the address is printed in any case

	return nil
}

// browserCommand returns the command that opens an address.
func browserCommand(goos string, getenv func(string) string) ([]string, error) {
	switch {
	case goos == "darwin":
		return []string{"open"}, nil
	case goos == "windows":
		return []string{"rundll32", "url.dll,FileProtocolHandler"}, nil
	case getenv("WSL_DISTRO_NAME") != "":
		return []string{"rundll32.exe", "url.dll,FileProtocolHandler"}, nil
	case getenv("DISPLAY") == "" && getenv("WAYLAND_DISPLAY") == "" && getenv("BROWSER") == "":
		return nil, errors.New("this session has no display")
	}

	return []string{"xdg-open"}, nil
}
