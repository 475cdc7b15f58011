// Package placement makes the choices that depend on which node a pod is on: how many pods a drain may evict, which
// replica can leave a node that it shares, and why a pod waits for its node. It neither reads nor writes objects.
package placement
