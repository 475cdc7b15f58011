package e2e

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	driver "github.com/microsoft/go-mssqldb"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// smallestManifests sets only the image, and a size that the test's disk can hold.
const smallestManifests = `
apiVersion: kubectl-mssql.io/v1alpha1
kind: $KIND
metadata: {name: shop}
spec:
  acceptEula: "Y"
  image: $IMAGE
  storage: {dataVolumeSize: 1Gi}
  $REPLICAS
  $DATABASES
  $BACKUP
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata: {name: web}
spec:
  serverRef: {name: shop}
  databases: [{name: orders, roles: [$ROLES]}]
$MORE
`

// ordersOfInstance stands in for spec.databases, which only groups have.
const ordersOfInstance = `---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata: {name: orders}
spec:
  serverRef: {name: shop}`

// smallest is the server shop from the smallest manifest, alone in its namespace.
type smallest struct {
	e       *env
	isGroup bool
	// values replace the variables of smallestManifests.
	values map[string]string
	// web is the declared login, as its application has copied it. clerk was created with T-SQL.
	web, clerk account
	// authority is the clients' copy of ca.crt.
	authority string
	// rows is how many rows each database has acknowledged.
	rows int
}

// account is a login and the database that it works in.
type account struct{ user, password, database string }

func (e *env) newSmallest(t *testing.T, namespace string, isGroup bool) *smallest {
	t.Helper()

	own := *e
	own.namespace = namespace

	s := &smallest{
		e:         &own,
		isGroup:   isGroup,
		clerk:     account{user: "clerk", password: "Made-by-hand-Passw0rd", database: "crm"},
		authority: filepath.Join(t.TempDir(), "ca.pem"),
		values: map[string]string{
			"KIND":  "SQLServerInstance",
			"IMAGE": sql2022.image,
			"ROLES": "db_datareader, db_datawriter",
			"MORE":  ordersOfInstance,
		},
	}
	if isGroup {
		s.values["KIND"], s.values["MORE"] = "SQLServerAvailabilityGroup", ""
		s.values["REPLICAS"], s.values["DATABASES"] = "replicas: [{}, {}, {}]", "databases: [{name: orders}]"
	}

	t.Cleanup(func() { _ = e.client.Delete(context.WithoutCancel(t.Context()), s.namespaceObject()) })
	s.e.createNamespace(t)

	return s
}

func (s *smallest) namespaceObject() *corev1.Namespace {
	namespace := &corev1.Namespace{}
	namespace.Name = s.e.namespace

	return namespace
}

func (s *smallest) resource() string { return s.values["KIND"] + "/shop" }

func (s *smallest) kubectl(t *testing.T, args ...string) string {
	t.Helper()

	return s.e.run(t, 6*time.Minute, kubectlPath(t), append(args, "-n", s.e.namespace)...).must(t, 0).stdout
}

func (s *smallest) plugin(t *testing.T, args ...string) result {
	t.Helper()
	return s.e.plugin(t, 6*time.Minute, append(args, "-n", s.e.namespace)...)
}

// withManifests runs kubectl apply or kubectl delete on the manifests.
func (s *smallest) withManifests(t *testing.T, verb string) {
	t.Helper()

	file := filepath.Join(t.TempDir(), "shop.yaml")

	text := os.Expand(smallestManifests, func(variable string) string { return s.values[variable] })
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	s.kubectl(t, verb, "-f", file)
}

func (s *smallest) waitReady(t *testing.T, objects ...string) {
	t.Helper()
	s.kubectl(t, slices.Concat([]string{"wait", "--for=condition=Ready", "--timeout=5m"}, objects)...)
}

func (s *smallest) waitHealthy(t *testing.T) {
	t.Helper()
	s.plugin(t, "status", "shop", "-w", "--until=healthy", "--timeout=5m", "--exit-code").must(t, 0)
}

func (s *smallest) secret(t *testing.T, name string) map[string][]byte {
	t.Helper()

	var secret corev1.Secret
	if err := s.e.client.Get(t.Context(), client.ObjectKey{Namespace: s.e.namespace, Name: name}, &secret); err != nil {
		t.Fatal(err)
	}

	return secret.Data
}

func (s *smallest) sa(t *testing.T, database string) account {
	t.Helper()

	return account{user: "sa", password: string(s.secret(t, "shop-sa")[v1alpha1.SAPasswordKey]), database: database}
}

func (s *smallest) copyAuthority(t *testing.T) {
	t.Helper()

	certificate := s.kubectl(t, "get", "configmap", "shop-ca", "-o", `jsonpath={.data.ca\.crt}`)
	if err := os.WriteFile(s.authority, []byte(certificate), 0o600); err != nil {
		t.Fatal(err)
	}
}

func (s *smallest) copyPassword(t *testing.T) {
	t.Helper()

	s.waitReady(t, "sqllogin/web")
	s.web = account{user: "web", password: string(s.secret(t, "web-connection")["password"]), database: "orders"}
}

func (s *smallest) writeService() string {
	if s.isGroup {
		return "shop-rw"
	}

	return "shop-client"
}

func (s *smallest) primary(t *testing.T) string {
	t.Helper()

	if s.isGroup {
		return s.e.group(t, "shop").Status.PrimaryReplica
	}

	return "shop-0"
}

