package e2e

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/authorities"
)

var tuned = topology{group: "tuned", secondaries: 2}

const tunedSpec = `
acceptEula: "Y"
imagePullPolicy: IfNotPresent
replicas: [{readableSecondary: true}, {readableSecondary: true}, {readableSecondary: true}]
secondaryConnections: ReadOnlyIntent
databases: [{name: orders}]
storage: {dataVolumeSize: 1Gi}
tls: {authoritySecretName: tuned-company}
mssqlConf: {filelocation.defaultdatadir: /tmp}
serverSettings: {Max Degree of Parallelism: 4, clr enabled: 1, fill factor: 80, maxdop: 1, max server memory: 999}
`

// TestOptionsSettings runs a group with server settings, a company's CA and secondaries that demand a read-only intent.
func TestOptionsSettings(t *testing.T) {
	e := suite(t, "options")
	ca := authorities.New(t, "sql", authorities.New(t, "root", nil, nil, nil), nil, nil)
	e.createForTest(t, &corev1.Secret{
		Data: ca.Data(t),
		ObjectMeta: metav1.ObjectMeta{
			Namespace: namespace,
			Name:      "tuned-company",
			Labels:    map[string]string{v1alpha1.LabelUsable: v1alpha1.UsableAsAuthority},
		},
	})

	g := &unstructured.Unstructured{Object: map[string]any{}}
	if err := yaml.Unmarshal(
		[]byte("spec:"+strings.ReplaceAll(tunedSpec+"image: "+e.image, "\n", "\n  ")), &g.Object,
	); err != nil {
		t.Fatal(err)
	}

	g.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("SQLServerAvailabilityGroup"))
	g.SetNamespace(namespace)
	g.SetName(tuned.group)
	e.createForTest(t, g)
	e.waitGroup(t, tuned.group, "healthy", 4*time.Minute, healthy)
	s := e.scene(t, tuned, false, false)
	changed := s.secondaries[0]
	stray := s.secondaries[1]
	containers := func() []string {
		return []string{e.containerID(t, s.primary), e.containerID(t, changed), e.containerID(t, stray)}
	}
	before := containers()

	t.Run("each new replica has the settings", func(t *testing.T) {
		s.waitTold(t, v1alpha1.ConditionSettingsIgnored,
			`"maxdop" is no option of SQL Server on tuned-0, tuned-1, tuned-2`, `"max server memory" is left out`,
			"until SQL Server restarts: kubectl mssql restart tuned -n "+namespace)
		s.waitTold(t, v1alpha1.ConditionConfigured, "filelocation.defaultdatadir is ignored")

		for replica := range s.node {
			s.wantOptions(t, replica, "0,4,1")
		}

		if wide := strings.Fields(e.kubectl(
			t, "get", "sqlag", s.group, "-n", namespace, "-o", "wide",
		).stdout); !slices.Contains(wide, "INITIALIZED") || !slices.Contains(wide, "true") {
			t.Errorf("-o wide shows %q", wide)
		}
	})
	t.Run("readers need the intent, and the plugin sends it", func(t *testing.T) {
		s.wantReaders(t, "1")
		e.query(t, s.group, "orders", "SELECT DB_NAME() AS name", "--replica", changed)
		e.plugin(t, 2*time.Minute, "login", "add", s.group, "reports", "--yes", "--database", "orders", "--role",
			"db_datareader", "-n", namespace).must(t, 0)
		defer e.kubectl(t, "delete", "sqllogin", "reports", "-n", namespace, "--wait=false")
		e.plugin(t, time.Minute, "connection-string", s.group, "--read-only", "-n", namespace).must(t, 0)
	})
	t.Run("changes and a rotation restart nothing", func(t *testing.T) {
		e.query(t, s.group, "master", "CREATE DATABASE stray ON (NAME = stray, FILENAME = N'/tmp/stray.mdf')",
			"--replica", stray)
		e.query(t, s.group, "master", "EXEC sp_configure N'clr enabled', 0; RECONFIGURE", "--replica", changed)
		s.patchSpec(
			t,
			`{"secondaryConnections":"All","serverSettings":{"Max Degree of Parallelism":2,"maxdop":null,"max server memory":null}}`,
		)
		old := e.secretValue(t, "tuned-0-tls", "tls.crt")
		e.plugin(t, 4*time.Minute, "rotate", "certificates", s.group, "--yes", "-n", namespace).must(t, 0)

		now := e.secretValue(t, "tuned-0-tls", "tls.crt")
		if cert, err := certs.ParseCertificate(now); err != nil ||
			bytes.Equal(old, now) ||
			cert.CheckSignatureFrom(ca.Cert) != nil {
			t.Errorf("the company's CA has not signed a new certificate: %v", err)
		}

		s.waitTold(t, v1alpha1.ConditionSettingsIgnored, `"clr enabled" was changed to 0 on `+changed,
			"stays 0 on tuned-0, tuned-1, tuned-2 until")
		s.wantOptions(t, s.primary, "0,2,1")
		s.wantOptions(t, changed, "0,2,0")
		s.wantReaders(t, "2")
		s.waitTold(t, v1alpha1.ConditionConfigured, stray+": these files", "/tmp/stray.mdf")
		e.query(t, s.group, "master", "DROP DATABASE stray", "--replica", stray)

		// Until the next survey has seen that, a restart needs the confirmation for data loss.
		e.waitGroup(t, s.group, "no file is outside the volumes", 150*time.Second,
			func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
				configured := meta.FindStatusCondition(g.Status.Conditions, v1alpha1.ConditionConfigured)
				return configured != nil && configured.Reason != v1alpha1.ReasonFilesOutsideVolumes
			})

		if after := containers(); !slices.Equal(before, after) {
			t.Errorf("the containers were %v, and are %v", before, after)
		}
	})
	t.Run("a person's change outlives the pod", func(t *testing.T) {
		e.plugin(t, 3*time.Minute, "restart", s.group, changed, "--yes", "-n", namespace).must(t, 0)
		s.waitTold(t, v1alpha1.ConditionSettingsIgnored, `"clr enabled" was changed to 0 on `+changed)
		s.wantOptions(t, changed, "80,2,0")
	})
	t.Run("make run moves the primary", s.movesFromOutside)
	s.client.check(t)
}

