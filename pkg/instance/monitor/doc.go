// Package monitor serves the kubelet's probes, the Prometheus metrics and the status report over plain HTTP. It
// changes nothing in the server.
package monitor
