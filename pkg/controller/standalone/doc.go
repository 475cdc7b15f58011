// Package standalone reconciles SQLServerInstance resources: single servers without an availability group. A pass runs
// the phases, replaces an outdated pod, queries the server and its instance manager, and writes the status.
package standalone
