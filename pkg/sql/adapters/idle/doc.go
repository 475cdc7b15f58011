// Package idle lets a healthy group rest: it then gets a pass about once a minute instead of every two seconds.
//
// [Judge] chooses whether a group may rest after a pass. While it does, a [Watcher] glances at each of
// its replicas. A glance only asks whether anything has changed. If so, or without an answer, the group
// is woken and gets a pass at once.
//
// No decision rests on a glance: every pass reads everything again. A glance that wrongly finds no change therefore
// delays the operator until the next pass, and every safety rule holds beside an operator that is late.
//
// The package knows neither controller-runtime nor the API types. The operator and the simulation both run it.
package idle
