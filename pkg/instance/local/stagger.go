//go:build linux

package local

// Stagger lets the simulation order goroutines that run in the same instant, which is otherwise left to Go's
// scheduler and cannot be replayed. Each waits for a short time that depends on its id. Anywhere else it returns at
// once. The caller must not hold a mutex.
func (srv *Server) Stagger(id int) {
	if srv.Delay != nil {
		srv.Delay(id)
	}
}
