// Package ports finds TCP ports for servers that tests start later.
//
// A port that the system has given away and taken back can be in use again, by any connection, when its
// server begins to listen. So these are taken from below the system's own, and each process has a block of
// its own.
package ports

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
)

const (
	first  = 20000
	size   = 1000
	blocks = 12
)

// own is the block of this process, held by listening on its first port.
var own = sync.OnceValues(func() (net.Listener, error) {
	for i := range blocks {
		l, err := net.Listen("tcp", "127.0.0.1:"+strconv.Itoa(first+(os.Getpid()+i)%blocks*size))
		if err == nil {
			return l, nil
		}
	}

	return nil, fmt.Errorf("%d other runs hold all ports", blocks)
})

var next atomic.Int32

// Free returns n ports of the loopback address on which nobody listens. None of them is given again soon.
func Free(n int) ([]int, error) {
	block, err := own()
	if err != nil {
		return nil, err
	}

	from := block.Addr().(*net.TCPAddr).Port + 1 //nolint:forcetypeassert // a TCP listener's
	var free []int
	for range size - 1 {
		port := from + int(next.Add(1))%(size-1)

		l, err := net.Listen("tcp", "127.0.0.1:"+strconv.Itoa(port))
		if err != nil {
			continue
		}

		_ = l.Close()

		free = append(free, port)
		if len(free) == n {
			return free, nil
		}
	}

	return nil, errors.New("no port is free")
}
