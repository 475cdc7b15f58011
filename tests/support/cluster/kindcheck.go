package cluster

import (
	"context"
	"fmt"
	"os/exec"
	"strconv"
	"strings"

	utilversion "k8s.io/apimachinery/pkg/util/version"
)

// oldestKind is the first release whose nodes have Kubernetes 1.30, which the operator needs.
const oldestKind = "v0.23.0"

// minInotifyInstances is twice the default of Linux, which the nodes of one kind cluster can nearly use up.
const minInotifyInstances = 256

// findProgram prefers the user's kind, unless that would create a cluster that is too old.
func (k *kind) findProgram(ctx context.Context) (string, error) {
	if path, err := exec.LookPath("kind"); err == nil {
		err := checkKindVersion(ctx, path)
		if err == nil {
			return path, nil
		}

		k.local.printProgress("using kind %s in place of %s: %s", kindVersion, path, oneLine(err.Error()))
	}

	bins := k.local.binaries()
	if err := bins.buildMissing(ctx, kindTools(), "kind"); err != nil {
		return "", err
	}

	return bins.path(kindTools(), "kind"), nil
}

func checkKindVersion(ctx context.Context, program string) error {
	out, err := runAsUser(ctx, program, "version")
	if err != nil {
		return err
	}

	// The answer reads "kind v0.31.0 go1.25.5 linux/amd64".
	number, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimSpace(out), "kind "), " ")

	installed, err := utilversion.ParseGeneric(number)
	if err != nil {
		return err
	}

	if installed.LessThan(utilversion.MustParseGeneric(oldestKind)) {
		return fmt.Errorf("version %s creates a Kubernetes older than 1.30", installed)
	}

	return nil
}

// checkInotifyLimit refuses a second cluster whose creation is likely to fail after minutes. It reads the limit in a
// node of the other cluster, because Docker's kernel need not be this machine's, and a stopped cluster does not count.
func checkInotifyLimit(ctx context.Context, otherClusters []string) error {
	for _, other := range otherClusters {
		out, err := runAsUser(ctx, "docker", "exec", other+"-control-plane",
			"cat", "/proc/sys/fs/inotify/max_user_instances")
		if err != nil {
			continue
		}

		if limit, err := strconv.Atoi(strings.TrimSpace(out)); err == nil && limit < minInotifyInstances {
			return fmt.Errorf("the kind cluster %s is running, and %d inotify instances are too few for a second one: "+
				"remove it, or run this where Docker runs: "+
				"sudo sysctl fs.inotify.max_user_instances=512 fs.inotify.max_user_watches=524288", other, limit)
		}
	}

	return nil
}
