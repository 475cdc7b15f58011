package cluster

import "context"

// Metrics returns the metrics of a pod's instance manager in Prometheus' text format. It takes at most ManagerTimeout.
func (a *Managers) Metrics(ctx context.Context, namespace, pod string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, ManagerTimeout)
	defer cancel()

	return a.fetchPage(ctx, managerRequest{namespace: namespace, pod: pod, path: "/metrics", timeout: ManagerTimeout})
}
