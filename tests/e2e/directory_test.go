package e2e

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/url"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	driver "github.com/microsoft/go-mssqldb"
	_ "github.com/microsoft/go-mssqldb/integratedauth/krb5" // the authenticator that connection Secrets name
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
)

var needsDomain = need{
	reason: "its domain controller lacks the DNS that a real server needs: use CLUSTER=local without SQLSERVER_IMAGE",
	met:    func(e *env) bool { return e.local() && e.simulated() },
}

// member is a group in a domain.
type member struct {
	*scene
	domain *domain
	// names are the service principal names of the write Service.
	names []string
	// connection is the data of the connection Secret of CORP\ann.
	connection map[string][]byte
}

// TestDirectory follows a group into a domain of Samba, in which ann has a login, bob is in a group that
// has one, and eve has none.
func TestDirectory(t *testing.T) {
	e := suite(t, "directory", needsDomain)
	top := topology{group: "corp", flags: []string{"--replicas", "3"}, secondaries: 2}

	var machine discoveryv1.EndpointSlice // pods reach this machine at the address of the API server
	if err := e.client.Get(t.Context(), client.ObjectKey{
		Namespace: metav1.NamespaceDefault,
		Name:      "kubernetes",
	}, &machine); err != nil {
		t.Fatal(err)
	}

	m := &member{domain: startDomain(t, machine.Endpoints[0].Addresses[0])}
	for _, user := range []string{"ann", "bob", "eve"} {
		m.domain.tool(t, "user", "create", user, domainPassword)
	}

	m.domain.tool(t, "group", "add", "readers")
	m.domain.tool(t, "group", "addmembers", "readers", "bob")
	e.ensureGroup(t, top)
	defer e.dropGroup(t, top)
	m.scene = e.scene(t, top, false, false)
	m.useClusterDNS(t)
	e.createForTest(t, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "corp-keytab"}})

	var usual float64
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{name: "a bad keytab restarts nothing", run: m.badKeytab},
		{name: "tickets log in", run: m.joins},
		{name: "after a failover", run: func(t *testing.T) { usual = m.losePrimary(t); m.admits(t, "ann", "bob") }},
		{name: "the keytab before the password", run: m.rotates},
		{name: "the password before the keytab", run: m.rotatesLate},
		{name: "a reused name gains nothing", run: m.reusesName},
		{name: "the directory is down", run: func(t *testing.T) { m.withoutDirectory(t, usual) }},
	} {
		if !t.Run(step.name, step.run) && m.connection == nil {
			return
		}
	}
}

// useClusterDNS lets the clients on this machine resolve the names of Services, and ask no other name server.
func (m *member) useClusterDNS(t *testing.T) {
	var dns corev1.Service
	if err := m.e.client.Get(t.Context(), client.ObjectKey{
		Namespace: metav1.NamespaceSystem,
		Name:      "kube-dns",
	}, &dns); err != nil {
		t.Fatal(err)
	}

	m.domain.write(t, "resolv.conf", "nameserver "+dns.Spec.ClusterIP+"\nsearch cluster.local\noptions ndots:5\n")
	m.domain.write(t, "freetds.conf", "[global]\ntds version = 7.4\nconnect timeout = 10\nencryption = require\n")
	before := net.DefaultResolver
	t.Cleanup(func() { net.DefaultResolver = before })
	net.DefaultResolver = &net.Resolver{
		PreferGo: true,
		Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, network, dns.Spec.ClusterIP+":53")
		},
	}
}

