package cli_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
	"github.com/kubectl-mssql/kubectl-mssql/tests/integration/applications"
)

var web = applications.Login{Name: "we]b;😀", Password: ` p"}';😀`, Database: "or]de'rs;"}

// group is demo in the namespace data: demo-0 is the primary, demo-1 a readable secondary, and web has its Secret.
func group(t *testing.T) (*clitest.API, []connstr.Target) {
	t.Helper()

	servers := applications.Start(t, 2, web)
	ca, err := os.ReadFile(filepath.Join(servers[0].Dir, connstr.FileCA))
	if err != nil {
		t.Fatal(err)
	}

	a := clitest.Start(t)
	g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "demo"}}
	g.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 2)
	g.Status.PrimaryReplica = "demo-0"
	l := &v1alpha1.SQLServerLogin{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "web"}}
	l.Spec = v1alpha1.SQLServerLoginSpec{ServerRef: v1alpha1.ServerReference{Name: "demo"}, Name: web.Name}
	a.Add(t, g, l, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "web-connection"},
		Data: map[string][]byte{
			"host":         []byte(applications.Host),
			"port":         []byte("1433"),
			"ro-host":      []byte(applications.ReadOnlyHost),
			"ro-port":      []byte("1433"),
			"username":     []byte(web.Name),
			"password":     []byte(web.Password),
			"database":     []byte(web.Database),
			connstr.FileCA: ca,
		},
	})

	for i, role := range []string{v1alpha1.RolePrimary, v1alpha1.RoleSecondary} {
		name := fmt.Sprintf("demo-%d", i)
		a.Add(t, &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: "data",
				Name:      name,
				Labels:    map[string]string{v1alpha1.LabelRole: role},
			},
			Status: corev1.PodStatus{
				Phase:      corev1.PodRunning,
				Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}},
			},
		})
		a.Forward(name, fmt.Sprintf("127.0.0.1:%d", servers[i].Port))
	}

	for name, role := range map[string]string{"demo-rw": v1alpha1.RolePrimary, "demo-ro": v1alpha1.RoleSecondary} {
		s := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: name}}
		s.Spec.Selector = map[string]string{v1alpha1.LabelRole: role}
		s.Spec.Ports = []corev1.ServicePort{{Port: 1433}}
		a.Add(t, s)
	}

	return a, servers
}

// An instance has one server, and its login the same keys without those for readers.
func TestConnectionString_OfAnInstance(t *testing.T) {
	t.Parallel()
	a, _ := group(t)
	l := &v1alpha1.SQLServerLogin{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "shop"}}
	l.Spec = v1alpha1.SQLServerLoginSpec{
		ServerRef:  v1alpha1.ServerReference{Name: "single"},
		Name:       web.Name,
		Connection: v1alpha1.LoginConnection{SecretName: "web-connection"},
	}
	s := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "single-client"}}
	s.Spec.Selector = map[string]string{v1alpha1.LabelRole: v1alpha1.RolePrimary}
	a.Add(t, l, s, &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "single"}})

	for _, d := range connstr.Drivers() {
		want, err := connstr.Target{
			Host:     applications.Host,
			Port:     1433,
			Database: web.Database,
			Login:    web.Name,
			Password: web.Password,
			Dir:      "/bindings/web-connection",
		}.For(d)
		if err != nil {
			t.Fatal(err)
		}

		if code, out, errOut := connect(t, a, "connection-string", "single", "--for", string(d)); code != 0 ||
			out != want+"\n" {
			t.Errorf("--for %s: exit %d\n%swant\n%s\n%s", d, code, out, want, errOut)
		}
	}

	if code, _, errOut := connect(t, a, "connection-string", "single", "--read-only"); code != 2 ||
		!strings.Contains(errOut, "no replicas to read from") {
		t.Errorf("exit %d\n%s", code, errOut)
	}
}

