// Package rotation chooses the next step in replacing the certificates of the mirroring endpoints. It is pure: no
// clock, no I/O. Begin with [Next] in plan.go.
//
// It handles one server at a time, and the primary last:
//
//  1. The server creates a certificate, and every other server trusts it beside the old one ([Prepare]).
//  2. Its endpoint changes to the new certificate, and a secondary reconnects, because only a handshake tests a
//     certificate ([Reconnect], and [Offer] on the primary). This test is called the trial ([ag.Trial]).
//  3. If the connection does not return, the endpoint changes back ([FallBack]).
//
// A day after the last server, the old certificates are dropped ([Drop]). Until then both are trusted everywhere, so a
// failover works between any two steps. What is due follows from the names and dates of the certificates that the
// endpoints offer.
//
// A secondary "steps aside" when it asks the primary to stop waiting for it, so that its reconnect blocks no commits.
package rotation
