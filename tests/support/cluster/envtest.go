package cluster

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// EnvtestAssets makes sure that etcd, kube-apiserver and kubectl are in the cache, and returns the directory to set
// KUBEBUILDER_ASSETS to. It needs no root, and installs no system package. Progress goes to out, which may be nil.
func EnvtestAssets(ctx context.Context, out io.Writer) (string, error) {
	o := OptionsFromEnv()
	o.Mode = ModeLocal
	o.Out = out

	o, err := o.withDefaults()
	if err != nil {
		return "", err
	}

	return newLocal(o).binaries().envtestAssets(ctx)
}

func (b binaries) envtestAssets(ctx context.Context) (string, error) {
	kubernetesDir, err := b.obtain(ctx, b.envtestKubernetes())
	if err != nil {
		return "", err
	}

	etcdDir, err := b.obtain(ctx, b.etcd())
	if err != nil {
		return "", err
	}

	// Each origin has its own folder of links, so that a run never changes the API server of another.
	assets := filepath.Join(filepath.Dir(kubernetesDir), "envtest")

	for program, dir := range map[string]string{
		"etcd":           etcdDir,
		"kube-apiserver": kubernetesDir,
		"kubectl":        kubernetesDir,
	} {
		if err := replaceLink(filepath.Join(dir, program), filepath.Join(assets, program)); err != nil {
			return "", err
		}
	}

	return assets, nil
}

// replaceLink makes or corrects a symbolic link; tests of several packages may
// do it at the same time.
func replaceLink(target, link string) error {
	if old, err := os.Readlink(link); err == nil && old == target {
		return nil
	}

	if err := os.MkdirAll(filepath.Dir(link), 0o755); err != nil {
		return fmt.Errorf("link %s: %w", link, err)
	}

	tmp := link + "." + rand.Text()
	if err := os.Symlink(target, tmp); err != nil {
		return fmt.Errorf("link %s: %w", link, err)
	}

	if err := os.Rename(tmp, link); err != nil {
		return fmt.Errorf("link %s: %w", link, err)
	}

	return nil
}
