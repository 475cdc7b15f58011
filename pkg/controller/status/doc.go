// Package status computes the status of an availability group or an instance from what a pass has found: conditions,
// phase, replicas and outages.
//
// Start at GroupFacts.Fill and InstanceFacts.Fill. The package makes no calls and reads no clock; the reconcilers
// gather the facts and write the result. The same facts give the same status, so an idle resource is never written.
//
// A function whose name begins with "judge" returns the Verdict for one condition. "The engine" is package agops, which
// observes the servers and carries out failovers.
//
// Its subfolders compute parts of the status, and the events that follow from it. They may import scope, policy and
// desired, and have no client.
package status