// connect runs a verb on the group until it ends, and checks its rights.
func connect(t *testing.T, a *clitest.API, args ...string) (code int, out, errOut string) {
	t.Helper()
	root, s, o, e := newRoot()
	args = append(args, "--kubeconfig", a.Kubeconfig(t, t.TempDir(), "data"))

	before := len(a.Requests())
	c := cli.Execute(t.Context(), root, s, args)
	if beyond := beyondRights(args, a.Requests()[before:]); beyond != "" {
		t.Error(beyond)
	}

	return int(c), o.String(), e.String()
}

func TestConnectionString_IsPrintedAfterALogin(t *testing.T) {
	t.Parallel()
	a, _ := group(t)
	inside := connstr.Target{
		Host:     applications.Host,
		Port:     1433,
		Database: web.Database,
		Login:    web.Name,
		Password: web.Password,
		Dir:      "/bindings/web-connection",
	}
	reading := inside
	reading.Host = applications.ReadOnlyHost
	reading.ReadOnly = true
	outside := inside
	outside.Host = "sql.example.com"
	outside.Port = 1433
	outside.CertificateName = applications.Host
	outside.Dir = "."
	a.Change("services", "data", "demo-rw", func(u *unstructured.Unstructured) {
		if err := unstructured.SetNestedSlice(
			u.Object, []any{map[string]any{"hostname": "sql.example.com"}}, "status", "loadBalancer", "ingress",
		); err != nil {
			t.Error(err)
		}
	})

	for _, d := range connstr.Drivers() {
		for flags, want := range map[string]struct {
			to  connstr.Target
			pod string
		}{
			"":             {to: inside, pod: "demo-0"},
			" --read-only": {to: reading, pod: "demo-1"},
			" --external":  {to: outside, pod: "demo-0"},
		} {
			code, out, errOut := connect(t, a, strings.Fields("connection-string demo --for "+string(d)+flags)...)
			text, err := want.to.For(d)
			if err != nil {
				t.Fatal(err)
			}

			switch {
			case code != 0:
				t.Errorf("--for %v%v: exit code %v\n%v%v", d, flags, code, out, errOut)
			case out != text+"\n":
				t.Errorf("--for %v%v: the output is not\n%v\n%v%v", d, flags, text, out, errOut)
			case !strings.Contains(errOut, "logged in to "+want.pod+" as "+web.Name):
				t.Errorf("--for %v%v: the login to %v as %v is not reported\n%v%v",
					d, flags, want.pod, web.Name, out, errOut)
			case strings.Contains(errOut, web.Password):
				t.Errorf("--for %v%v: the password is printed\n%v%v", d, flags, out, errOut)
			}
		}
	}
}

func TestConnectionString_SaysWhatIsWrong(t *testing.T) {
	t.Parallel()

	a, _ := group(t)
	secret := func(key, value string) func() {
		return func() {
			a.Change("secrets", "data", "web-connection", func(u *unstructured.Unstructured) {
				_ = unstructured.SetNestedField(u.Object, value, "data", key) // a map of texts can always be set
			})
		}
	}
	for _, c := range []struct {
		args, says string
		code       int
		before     func()
	}{
		{
			args: "connection-string demo --for perl",
			code: 2,
			says: `--for: expected one of dotnet, jdbc, odbc, go, python, sqlcmd, got "perl"`,
		},
		{args: "connection-string demo --login sa", code: 3, says: "demo has no declared login sa"},
		{
			args: "connection-string demo --external",
			code: 4,
			says: "its type is ClusterIP\nhint:  set its serviceType to LoadBalancer, or open a local port: " +
				"kubectl mssql port-forward demo",
		},
		{
			args:   "connection-string demo",
			code:   1,
			says:   "cannot log in to demo-0 with the connection Secret web-connection",
			before: secret("password", "d3Jvbmc="),
		},
		{
			args:   "connection-string demo",
			code:   4,
			says:   "the connection Secret web-connection has no certificate in ca.crt",
			before: secret("ca.crt", ""),
		},
		{
			args: "connection-string demo",
			code: 4,
			says: "login " + web.Name + " has no connection Secret other: the operator has not created it yet",
			before: func() {
				a.Change("sqlserverlogins", "data", "web", func(u *unstructured.Unstructured) {
					_ = unstructured.SetNestedField(u.Object, "other", "spec", "connection", "secretName")
				})
			},
		},
		{
			args: "connection-string demo",
			code: 2,
			says: "demo has 2 logins: choose one with --login",
			before: func() {
				l := &v1alpha1.SQLServerLogin{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "app"}}
				l.Spec.ServerRef.Name = "demo"
				a.Add(t, l)
			},
		},
	} {
		if c.before != nil {
			c.before()
		}

		code, out, errOut := connect(t, a, strings.Fields(c.args)...)
		if code != c.code || out != "" || !strings.Contains(errOut, c.says) {
			t.Errorf("%s: exit %d, want %d and %q\n%s%s", c.args, code, c.code, c.says, out, errOut)
		}
	}
}

