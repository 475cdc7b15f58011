//go:build linux

package local

// Stagger does nothing in a real pod. In the simulation, it waits for a short time that depends on id. That gives
// goroutines which wake in the same instant a fixed order, so that a run can be replayed. The caller must not hold a
// mutex.
func (srv *Server) Stagger(id int) {
	if srv.Delay != nil {
		srv.Delay(id)
	}
}