// logIn gets a new ticket of a user, and returns for each client the name under which it is in the
// database, or its error.
func (m *member) logIn(t *testing.T, user string) map[string]string {
	t.Helper()
	const query = "SELECT SUSER_SNAME() + N' in ' + DB_NAME()"
	d := m.domain
	d.run(t, domainPassword+"\n", "kinit", user)
	freeTDS, _ := d.try(t.Context(), query+"\ngo\n", "unshare", "--mount", "sh", "-c",
		`mount --bind "$0" /etc/resolv.conf && exec tsql -o qh -D orders -H "$1" -p "$2"`,
		d.path("resolv.conf"), string(m.connection["host"]), string(m.connection["port"]))

	// the driver does that in a pod
	uri, err := url.Parse(strings.Replace(string(m.connection["uri"]), ".svc:", ".svc.cluster.local:", 1))
	if err != nil {
		t.Fatal(err)
	}

	q := uri.Query()
	q.Set("certificate", d.write(t, "ca.pem", string(m.connection["ca.pem"])))
	q.Set("krb5-configfile", d.path("krb5.conf"))
	q.Set("krb5-credcachefile", d.path("tickets"))
	uri.RawQuery = q.Encode()

	connector, err := driver.NewConnector(uri.String())
	if err != nil {
		t.Fatal(err)
	}

	db := sql.OpenDB(connector)
	defer db.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	var driver string
	if err := db.QueryRowContext(ctx, query).Scan(&driver); err != nil {
		driver = err.Error()
	}

	return map[string]string{"FreeTDS": freeTDS, "go-mssqldb": driver}
}

func (m *member) tells(t *testing.T, user, want string) {
	t.Helper()

	for program, got := range m.logIn(t, user) {
		if !strings.Contains(got, want) {
			t.Errorf("%s as %s: got %q, want %q", program, user, got, want)
		}
	}
}

func (m *member) admits(t *testing.T, users ...string) {
	t.Helper()

	for _, user := range users {
		m.tells(t, user, `CORP\`+user+" in orders")
	}
}

func (m *member) refuses(t *testing.T, user string) {
	t.Helper()
	m.tells(t, user, `Login failed for user 'CORP\`+user+"'")
}

func (m *member) setKeytab(t *testing.T, file string) {
	t.Helper()

	keytab, err := os.ReadFile(file)
	if err == nil {
		err = m.e.client.Update(t.Context(), &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "corp-keytab"},
			Data:       map[string][]byte{"keytab": keytab},
		})
	}

	if err != nil {
		t.Fatal(err)
	}
}

// awaitVersion waits until status shows a key version for every pod.
func (m *member) awaitVersion(t *testing.T, version int64) {
	t.Helper()
	began := time.Now()
	eventually(t, fmt.Sprint("every pod has key version ", version), 3*time.Second, 5*time.Minute, func() bool {
		var d status.Document
		out := m.e.plugin(t, time.Minute, "status", m.group, "-n", namespace, "-o", "json").stdout

		return json.Unmarshal([]byte(out), &d) == nil &&
			slices.Equal(slices.Collect(maps.Values(d.KeyVersions)), []int64{version, version, version})
	})
	t.Logf("every pod has key version %d after %s", version, time.Since(began).Round(time.Second))
}

// awaitCheck waits until check prints a text so many times.
func (m *member) awaitCheck(t *testing.T, text string, times int) {
	t.Helper()
	eventually(t, "check says: "+text, 5*time.Second, time.Minute, func() bool {
		return strings.Count(
			m.e.plugin(t, time.Minute, "check", m.group, "-n", namespace, "-o", "json").stdout, text,
		) == times
	})
}

// keepsContainers returns a function that fails the test if a server has restarted since.
func (m *member) keepsContainers(t *testing.T) func() {
	containers := func() (ids []string) {
		for _, replica := range m.e.group(t, m.group).ReplicaNames() {
			ids = append(ids, m.e.containerID(t, replica))
		}

		return ids
	}
	before := containers()

	return func() {
		if g := m.e.group(t, m.group); !slices.Equal(before, containers()) ||
			shownCondition(g.Status.Conditions, v1alpha1.ConditionRollingChange).Status == metav1.ConditionTrue {
			t.Error("a server has restarted, or is about to")
		}
	}
}