// TestPortForward_FollowsThePrimary: a session ends when its server is no longer the primary, and the next one at the
// same port is on the new primary.
func TestPortForward_FollowsThePrimary(t *testing.T) {
	t.Parallel()
	a, servers := group(t)
	root, s, _, _ := newRoot()
	var out, errOut clitest.Buffer
	s.Out = &out
	s.ErrOut = &errOut
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan int, 1)
	go func() {
		ended <- int(cli.Execute(ctx, root, s, []string{
			"port-forward",
			"demo",
			"--for",
			"go",
			"--kubeconfig",
			a.Kubeconfig(t, t.TempDir(), "data"),
		}))
	}()
	await := func(what string, b *clitest.Buffer, pattern string) []string {
		t.Helper()

		for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
			if m := regexp.MustCompile(pattern).FindStringSubmatch(b.String()); m != nil {
				return m
			}
		}

		t.Fatalf("%s: no %s in\n%s%s", what, pattern, out.String(), errOut.String())

		return nil
	}
	address := await("the string", &out,
		`@(127\.0\.0\.1:\d+)\?database=.*&certificate=\.%2Fca\.pem&hostnameincertificate=demo-rw\.data\.svc\n$`)[1]
	login := func() mssql.Conn {
		t.Helper()

		ca, err := os.ReadFile(filepath.Join(servers[0].Dir, connstr.FileCA))
		if err != nil {
			t.Fatal(err)
		}

		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM(ca)

		c, err := (&mssql.Dialer{Net: &net.Dialer{}}).Dial(ctx, address, mssql.Login{
			User:     web.Name,
			Database: web.Database,
			Password: func(context.Context) (string, error) { return web.Password, nil },
			TLS:      &tls.Config{RootCAs: roots, ServerName: applications.Host, MinVersion: tls.VersionTLS12},
		})
		if err != nil {
			t.Fatalf("%v\n%s", err, errOut.String())
		}

		return c
	}

	on := func(c mssql.Conn) any {
		t.Helper()

		r, err := c.Query(ctx, "SELECT @@SERVERNAME AS server")
		if err != nil {
			t.Fatal(err)
		}

		return r[0].Rows[0][0]
	}
	first := login()
	if server := on(first); server != "demo-0" {
		t.Errorf("the first session is on %v", server)
	}

	// the old label goes before the new one comes
	for i, role := range []string{v1alpha1.RoleSecondary, v1alpha1.RolePrimary} {
		a.Change("pods", "data", fmt.Sprintf("demo-%d", i), func(u *unstructured.Unstructured) {
			u.SetLabels(map[string]string{v1alpha1.LabelRole: role})
		})
	}

	await("the end of the session", &errOut, "closed the connections to demo-0")

	if _, err := first.Query(ctx, "SELECT 1 AS one"); err == nil {
		t.Error("the session on the former primary goes on")
	}

	second := login()
	if server := on(second); server != "demo-1" {
		t.Errorf("the second session is on %v", server)
	}

	stop()

	if code := <-ended; code != 0 {
		t.Errorf("Ctrl-C ends it with %d", code)
	}

	_, _ = first.Close(), second.Close()
}
