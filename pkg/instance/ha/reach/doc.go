// Package reach tests whether this pod can connect to the mirroring endpoints of the other replicas.
package reach
