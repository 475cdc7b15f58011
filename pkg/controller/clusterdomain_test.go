package controller

import "testing"

func TestTheClustersDomainIsReadFromTheSearchList(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]string{
		"": "cluster.local",
		"search ops.svc.cluster.local svc.cluster.local cluster.local\nnameserver 10.96.0.10\noptions ndots:5\n":       "cluster.local",
		"nameserver 10.96.0.10\nsearch ops.svc.k8s.example.com svc.k8s.example.com k8s.example.com corp.example.com\n": "k8s.example.com",
		"search svc.svc.k8s.example.com svc.k8s.example.com k8s.example.com\n":                                         "k8s.example.com",
		"search ops.svc.k8s.example.com. svc.k8s.example.com. k8s.example.com.\n":                                      "k8s.example.com",
		"search corp.example.com example.com com\n":                                                                    "cluster.local",
		"search corp.example.com\n": "cluster.local",
	} {
		if got := clusterDomain(text); got != want {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}
