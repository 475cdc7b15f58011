package kube

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// PodsBehind returns the names of the pods in a Service's EndpointSlices. It reads from the API server.
func (c *Client) PodsBehind(ctx context.Context, namespace, service string) ([]string, error) {
	var list discoveryv1.EndpointSliceList
	if err := c.Live.List(ctx, &list, client.InNamespace(namespace), client.MatchingLabels{
		discoveryv1.LabelServiceName: service,
	}); err != nil {
		return nil, err
	}

	var pods []string
	for _, slice := range list.Items {
		for _, e := range slice.Endpoints {
			if e.TargetRef != nil && !slices.Contains(pods, e.TargetRef.Name) {
				pods = append(pods, e.TargetRef.Name)
			}
		}
	}

	return pods, nil
}

// ReadService reads a Service, from the cache if it is there.
func (c *Client) ReadService(ctx context.Context, namespace, name string) (*corev1.Service, error) {
	service := &corev1.Service{}
	err := c.Read(ctx, client.ObjectKey{Namespace: namespace, Name: name}, service)

	return service, err
}
