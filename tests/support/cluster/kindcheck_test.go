package cluster

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// fakeKind notes in the cache who has created a cluster.
const fakeKind = `case $1 in
  version) echo "kind %s go1.22.2 linux/amd64" ;;
  get) echo "%s" ;;
  create) echo %s >"%s/creator" ;;
esac`

func TestKindUp_ChecksBeforeItCreates(t *testing.T) {
	const noClusters = "No kind clusters found."

	for name, c := range map[string]struct {
		version, clusters, dockerExec string
		wantCreator, wantText         string
	}{
		"the oldest kind that fits": {
			version:     "v0.23.0",
			clusters:    noClusters,
			dockerExec:  "echo 128",
			wantCreator: "installed",
		},
		"an older kind": {
			version:     "v0.22.0",
			clusters:    noClusters,
			wantCreator: "cached",
			wantText:    "older than 1.30",
		},
		"a kind without a version": {
			version:     "unknown",
			clusters:    noClusters,
			wantCreator: "cached",
			wantText:    "in place of",
		},
		"a second cluster with the default limit": {
			version:    "v0.31.0-alpha+1a2b",
			clusters:   "other",
			dockerExec: "echo 128",
			wantText:   "max_user_instances=512",
		},
		"a second cluster with a raised limit": {
			version:     "v0.31.0-alpha+1a2b",
			clusters:    "other",
			dockerExec:  "echo 512",
			wantCreator: "installed",
		},
		"a second cluster beside a stopped one": {
			version:     "v0.31.0",
			clusters:    "other",
			dockerExec:  "exit 1",
			wantCreator: "installed",
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newBareMachine(t, forbidDownloads(t))
			m.install(t, "docker", `[ "$1" = exec ] || exit 0; `+c.dockerExec)
			m.install(t, "kind", fmt.Sprintf(fakeKind, c.version, c.clusters, "installed", m.cache))

			cached := "#!/bin/sh\n" + fmt.Sprintf(fakeKind, kindVersion, c.clusters, "cached", m.cache)
			if err := writeFileAtomic(m.path(kindTools(), "kind"), []byte(cached), 0o755); err != nil {
				t.Fatal(err)
			}

			var said strings.Builder

			err := newKind(Options{Name: "kmssmoke", Cache: m.cache, Out: &said}).Up(t.Context(), DefaultNodes)
			fmt.Fprintln(&said, err)

			creator, _ := os.ReadFile(filepath.Join(m.cache, "creator"))
			if got := strings.TrimSpace(string(creator)); got != c.wantCreator {
				t.Errorf("created by %q, want %q:\n%s", got, c.wantCreator, &said)
			}

			if !strings.Contains(said.String(), c.wantText) {
				t.Errorf("want %q in:\n%s", c.wantText, &said)
			}
		})
	}
}
