package arch

import (
	"slices"
	"strings"
	"testing"
)

// operatorPackages are the packages below pkg/controller. The root package may import all of them.
var operatorPackages = siblings{
	// Without a client: builders and choices.
	"certs":           nil,
	"desired":         nil,
	"summary":         nil,
	"events":          {"summary"},
	"workload":        nil,
	"placement":       {"workload"},
	"readers":         {"workload"},
	"disks":           {"workload"},
	"ignoredsettings": {"desired"},
	"images":          {"workload"},
	"scope":           {"certs", "disks", "images", "ignoredsettings", "workload"},
	"status":          {"scope", "events"},
	"expiry":          {"scope"},
	"requests":        {"expiry", "events"},

	// Groups and instances.
	"kube":          {"scope", "events", "queues"},
	"secrets":       {"kube"},
	"backups":       {"kube", "tasks", "leader"},
	"password":      {"secrets"},
	"encryption":    {"kube", "tasks"},
	"podcheck":      {"kube"},
	"serverrestore": {"backups"},
	"phases":        {"encryption", "nodeloss", "password", "placement", "podcheck", "requests", "secrets", "backups"},
	"group":         {"expiry", "phases", "status", "readers", "metrics", "pace"},
	"standalone":    {"expiry", "phases", "status", "metrics"},

	// Calls to instance managers.
	"tasks": nil,

	// Lost volumes.
	"lostvolumes": {"kube"},
	"nodeloss":    {"lostvolumes", "placement", "podcheck"},

	// Restore tests.
	"restoretest": {"backups", "metrics"},

	// Databases and logins.
	"declared": {"summary", "tasks", "queues"},
	"database": {"declared", "backups"},
	"login":    {"declared", "desired", "leader"},

	// The process.
	"leader":     nil,
	"leasewatch": nil,
	"pace":       {"metrics", "status"},
	"metrics":    nil,
	"namespaces": nil,
	"queues":     nil,
}

func TestController_PackagesImportOnlyWhatTheirRowAllows(t *testing.T) {
	t.Parallel()
	operatorPackages.check(t, "pkg/controller")
}

// The status is a function of the facts. Every call to the API server or to SQL Server needs a context, so forbidding that
// import also catches a client that another package hands over.
func TestController_StatusAndScopeMakeNoCalls(t *testing.T) {
	t.Parallel()
	pure := []string{module + "pkg/server", module + "pkg/server/running", module + "pkg/controller/status/requests", module + "pkg/controller/scope", module + "pkg/controller/status", module + "pkg/controller/status/summary"}
	forbidden := []string{"context", "net", "os", "database/sql", "k8s.io/client-go", "sigs.k8s.io/controller-runtime"}
	found := 0
	for _, p := range packages(t) {
		if !slices.Contains(pure, p.ImportPath) {
			continue
		}
		found++
		for _, imp := range p.Imports {
			if slices.ContainsFunc(forbidden, func(f string) bool { return imp == f || strings.HasPrefix(imp, f+"/") }) {
				t.Errorf("%s imports %s: the reconcilers read and write, and this package only computes", p.ImportPath, imp)
			}
		}
	}
	if found != len(pure) {
		t.Errorf("found %d of the packages %v", found, pure)
	}
}
