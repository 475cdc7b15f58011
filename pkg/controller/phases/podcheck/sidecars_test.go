package podcheck

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
)

func TestSpec_RefusesWhatASidecarMustNotGet(t *testing.T) {
	t.Parallel()

	api := fake.NewClientBuilder().WithObjects(&corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "mine"},
		Data:       map[string][]byte{"a": []byte("aaaaa-bbbbb-ccccc-ddddd-eeeee")},
	}).Build()

	sidecar := func(fields string) string { return "sidecars: [{name: s, image: i, " + fields + "}]\n" }
	variable := func(source string) string { return sidecar("env: [{name: A, valueFrom: {" + source + "}}]") }
	volume := func(source string) string { return "additionalVolumes: [{name: v, " + source + "}]\n" }
	readsMine := variable("secretKeyRef: {name: mine, key: a}")
	mounts := sidecar("volumeMounts: [{name: v, mountPath: /v}]")
	readsLogs := sidecar("logsMountPath: /logs")
	sharedWithServer := volume("emptyDir: {}") + "additionalVolumeMounts: [{name: v, mountPath: /x}]\n"
	token := volume("projected: {sources: [{serviceAccountToken: {path: t, audience: a}}]}")

	const (
		saIsMine = "saPasswordSecretRef: {name: mine, key: a}"
		store    = "{s3: {bucket: b, credentialsSecretRef: {name: mine}}}"
		notFor   = "not for a sidecar"
	)

	for spec, says := range map[string]string{
		readsMine: "",
		readsMine + "monitoringLogin: {passwordSecretRef: {name: mine, key: a}}": "",
		readsMine + saIsMine: notFor,
		readsMine + "productKeySecretRef: {name: mine, key: a}":                notFor,
		readsMine + "tls: {secretName: mine}":                                  notFor,
		readsMine + "backup: {store: " + store + "}":                           notFor,
		readsMine + "restoreFrom: {store: " + store + "}":                      notFor,
		readsMine + "activeDirectory: {keytabSecretRef: {name: mine, key: a}}": notFor,
		mounts + volume("secret: {secretName: mine}") + saIsMine:               notFor,
		readsLogs + volume("secret: {secretName: mine}") + saIsMine:            "",
		variable("secretKeyRef: {name: shop-operator, key: a}"):                "reserved",
		variable("secretKeyRef: {name: mine, key: b}"):                         "does not have the key b",
		variable("configMapKeyRef: {name: gone, key: a}"):                      "does not exist",
		variable("fileKeyRef: {volumeName: tmp, path: a, key: a}"):             "fileKeyRef",
		mounts + volume("persistentVolumeClaim: {claimName: data-shop-0}"):     "reserved",
		mounts + token:            "token",
		readsLogs + token:         "",
		mounts + sharedWithServer: "",
		mounts + sharedWithServer + "mssqlConf: {filelocation.defaultdatadir: /x/data}":        "must not read",
		readsLogs + "additionalEnvVars: [{name: MSSQL_DUMP_DIR}]":                              "no value of its own",
		readsLogs + "mssqlConf: {filelocation.errorlogfile: /tmp/errorlog}":                    "moves the error log",
		readsLogs + "mssqlConf: {filelocation.errorlogfile: /var/opt/mssql/log/e}":             "",
		readsLogs + "mssqlConf: {filelocation.defaultlogdir: /var/opt/mssql/log/}":             "must not read",
		readsLogs + "mssqlConf: {filelocation.defaultlogdir: /var/opt/mssql/logs}":             "",
		readsMine + "mssqlConf: {filelocation.defaultlogdir: /var/opt/mssql/log}":              "",
		readsLogs + "additionalEnvVars: [{name: MSSQL_DUMP_DIR, value: /var/opt/mssql/LOG/d}]": "must not read",
	} {
		group := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "shop"}}
		if err := yaml.UnmarshalStrict([]byte("replicas: [{}]\n"+spec), &group.Spec); err != nil {
			t.Fatal(err)
		}

		switch problem, err := CheckSpec(t.Context(), api, desired.For(group)); {
		case err != nil:
			t.Errorf("%s: the check fails: %v", spec, err)
		case (problem == nil) != (says == ""), problem != nil && !strings.Contains(problem.Sentence, says):
			t.Errorf("%s: the problem is %+v, want %q", spec, problem, says)
		}
	}
}
