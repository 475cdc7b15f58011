package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// productSource is the module around the working directory.
func productSource(ctx context.Context) (moduleSource, error) {
	var m moduleSource
	dir, err := goCommand(ctx, "", nil, "list", "-m", "-f", "{{.Dir}}")
	if err == nil {
		m.goMod, err = goCommand(ctx, "", nil, "mod", "edit", "-json")
	}

	if err == nil {
		m.sums, err = os.ReadFile(filepath.Join(strings.TrimSpace(string(dir)), "go.sum"))
	}

	if err != nil {
		return m, fmt.Errorf("read the product's go.mod, which needs the working directory to be in the project: %w",
			err)
	}

	return m, nil
}

// requirePins makes a generated module require the versions that it has as replacements. With -trimpath, the key of a
// package in the build cache holds the required version, so a library that is only replaced would be compiled again.
func requirePins(ctx context.Context, dir string) error {
	mod, err := goCommand(ctx, dir, nil, "mod", "edit", "-json")
	if err != nil {
		return err
	}

	graph, err := goCommand(ctx, dir, []string{"GOFLAGS=-mod=mod"}, "mod", "graph")
	if err != nil {
		return err
	}

	edits, err := pinEdits(mod, string(graph))
	if err != nil {
		return err
	}

	_, err = goCommand(ctx, dir, nil, append([]string{"mod", "edit"}, edits...)...)

	return err
}

// pinEdits gives the flags of `go mod edit` that require each pinned module of the graph, and exclude its
// other versions.
func pinEdits(mod []byte, graph string) ([]string, error) {
	var m goMod
	if err := json.Unmarshal(mod, &m); err != nil {
		return nil, fmt.Errorf("read the generated go.mod: %w", err)
	}

	pins := map[string]string{}
	for _, r := range m.Replace {
		if r.Old.Path == r.New.Path && r.Old.Version == "" {
			pins[r.Old.Path] = r.New.Version
		}
	}

	var edits []string
	for _, node := range strings.Fields(graph) {
		if path, version, _ := strings.Cut(node, "@"); pins[path] != "" && pins[path] != version {
			edits = append(edits, "-exclude="+node, "-require="+path+"@"+pins[path])
		}
	}

	slices.Sort(edits)

	return slices.Compact(edits), nil
}
