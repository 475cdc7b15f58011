// Package grafana builds the Grafana dashboards. It is the only user of Grafana's foundation SDK.
package grafana

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

// Write writes the dashboards into a folder.
func Write(dir string) error {
	for _, b := range []board{groupsBoard(), serverBoard()} {
		if err := writeBoard(filepath.Join(dir, b.name+".json"), b); err != nil {
			return fmt.Errorf("write the dashboard %s: %w", b.name, err)
		}
	}

	return nil
}

func writeBoard(path string, b board) error {
	built, err := b.build()
	if err != nil {
		return err
	}

	text, err := json.MarshalIndent(built, "", "  ")
	if err != nil {
		return err
	}

	return os.WriteFile(path, append(text, '\n'), 0o644)
}
