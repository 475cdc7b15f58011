package e2e

import (
	"os"
	"strings"
	"testing"
	"time"
)

// need is why a test does not run everywhere.
type need struct {
	reason string
	met    func(*env) bool
}

var (
	needsProcesses = need{
		reason: "it signals or inspects the processes of containers: use CLUSTER=local",
		met:    (*env).local,
	}
	needsNodeFaults   = need{reason: "it breaks a node: use CLUSTER=local", met: (*env).local}
	needsPodAddresses = need{reason: "it connects to the addresses of pods: use CLUSTER=local", met: (*env).local}
	needsVolumeDriver = need{
		reason: "its volumes grow, fill up or move between nodes: use CLUSTER=local",
		met:    (*env).local,
	}
	needsServerFaults = need{
		reason: "it injects a fault into the simulated server: unset SQLSERVER_IMAGE",
		met:    (*env).simulated,
	}
	needsFakeBackups = need{
		reason: "it imports files that only the simulated server can restore: unset SQLSERVER_IMAGE",
		met:    (*env).simulated,
	}
	needsFakeVersions = need{
		reason: "it upgrades between builds of the simulated server: unset SQLSERVER_IMAGE",
		met:    (*env).simulated,
	}
	needs2022 = need{
		reason: "it needs SQL Server 2022 or later",
		met:    func(e *env) bool { return !strings.Contains(e.image, ":201") },
	}
)

func (e *env) simulated() bool { return e.image == serverImage }

// skipWithout skips a test at the first need that the cluster or the image does not meet.
func (e *env) skipWithout(t *testing.T, needs ...need) {
	t.Helper()

	for _, n := range needs {
		if !n.met(e) {
			t.Skip(n.reason)
		}
	}
}

// inSuite tells whether make e2e-NAME runs the tests.
func inSuite(name string) bool { return os.Getenv("KUBECTL_MSSQL_SUITE") == name }

// suite skips a test unless make e2e-NAME runs it and its needs are met. It returns the cluster with the operator
// installed, and with controllers that no earlier test has killed.
func suite(t *testing.T, name string, needs ...need) *env {
	t.Helper()
	e := shared

	if !inSuite(name) {
		t.Skipf("make e2e-%s runs this", name)
	}

	if e.users {
		t.Skip("this suite changes the operator and objects outside its namespace: use CLUSTER=local or CLUSTER=kind")
	}

	e.skipWithout(t, needs...)
	e.createNamespace(t)
	e.plugin(t, 4*time.Minute, "install").must(t, 0)
	e.freshControllers(t)

	return e
}

// dayTwo is the [suite] of make e2e-daytwo.
func dayTwo(t *testing.T, needs ...need) *env {
	t.Helper()
	return suite(t, "daytwo", needs...)
}