func (m *member) spoilKeytab(t *testing.T) *v1alpha1.SQLServerAvailabilityGroup {
	m.setKeytab(t, m.domain.path("krb5.conf"))

	return m.e.waitGroup(t, m.group, "refusing the keytab", 2*time.Minute,
		func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return strings.Contains(
				shownCondition(g.Status.Conditions, v1alpha1.ConditionDirectoryConfigured).Message,
				"not a whole keytab",
			)
		})
}

func (m *member) badKeytab(t *testing.T) {
	defer m.keepsContainers(t)()
	m.patchSpec(
		t,
		fmt.Sprintf(
			`{"activeDirectory":{"realm":%q,"account":%q,"keytabSecretRef":{"name":"corp-keytab","key":"keytab"},"domainControllers":[%q]}}`,
			realm,
			serviceAccount,
			domainController,
		),
	)
	m.names = m.spoilKeytab(t).Status.ActiveDirectory.MissingServicePrincipals[:2]
	m.awaitCheck(t, "not in the keytab: "+strings.Join(m.names, ", "), 1)
}

func (m *member) joins(t *testing.T) {
	m.setKeytab(t, m.domain.export(t, m.names))
	m.patchSpec(t, fmt.Sprintf(`{"hostAliases":[{"ip":%q,"hostnames":[%q]}]}`, m.domain.address, domainController))
	m.awaitVersion(t, 2)
	m.e.waitGroup(t, m.group, "healthy after the rollout",
		5*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return healthy(g) &&
				g.Status.ObservedGeneration == g.Generation &&
				shownCondition(g.Status.Conditions, v1alpha1.ConditionRollingChange).Status == metav1.ConditionFalse
		})
	m.awaitCheck(t, "SQL Server finds its account", 3)
	add := func(name string) result {
		return m.e.plugin(t, 3*time.Minute, "login", "add", m.group, name, "-n", namespace, "--yes", "--database",
			"orders", "--role", "db_datareader")
	}
	add(`CORP\ann`).must(t, 0)
	add(`CORP\readers`).must(t, 0)

	for name, want := range map[string]string{
		`CORP\Administrators`: "built-in",
		`CORP.TEST\ann`:       "never takes over",
		`CORP\nobody`:         "does not find",
	} {
		if r := add(name); r.code == 0 || !strings.Contains(r.stderr, want) {
			t.Errorf("%s: %s", name, r.stderr)
		}
	}

	var logins v1alpha1.SQLServerLoginList
	if err := m.e.client.List(t.Context(), &logins, client.InNamespace(namespace)); err != nil {
		t.Fatal(err)
	}

	for _, l := range logins.Items {
		var secret corev1.Secret
		if l.Status.Binding == nil {
			m.e.kubectl(t, "delete", "sqllogin", l.Name, "-n", namespace).must(t, 0)
		} else if l.LoginName() == `CORP\ann` &&
			m.e.client.Get(t.Context(), client.ObjectKey{
				Namespace: namespace,
				Name:      l.ConnectionSecretName(),
			}, &secret) == nil {
			m.connection = secret.Data
		}
	}

	m.admits(t, "ann", "bob")
	m.refuses(t, "eve")
	m.e.plugin(t, time.Minute, "connection-string", m.group, "-n", namespace, "--login", `CORP\ann`).must(t, 0)

	if out := m.e.plugin(
		t, time.Minute, "status", m.group, "-n", namespace,
	).stdout; strings.Count(out, "key version 2") != 3 {
		t.Error("status does not show the key version of each pod")
	}
}

// losePrimary kills the primary's server and deletes its pod, and returns the writer's longest pause in seconds.
func (m *member) losePrimary(t *testing.T) float64 {
	m.client.reset(t)
	m.client.waitCount(t, 20, time.Minute)
	m.primary = m.e.group(t, m.group).Status.PrimaryReplica
	m.signal(t, m.primary, "KILL")
	m.e.deletePod(t, m.primary, new(int64))
	m.e.waitGroup(t, m.group, "healthy on another primary",
		4*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool { return m.moved(g) && healthy(g) })
	m.client.waitCount(t, 20, time.Minute)
	gap := m.client.check(t).LongestGap
	t.Logf("the failover has stopped writes for %.1f s", gap)

	return gap
}

