// Package dashboards embeds the Grafana dashboards of this folder. `make generate` writes them from
// cmd/generate/grafana.
package dashboards

import _ "embed"

var (
	//go:embed groups.json
	groups string
	//go:embed server.json
	server string
)

// Dashboard is one file, in Grafana's JSON model.
type Dashboard struct{ Name, JSON string }

// All returns the dashboards.
func All() []Dashboard {
	return []Dashboard{{Name: "groups", JSON: groups}, {Name: "server", JSON: server}}
}