// ask logs in through the write Service, verifies the certificate, and returns the one value of a batch.
func (s *smallest) ask(ctx context.Context, who account, batch string) (string, error) {
	return s.askThrough(ctx, s.writeService(), "true", who, batch)
}

// askThrough is ask with another Service, or another value of the driver's setting encrypt.
func (s *smallest) askThrough(ctx context.Context, name, encrypt string, who account, batch string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()

	var service corev1.Service
	if err := s.e.quick.Get(ctx, client.ObjectKey{Namespace: s.e.namespace, Name: name}, &service); err != nil {
		return "", err
	}

	ip, err := netip.ParseAddr(service.Spec.ClusterIP)
	if err != nil {
		return "", err
	}

	address := url.URL{
		Scheme: "sqlserver",
		User:   url.UserPassword(who.user, who.password),
		Host:   netip.AddrPortFrom(ip, v1alpha1.PortTDS).String(),
		RawQuery: url.Values{
			"database":              {who.database},
			"encrypt":               {encrypt},
			"certificate":           {s.authority},
			"hostNameInCertificate": {name + "." + s.e.namespace + ".svc"},
			"connection timeout":    {"10"},
		}.Encode(),
	}

	connector, err := driver.NewConnector(address.String())
	if err != nil {
		return "", err
	}

	db := sql.OpenDB(connector)
	defer db.Close()

	var value string
	err = db.QueryRowContext(ctx, batch).Scan(&value)

	return value, err
}

// firstAnswer repeats a batch until the server answers it, so a server that answers wrongly gets no second chance.
func (s *smallest) firstAnswer(t *testing.T, who account, batch string) (value string) {
	t.Helper()

	var last string
	eventually(t, "answering "+who.user, time.Second, 6*time.Minute, func() bool {
		var err error
		if value, err = s.ask(t.Context(), who, batch); err != nil && err.Error() != last {
			last = err.Error()
			t.Logf("%s: %s", who.user, last)
		}

		return err == nil
	})

	return value
}

// furnish does with T-SQL what a DBA does on the first day: a table, another database with its login, and a job.
func (s *smallest) furnish(t *testing.T) {
	t.Helper()

	const table = "CREATE TABLE dbo.kept (n int PRIMARY KEY)"

	for _, step := range [][2]string{
		{"orders", table},
		{"master", "CREATE DATABASE crm"},
		{"master", "CREATE LOGIN clerk WITH PASSWORD = N'" + s.clerk.password + "'"},
		{"crm", table + "; CREATE USER clerk FOR LOGIN clerk; ALTER ROLE db_owner ADD MEMBER clerk"},
		{"msdb", "EXEC dbo.sp_add_job @job_name = N'nightly'"},
	} {
		if _, err := s.ask(t.Context(), s.sa(t, step[0]), step[1]+"; SELECT 1"); err != nil {
			t.Fatalf("%s in %s: %v", step[1], step[0], err)
		}
	}

	s.copyPassword(t)
}

// verify has each login add a row and count all rows, and looks for the job.
func (s *smallest) verify(t *testing.T) {
	t.Helper()

	s.rows++
	batch := fmt.Sprintf("IF NOT EXISTS (SELECT 1 FROM dbo.kept WHERE n = %[1]d) INSERT dbo.kept VALUES (%[1]d); "+
		"SELECT COUNT(*) FROM dbo.kept", s.rows)

	for _, who := range []account{s.web, s.clerk} {
		if got := s.firstAnswer(t, who, batch); got != strconv.Itoa(s.rows) {
			t.Fatalf("%s has %s of its %d rows", who.database, got, s.rows)
		}
	}

	s.waitHealthy(t)
	eventually(t, "running the job", time.Second, time.Minute, func() bool {
		const enabled = "SELECT COUNT(*) FROM dbo.sysjobs WHERE name = N'nightly' AND enabled = 1"
		return s.firstAnswer(t, s.sa(t, "msdb"), enabled) == "1"
	})
}

// waitClosedFor waits until status gives a reason for which the server stays closed, and returns the reason's commands.
func (s *smallest) waitClosedFor(t *testing.T, reasons ...string) (commands []string) {
	t.Helper()

	eventually(t, "closed for "+strings.Join(reasons, " or "), 5*time.Second, 5*time.Minute, func() bool {
		var shown shownStatus
		if err := json.Unmarshal([]byte(s.plugin(t, "status", "shop", "-o", "json").stdout), &shown); err != nil {
			t.Fatalf("status prints no JSON: %v", err)
		}

		for _, problem := range shown.Problems {
			if shown.Writable || !slices.Contains(reasons, problem.Reason) {
				continue
			}

			for _, step := range problem.Steps {
				commands = append(commands, step.Command)
			}

			return true
		}

		return false
	})
	s.plugin(t, "status", "shop") // for the log

	// A login would prove nothing, because it also fails for the new certificate authority.
	var endpoints discoveryv1.EndpointSliceList
	if err := s.e.client.List(t.Context(), &endpoints, client.InNamespace(s.e.namespace),
		client.MatchingLabels{discoveryv1.LabelServiceName: s.writeService()}); err != nil {
		t.Fatal(err)
	}

	if pods := readyEndpoints(endpoints.Items); len(pods) > 0 {
		t.Fatalf("clients are routed to %v, without the data", pods)
	}

	return commands
}