// waitTold waits until the message of a condition has all texts.
func (s *scene) waitTold(t *testing.T, condition string, texts ...string) {
	t.Helper()
	g := s.e.waitGroup(t, s.group, condition+" says "+strings.Join(texts, " and "), 150*time.Second,
		func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			c := meta.FindStatusCondition(g.Status.Conditions, condition)

			return c != nil &&
				!slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(c.Message, text) })
		})
	t.Log(meta.FindStatusCondition(g.Status.Conditions, condition).Message)
}

// wantOptions compares the fill factor, the degree of parallelism and clr enabled that a replica uses.
func (s *scene) wantOptions(t *testing.T, replica, want string) {
	t.Helper()

	const read = "SELECT CONVERT(int, value_in_use) AS n FROM sys.configurations WHERE configuration_id IN (109, " +
		"1539, 1562) ORDER BY configuration_id"
	if got := strings.Join(s.e.query(t, s.group, "master", read, "--replica", replica), ","); got != want {
		t.Errorf("%s uses %s, want %s", replica, got, want)
	}
}

// wantReaders compares the secondary_role_allow_connections of all replicas.
func (s *scene) wantReaders(t *testing.T, want string) {
	t.Helper()

	if got := s.e.query(t, s.group, "master",
		"SELECT secondary_role_allow_connections FROM sys.availability_replicas"); !slices.Equal(got,
		[]string{want, want, want}) {
		t.Errorf("the replicas allow %v, want %s", got, want)
	}
}

// movesFromOutside stops the installed controllers, and lets that of make run carry out a switchover.
func (s *scene) movesFromOutside(t *testing.T) {
	e := s.e
	scale := func(n string) {
		e.kubectl(
			t, "scale", "deployment", "kubectl-mssql-controller", "-n", "mssql-system", "--replicas", n,
		).must(t, 0)
	}
	s.waitRule(t, 1, 2*time.Minute) // after the restarts of the cases before
	e.waitGroup(t, s.group, "ready for a switchover", time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return healthy(g) && g.Status.SafeTargets == "2"
	})
	scale("0")
	defer scale("2")
	eventually(t, "without controllers", time.Second, time.Minute, func() bool { return len(e.controllers(t)) == 0 })
	ctx, stop := context.WithCancel(t.Context())
	var log bytes.Buffer
	run := exec.CommandContext(ctx, "../../cmd/deploy/run.sh", filepath.Join(e.bin, "kubectl-mssql"))
	run.Env = append(e.environ(), "PATH="+os.Getenv("PATH")+":"+filepath.Dir(kubectlPath(t)))
	run.Stderr = &log

	run.WaitDelay = 30 * time.Second
	run.Cancel = func() error { return run.Process.Signal(os.Interrupt) }
	if err := run.Start(); err != nil {
		t.Fatal(err)
	}

	defer func() {
		stop()

		_ = run.Wait() // the error of the context
		if code := run.ProcessState.ExitCode(); code != 0 || t.Failed() {
			t.Errorf("make run: exit code %d\n%s", code, log.String())
		}
	}()
	old := e.group(t, s.group).Status.PrimaryReplica
	e.plugin(t, 2*time.Minute, "failover", s.group, "--yes", "-n", namespace).must(t, 0)
	e.waitGroup(t, s.group, "moved", 2*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return healthy(g) && g.Status.PrimaryReplica != old
	})
}
