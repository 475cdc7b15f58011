package memnet_test

import (
	"errors"
	"io"
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/memnet"
)

const address = "127.0.0.1:1433"

func listen(t *testing.T, network *memnet.Network) net.Listener {
	t.Helper()

	listener, err := network.Listen(t.Context(), "tcp", address)
	if err != nil {
		t.Fatal(err)
	}

	return listener
}

func TestVirtualTimePassesWhileAClientWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &memnet.Network{}
		listener := listen(t, network)

		go func() {
			conn, err := listener.Accept()
			if err != nil {
				return
			}

			defer conn.Close()

			time.Sleep(time.Hour)
			_, _ = io.WriteString(conn, "late")
		}()

		conn, err := network.DialContext(t.Context(), "tcp", "any-host:1433")
		if err != nil {
			t.Fatal(err)
		}

		if answer, err := io.ReadAll(conn); string(answer) != "late" {
			t.Errorf("read %q, %v", answer, err)
		}
	})
}

func TestAPortHasOneListenerUntilItIsClosed(t *testing.T) {
	network := &memnet.Network{}
	first := listen(t, network)

	if _, err := network.Listen(t.Context(), "tcp", address); !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("a second listener: %v", err)
	}

	first.Close()

	if _, err := network.DialContext(t.Context(), "tcp", address); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("a connection to the closed port: %v", err)
	}

	listen(t, network)
	first.Close()

	if _, err := network.Listen(t.Context(), "tcp", address); !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("closing the first listener again has freed the port of the second: %v", err)
	}
}
