package database

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared/declaredtest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/certfiles"
)

func (i *importing) createUsableSecret(name string, data map[string][]byte) {
	i.must(i.Create(i.t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: declaredtest.Namespace,
			Name:      name,
			Labels:    map[string]string{v1alpha1.LabelUsable: "true"},
		},
		Data: data,
	}))
}

func stalledAnswer(answer ag.TaskAnswer, stall backup.Stall) ag.TaskAnswer {
	report := *answer.Restore
	report.Stall = &stall
	answer.Restore = &report

	return answer
}

func wantDegraded(t *testing.T, d *v1alpha1.SQLServerDatabase) {
	t.Helper()

	if !meta.IsStatusConditionTrue(d.Status.Conditions, v1alpha1.ConditionDegraded) {
		t.Errorf("not degraded: %+v", d.Status.Conditions)
	}
}

func TestImport_TakesAnotherCertificateWithoutStartingAgain(t *testing.T) {
	t.Parallel()

	i := newImporting(t, v1alpha1.DatabaseImportFrom{
		Source:               "old",
		CertificateSecretRef: &v1alpha1.SecretReference{Name: "first"},
	})
	i.createUsableSecret("first", certfiles.SecretData(t, "first"))

	stall := backup.Stall{Message: "cannot restore Vault_2.trn", NeedsCertificate: true}
	i.answer(stalledAnswer(importAnswer(ag.TaskRunning, backup.ImportReport{}), stall))

	d := i.pass("orders")
	i.wants(d, "False", v1alpha1.ReasonImportNeedsCertificate, stall.Message)
	wantDegraded(t, d)

	i.change(func(d *v1alpha1.SQLServerDatabase) {
		d.Spec.ImportFrom.AdditionalCertificateSecretRefs = []v1alpha1.SecretReference{{Name: "second"}}
	})
	i.wants(i.pass("orders"), "False", v1alpha1.ReasonImportNeedsCertificate, "there is no Secret second")

	second := certfiles.SecretData(t, "second")
	i.createUsableSecret("second", second)
	i.answer(importAnswer(ag.TaskRunning, backup.ImportReport{}))
	i.wants(i.pass("orders"), "False", v1alpha1.ReasonImporting, "demo-0")
	i.wantsSent("demo-0 restore")

	if sent := i.m.Last().Restore.Import.Certificates; len(sent) != 2 {
		t.Errorf("the task names the certificates %q", sent)
	}

	i.answer(importAnswer(ag.TaskDone, backup.ImportReport{}))
	i.pass("orders")

	if string(i.certified["demo-1"].Certificate) != string(second[v1alpha1.ImportCertificateKey]) {
		t.Error("the secondary has not got the second certificate")
	}
}

func TestImport_IsBlockedByACertificateInAnotherFormat(t *testing.T) {
	t.Parallel()

	i := newImporting(t, v1alpha1.DatabaseImportFrom{
		Source:                          "old",
		AdditionalCertificateSecretRefs: []v1alpha1.SecretReference{{Name: "tde"}},
	})

	data := certfiles.SecretData(t, "first")
	data[v1alpha1.ImportPrivateKeyKey] = certfiles.Read(t, "first.pfx")
	i.createUsableSecret("tde", data)

	i.wants(i.pass("orders"), "False", v1alpha1.ReasonImportBlocked, "openssl pkcs12")
	i.wantsSent()
}

func TestStall_DegradesARestoreAndAReplacement(t *testing.T) {
	t.Parallel()

	stalled := stalledAnswer(running, backup.Stall{Message: "the store denies access"})

	restore := newRestoring(t)
	restore.restores["demo-0"] = stalled

	replacement := newReplacing(t, "uid-orders")
	replacement.once()
	replacement.m.Answer = stalled

	for _, d := range []*v1alpha1.SQLServerDatabase{restore.pass("orders"), replacement.once()} {
		restore.wants(d, "False", v1alpha1.ReasonRestoreStalled, "the store denies access")
		wantDegraded(t, d)
	}
}
