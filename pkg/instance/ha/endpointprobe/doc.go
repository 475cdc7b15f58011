// Package endpointprobe tests whether this pod can connect to the mirroring endpoints of the other replicas.
package endpointprobe
