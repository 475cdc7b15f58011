package e2e

import (
	"encoding/base64"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/isolate"
)

// A user who is not root, and has only a kubeconfig and a login for a registry, runs the demo and the whole smoke test.
// The simulated server is an image in that registry, as Microsoft's would be.
func TestDemo(t *testing.T) {
	e := shared

	local, ok := e.cluster.(*cluster.Local)
	if !inSuite("demo") || !ok {
		t.Skip("needs a fresh local cluster of its own: make e2e-demo")
	}

	u := newGuest(t, e, local)
	sh := func(line string) result { return e.run(t, time.Hour, "bash", filepath.Join(u.home, "shell"), line) }
	objects := func() string {
		return e.kubectl(
			t, "get", "ns,crd,clusterrole,clusterrolebinding,priorityclass,secret,pvc,"+
				"validatingadmissionpolicy,validatingadmissionpolicybinding", "-A", "-o", "name",
		).must(t, 0).stdout
	}
	before := objects()
	confirm := " CONFIRM=" + strings.TrimSpace(e.kubectl(t, "config", "current-context").must(t, 0).stdout)
	variables := fmt.Sprintf(" CLUSTER=current REGISTRY=%s/team SQLSERVER_IMAGE=%s ACCEPT_EULA=Y",
		u.registry, u.pushServer(t))

	sh("make demo").says(t, "needs root", "make demo CLUSTER=kind")
	sh("make demo"+variables).says(t, "not confirmed", confirm)
	sh("make demo"+variables+confirm).says(t, "cannot pull the image", "PULL_SECRET=registry")
	variables += confirm + " PULL_SECRET=registry"
	sh("make demo"+variables).must(t, 0)

	if total := sh(
		`bin/kubectl-mssql sql demo -n mssql-demo -d orders -Q "SELECT SUM(total) AS total FROM invoices"`,
	).must(t, 0).stdout; !strings.Contains(total, "195") {
		t.Error("the dropped table has not come back")
	}

	smoke := sh("make smoke" + variables)
	e.run(t, time.Minute, "cp", "-r", filepath.Join(u.home, "checkout/bin/smoke"), e.bin).must(t, 0)
	smoke.tells(t, 0, "0 failed, 0 not run, 0 skipped")
	sh(
		`mkdir unpacked && cd unpacked && tar -xzf ../bin/smoke/smoke-report.tar.gz && for f in smoke-report/*/*.tar.gz; do tar -xzf "$f"; done`,
	).
		must(t, 0)
	sh("grep -rl -e AGE-SECRET-KEY-1 -e 'PRIVATE KEY-' -e "+registryPassword+" -e "+
		base64.StdEncoding.EncodeToString([]byte("pusher:"+registryPassword))+" unpacked").must(t, 1)

	sh("bin/kubectl-mssql status demo -n mssql-demo --exit-code").must(t, 0)
	sh("make demo-down"+confirm).must(t, 0)

	if diff := cmp.Diff(before, objects()); diff != "" {
		t.Errorf("the objects of the cluster (-before +after):\n%s", diff)
	}
}

// newGuest returns the user nobody, with an empty build cache and without kubectl. Go takes the modules from a copy of
// this machine's downloads, so that the test needs no network.
func newGuest(t *testing.T, e *env, local *cluster.Local) *user {
	t.Helper()
	u := &user{e: e, home: t.TempDir()}
	u.startRegistry(t, local)
	u.login(t, registryPassword)
	u.write(t, "shell", `home=$(dirname "$0"); cd "$home/checkout"
		exec setpriv --reuid 65534 --regid 65534 --clear-groups env -i HOME="$home" PATH="$(go env GOROOT)/bin:/usr/bin:/bin" \
			KUBECONFIG="$home/kubeconfig" DOCKER_CONFIG="$home" XDG_RUNTIME_DIR="$home" GOPROXY="file://$home/modules" GOSUMDB=off bash -ec "$1"`)
	e.run(
		t,
		5*time.Minute,
		"bash",
		"-ec",
		`mkdir "$0/checkout"; "$1" config view --flatten >"$0/kubeconfig"; cp -r "$(go env GOMODCACHE)/cache/download" "$0/modules"
		cd ../.. && git ls-files -z --cached --others --exclude-standard | tar --null -T - --ignore-failed-read -c | tar -x -C "$0/checkout"
		chown -R 65534:65534 "$0"; chmod o+x "$0/.."`,
		u.home,
		local.Kubectl(),
	).must(t, 0)

	return u
}

// pushServer puts the simulated server into the registry, and returns its name there.
func (u *user) pushServer(t *testing.T) string {
	t.Helper()

	image, err := tarball.ImageFromPath(filepath.Join(u.e.bin, "mssqlsim.tar"), nil)
	if err != nil {
		t.Fatal(err)
	}

	tag, err := name.NewTag(u.registry + "/mssql/server:2022-latest")
	if err == nil {
		err = remote.Write(tag, image, remote.WithContext(t.Context()), remote.WithTransport(isolate.Client.Transport),
			remote.WithAuth(&authn.Basic{Username: "pusher", Password: registryPassword}))
	}

	if err != nil {
		t.Fatal(err)
	}

	return tag.String()
}
