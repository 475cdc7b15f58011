// Package overview has two pages of the dashboard: Fleet, and Group, which also shows instances.
//
// Both read through a status.Collector and show its words, so they cannot disagree with the verbs status and list. The
// collector gets clients that make repeated reading cheap: [cachingClient] and [failFastAsker] for a group,
// [mirrors] for the fleet.
package overview
