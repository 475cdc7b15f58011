package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// learnSecrets is a second guard: the plugin prints no secret, and the report also removes whatever looks like one.
func (a *attempt) learnSecrets() {
	var secrets corev1.SecretList
	if err := a.Client.List(a.ctx, &secrets, client.InNamespace(a.Namespace)); err != nil {
		fmt.Fprintln(a.log, err)
	}

	for _, s := range secrets.Items {
		for _, key := range []string{"password", backup.KeySecretAccessKey, v1alpha1.RecoveryKeyPrivate} {
			a.report.redact.Learn(s.Data[key])
		}
	}
}

// collect adds the state of the operator and of each server to the report. What it cannot get is said in
// the step's log.
func (a *attempt) collect() {
	_, _ = a.call(a.ctx, nil, "check")
	var warnings []byte
	for _, namespace := range slices.Compact([]string{a.Namespace, a.StoreNamespace, a.OperatorNamespace}) {
		var events corev1.EventList
		if err := a.Client.List(a.ctx, &events, client.InNamespace(namespace)); err != nil {
			fmt.Fprintln(a.log, err)
		}

		for _, e := range events.Items {
			if o := e.InvolvedObject; e.Type == corev1.EventTypeWarning {
				warnings = fmt.Appendf(warnings, "%s %s %s/%s %s: %s\n", e.CreationTimestamp.UTC(), o.Kind, namespace,
					o.Name, e.Reason, e.Message)
			}
		}
	}

	a.report.add(a.name+"/warnings.log", warnings)

	servers, err := a.servers()
	if err != nil {
		fmt.Fprintln(a.log, err)
	}

	for _, server := range servers {
		name := server.GetName() + ".tar.gz"

		file := filepath.Join(a.scratch, a.name+"-"+name)
		_, _ = a.call(a.ctx, nil, "report", server.GetName(), "--errorlog", "--timeout", "2m", "-f", file)
		if archive, err := os.ReadFile(file); err == nil { // the plugin has removed its secrets
			a.report.entries = append(a.report.entries, entry{name: a.name + "/" + name, content: archive})
		}
	}
}
