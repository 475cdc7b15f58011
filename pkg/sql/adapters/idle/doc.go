// Package idle reduces the work for healthy groups. An idle group gets a pass about once a minute instead of every two
// seconds.
//
// [Judge] decides after each pass whether the group may be idle. While it is, a [Watcher] sends change polls to each of
// its replicas. A change poll only asks whether anything has changed. If so, or if there is no response, the group is
// woken and gets a pass at once.
//
// No decision relies on a change poll, because every pass reads everything again. A poll that misses a change therefore
// only delays the operator until the next pass, and every safety rule holds even if the operator is late.
//
// The package imports neither controller-runtime nor the API types. The operator and the simulation both run it.
package idle
