// Package agops creates, operates and repairs availability groups. It is what SQL Server calls the external cluster
// manager.
//
// Begin with [Engine.Step] in engine.go. It runs one pass of this loop for one group:
//
//	observe → decide → persist → execute → record
//
// The controller's work queue, the plugin in the foreground, and tests in virtual time all call it. Two pure functions
// choose what to do: decide.Decide for failovers, switchovers and repairs, and [Setup.Plan] for missing replicas and
// databases. [SQLExecutor] and [Setup.Run] carry that out, one guarded batch at a time. Each batch has its own expiry
// in the server's clock, so that a late one does nothing (R5). A pass does not wait for the effect of an action: the
// next pass sees it.
//
// [Joining] is not part of a pass. The primary's instance manager runs it as a task, and it polls until a database is
// on every replica.
//
// Three words are used throughout. The record ([ag.Authority]) is the content of the group's Lease. The memory
// ([ag.Memory]) is what the operator keeps in the resource's status between passes. The snapshot ([ag.Snapshot]) is
// what one pass has observed of all replicas.
package agops
