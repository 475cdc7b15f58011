// Package endpointprobe tests whether this pod can connect to the mirroring endpoints of the other replicas. The result
// tells the operator whether a replica that receives no transaction log is cut off by the network. Begin reading at
// [Prober.Loop].
package endpointprobe
