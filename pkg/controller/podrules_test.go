package controller

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/apiserver"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

func TestPodOptions_AdmissionRefusesPrivilegesAndOverlaps(t *testing.T) {
	t.Parallel()
	podRulesHold(t, needAPIServer(t))
}

// The oldest supported API server has fewer CEL functions, and estimates the cost of rules differently.
func TestCRDs_AreAcceptedByKubernetes130(t *testing.T) {
	t.Parallel()
	long.Only(t, "it installs a second kube-apiserver")
	apiserver.Require(t) // for its etcd
	clients.Program(t, "micromamba", "micromamba")

	root := filepath.Join(t.TempDir(), "conda-forge")
	install := exec.CommandContext(t.Context(), "micromamba", "create", "--yes", "--quiet", "--prefix", root,
		"--override-channels", "--channel", "conda-forge", "kubernetes-server=1.30.3")
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	scheme, err := NewScheme()
	if err != nil {
		t.Fatal(err)
	}

	env := apiserver.New()
	env.Scheme = scheme
	env.CRDDirectoryPaths = []string{"../manifests/crd"}
	env.ControlPlane.GetAPIServer().Path = filepath.Join(root, "bin", "kube-apiserver")
	apiserver.Run(t, env)

	cli, err := client.NewWithWatch(env.Config, client.Options{Scheme: scheme})
	if err != nil {
		t.Fatal(err)
	}

	a := apiServer{cfg: env.Config, cli: cli}
	podRulesHold(t, a)

	samples, _ := filepath.Glob("../../deploy/samples/*.yaml")
	ns := a.namespace(t)
	for _, file := range samples {
		text, err := os.ReadFile(file)
		if err == nil {
			err = cli.Create(t.Context(), object(t, string(text), ns), client.DryRunAll)
		}

		if err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
}

func podRulesHold(t *testing.T, a apiServer) {
	t.Helper()
	const privileges, overlap, unclean = "must not ask for privileges", "must not overlap", "must be an absolute path"
	refusals := map[string]string{
		`securityContext: {privileged: true}`:                                     privileges,
		`securityContext: {allowPrivilegeEscalation: true}`:                       privileges,
		`securityContext: {procMount: Unmasked}`:                                  privileges,
		`securityContext: {capabilities: {add: [NET_BIND_SERVICE, SYS_ADMIN]}}`:   privileges,
		`securityContext: {capabilities: {add: [NET_BIND_SERVICE], drop: [ALL]}}`: "",
		`envFrom: [{prefix: A}]`:                                                  "either configMapRef or secretRef",
		`additionalVolumes: [{name: tls, emptyDir: {}}]`:                          "has a volume of this name",
		`additionalVolumes: [{name: a}]`:                                          "exactly one of",
		`additionalVolumes: [{name: a, emptyDir: {}, secret: {secretName: a}}]`:   "exactly one of",
		`additionalVolumeMounts: [{name: tls, mountPath: /a}]`:                    "only name volumes of additionalVolumes",
		`dnsPolicy: Default`:                                                      "cannot use dnsPolicy Default",
		`dnsPolicy: None`:                                                         "needs dnsConfig",
		`encryption: {databases: [a]}, edition: Standard`:                         "",
		`encryption: {databases: [a]}, edition: Express`:                          "cannot encrypt",
		`backup: {store: {s3: {bucket: sql}}, encryption: true}, edition: Web`:    "cannot encrypt",
		`backup: {store: {s3: {bucket: sql}}, encryption: false}, edition: Web`:   "",
		`backup: {mode: External, encryption: true}`:                              "needs backup.store",
		`encryption: {certificateSecretRef: {name: a}}`:                           "has no effect",
		`productKeySecretRef: {name: a, key: b}`:                                  "the edition of the key",
		`productKeySecretRef: {name: a, key: b}, edition: Enterprise`:             "",
	}
	refusals[inDomain+`, mssqlConf: {network.forcesecureldap: "true"}`] = ""
	refusals[inDomain+`, mssqlConf: {network.PrivilegedADAccount: a}`] = "the operator sets them"
	refusals[`mssqlConf: {network.privilegedadaccount: a}`] = ""
	refusals[inDomain+
		`, additionalVolumes: [{name: a, emptyDir: {}}], additionalVolumeMounts: [{name: a, mountPath: /etc/krb5.conf}]`] = "the operator writes it"

	refusals[strings.Replace(inDomain, "CORP.TEST", "corp.test", 1)] = "activeDirectory.realm"
	refusals[strings.Replace(inDomain, "sqluser", `"a\nb"`, 1)] = "activeDirectory.account"
	for _, field := range []string{"podSecurityContext", "securityContext"} {
		for _, value := range []string{
			"runAsUser: 0", "runAsNonRoot: false", "seccompProfile: {type: Unconfined}",
			"appArmorProfile: {type: Unconfined}",
			"seLinuxOptions: {type: spc_t}", "seLinuxOptions: {user: system_u}", "windowsOptions: {hostProcess: true}",
		} {
			refusals[field+": {"+value+"}"] = privileges
		}

		refusals[field+`: {runAsUser: 1000680000, runAsGroup: 0, seLinuxOptions: {level: "s0:c1"}}`] = ""
	}

	for path, refusal := range map[string]string{
		"/var/opt/mssql":             overlap,
		"/var/opt/mssql/data":        overlap,
		"/var/opt/mssql-volumes/log": overlap,
		"/var/opt":                   overlap,
		"/etc":                       overlap,
		"/tmp/a":                     overlap,
		"/controller":                overlap,
		"/etc/kubectl-mssql/tls":     overlap,
		"/run":                       overlap,
		"/var/run/secrets/kubernetes.io/serviceaccount": overlap,
		"/": unclean, "a": unclean, "/tmp/": unclean, "//tmp": unclean, "/a/../tmp": unclean, "/./tmp": unclean,
		"/var/opt/mssql-keytab": "", "/etc/krb5.conf": "", "/var/run/secrets/tokens": "", "/tmpfiles/..a": "",
	} {
		refusals[`additionalVolumes: [{name: a, emptyDir: {}}], additionalVolumeMounts: [{name: a, mountPath: "`+path+
			`"}]`] = refusal
	}

	ns := a.namespace(t)
	for spec, refusal := range refusals {
		g := object(t,
			"kind: SQLServerAvailabilityGroup\nmetadata: {name: shop}\nspec: {acceptEula: \"Y\", replicas: "+
				"[{}, {}, {}], "+spec+"}", ns)
		switch err := a.cli.Create(t.Context(), g, client.DryRunAll); {
		case refusal == "" && err != nil:
			t.Errorf("refused: %s: got %v, want %q", spec, err, refusal)
		case refusal != "" && !contains(err, refusal):
			t.Errorf("not refused as expected: %s: got %v, want %q", spec, err, refusal)
		}
	}
}
