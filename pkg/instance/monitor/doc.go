// Package monitor serves the kubelet's probes, the Prometheus metrics and the status report over plain HTTP. It
// changes nothing in the server. Begin reading at [Monitor.Serve].
//
// Its subfolders take the measurements that need a loop of their own. All may import local and volume.
package monitor