func (m *member) setPassword(t *testing.T, password string) {
	m.domain.tool(t, "user", "setpassword", serviceAccount, "--newpassword="+password)
}

func (m *member) rotates(t *testing.T) {
	defer m.keepsContainers(t)()
	m.spoilKeytab(t)
	m.admits(t, "ann")
	m.domain.addKeys(t, m.names, 3, "Second-passw0rd")
	m.setKeytab(t, m.domain.path("mssql.keytab"))
	m.awaitVersion(t, 3)
	m.admits(t, "ann")
	m.setPassword(t, "Second-passw0rd")
	m.admits(t, "ann", "bob")
	m.awaitCheck(t, "SQL Server finds its account", 3)
}

func (m *member) rotatesLate(t *testing.T) {
	m.setPassword(t, "Third-passw0rd")
	m.tells(t, "ann", "untrusted domain")
	m.awaitCheck(t, "SQL Server does not find", 3)
	m.domain.addKeys(t, m.names, 4, "Third-passw0rd")
	m.setKeytab(t, m.domain.path("mssql.keytab"))
	m.e.waitGroup(t, m.group, "has the keytab", 2*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return g.Status.ActiveDirectory.KeyVersion == 4
	})
	m.e.plugin(t, 8*time.Minute, "restart", m.group, "-n", namespace, "--yes").must(t, 0)
	m.awaitVersion(t, 4)
	m.awaitCheck(t, "SQL Server finds its account", 3)
	m.admits(t, "ann", "bob")
}

func (m *member) reusesName(t *testing.T) {
	m.domain.tool(t, "user", "delete", "ann")
	m.domain.tool(t, "user", "create", "ann", domainPassword)
	m.refuses(t, "ann")
}

// withoutDirectory freezes the domain controller while the secondaries lack the Windows logins, and so keep asking it.
func (m *member) withoutDirectory(t *testing.T, usual float64) {
	signal := func(s syscall.Signal) {
		if err := m.domain.samba.Process.Signal(s); err != nil {
			t.Fatal(err)
		}
	}
	g := m.e.waitGroup(t, m.group, "healthy", 2*time.Minute, healthy)
	before := m.client.waitCount(t, 20, time.Minute) // it has the errors of earlier steps
	signal(syscall.SIGSTOP)

	for _, replica := range g.ReplicaNames() {
		if replica != g.Status.PrimaryReplica {
			m.e.query(t, m.group, "master", `DROP LOGIN [CORP\ann]; DROP LOGIN [CORP\readers]`, "--replica", replica)
		}
	}

	m.client.reset(t)
	m.e.plugin(
		t, 2*time.Minute, "login", "add", m.group, "web", "-n", namespace, "--yes", "--database", "orders",
	).must(t, 0)
	m.e.waitGroup(t, m.group, "naming the logins that are not copied",
		2*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return strings.Contains(shownCondition(g.Status.Conditions, v1alpha1.ConditionServerObjectsInSync).Message,
				"the directory does not respond")
		})
	m.awaitCheck(t, "SQL Server cannot look up", 3)

	if r := m.client.waitCount(t, 20, time.Minute); len(r.Unknown) != len(before.Unknown) ||
		r.LastError != before.LastError {
		t.Errorf("a write has failed: %s", r.LastError)
	}

	// A failover that waited for the directory would take the 5 s of a look-up more.
	if gap := m.losePrimary(t); gap > usual+4 {
		t.Errorf("the failover has taken %.1f s, and %.1f s with the directory", gap, usual)
	}

	signal(syscall.SIGCONT)
	eventually(t, "the new primary has the login of the group", 5*time.Second, 4*time.Minute, func() bool {
		return strings.Contains(m.logIn(t, "bob")["FreeTDS"], " in orders")
	})
	m.admits(t, "bob")
	m.refuses(t, "ann")
}
