package e2e

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/isolate"
)

const (
	realm            = "CORP.TEST"
	domainController = "dc.corp.test"
	serviceAccount   = "sqluser"
	domainPassword   = "First-passw0rd"
)

// domain is Samba as the only controller of a new domain. It has Kerberos and LDAP on one address, no
// DNS, and all files in dir.
type domain struct {
	dir, address string
	samba        *exec.Cmd
}

func (d *domain) path(name string) string { return filepath.Join(d.dir, name) }

func (d *domain) write(t *testing.T, name, text string) string {
	t.Helper()

	if err := os.WriteFile(d.path(name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	return d.path(name)
}

func (d *domain) command(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Env = append(
		isolate.Environ(),
		"KRB5_CONFIG="+d.path("krb5.conf"),
		"KRB5CCNAME="+d.path("tickets"),
		"FREETDSCONF="+d.path("freetds.conf"),
	)

	return cmd
}

// try runs a program with the domain's settings, and returns its output.
func (d *domain) try(ctx context.Context, input, name string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	cmd := d.command(ctx, name, args...)
	cmd.Stdin = strings.NewReader(input)
	out, err := cmd.CombinedOutput()

	return string(out), err
}

func (d *domain) run(t *testing.T, input, name string, args ...string) {
	t.Helper()

	if out, err := d.try(t.Context(), input, name, args...); err != nil {
		t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
}

func (d *domain) tool(t *testing.T, args ...string) {
	t.Helper()
	d.run(t, "", "samba-tool", append(args, "--configfile="+d.path("etc/smb.conf"))...)
}

func startDomain(t *testing.T, address string) *domain {
	t.Helper()
	d := &domain{dir: t.TempDir(), address: address}
	d.write(t, "krb5.conf", fmt.Sprintf("[libdefaults]\ndefault_realm = %[1]s\ndns_lookup_kdc = false\n"+
		"udp_preference_limit = 1\n[realms]\n%[1]s = {\nkdc = %s\n}\n", realm, address))

	args := []string{
		"domain",
		"provision",
		"--configfile=" + d.write(t, "empty.conf", ""),
		"--targetdir=" + d.dir,
		"--realm=" + realm,
		"--domain=CORP",
		"--server-role=dc",
		"--dns-backend=NONE",
		"--host-name=dc",
		"--host-ip=" + address,
		"--adminpass=" + domainPassword,
	}
	for _, option := range []string{
		"server services=kdc ldap",
		"interfaces=" + address,
		"bind interfaces only=yes",
		"tls enabled=no",
		"log file=" + d.path("log"),
		"pid directory=" + d.dir,
		"ncalrpc dir=" + d.path("rpc"),
		"winbindd socket directory=" + d.path("winbind"),
		"ntp signd socket directory=" + d.path("ntp"),
		"posix:eadb=" + d.path("eadb.tdb"), "vfs objects=dfs_samba4 acl_xattr xattr_tdb",
	} {
		args = append(args, "--option="+option)
	}

	d.run(t, "", "samba-tool", args...)
	d.tool(t, "user", "create", serviceAccount, domainPassword)
	d.tool(t, "spn", "add", "ldap/"+domainController, "DC$")
	// The simulator's LDAP client cannot sign its messages.
	d.samba = d.command(t.Context(), "/usr/sbin/samba", "--interactive", "--model=single",
		"--configfile="+d.path("etc/smb.conf"), "--option=ldap server require strong auth=no")
	if _, err := d.samba.StdinPipe(); err != nil { // Samba exits when this closes, also after a crash of the test
		t.Fatal(err)
	}

	if err := d.samba.Start(); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = d.samba.Wait() })
	var c *ldap.Conn
	eventually(t, "the domain controller responds", 200*time.Millisecond, time.Minute, func() bool {
		c, _ = ldap.DialURL("ldap://"+address, ldap.DialWithDialer(&net.Dialer{Timeout: time.Second}))
		return c != nil
	})
	defer c.Close()
	c.SetTimeout(time.Minute)

	if err := c.Bind("Administrator@"+realm, domainPassword); err != nil {
		t.Fatal(err)
	}

	aes := ldap.NewModifyRequest("CN="+serviceAccount+",CN=Users,DC=corp,DC=test", nil)
	aes.Replace("msDS-SupportedEncryptionTypes", []string{"24"}) // as in Active Directory, tickets use RC4 otherwise

	if err := c.Modify(aes); err != nil {
		t.Fatal(err)
	}

	return d
}

// export registers service principal names, and returns the keytab of the account with them.
func (d *domain) export(t *testing.T, names []string) string {
	t.Helper()

	for _, name := range names {
		d.tool(t, "spn", "add", name, serviceAccount)
	}

	for _, name := range append([]string{serviceAccount}, names...) {
		d.tool(t, "domain", "exportkeytab", d.path("mssql.keytab"), "--principal="+name)
	}

	return d.path("mssql.keytab")
}

// addKeys adds a key version to that keytab, which the directory need not have yet.
func (d *domain) addKeys(t *testing.T, names []string, version int, password string) {
	t.Helper()

	var script string
	for _, name := range append([]string{serviceAccount}, names...) {
		script += fmt.Sprintf("addent -password -p %s@%s -k %d -e aes256-cts-hmac-sha1-96 -s %[2]s%[4]s\n%s\n",
			name, realm, version, serviceAccount, password)
	}

	d.run(t, script+"wkt "+d.path("mssql.keytab")+"\nquit\n", "ktutil")
}
