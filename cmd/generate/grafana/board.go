package grafana

import (
	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

const product = "kubectl-mssql"

// board is a dashboard. Links and bookmarks depend on its name, which is part of its UID.
type board struct {
	name, title, description string
	variables                []*dashboard.QueryVariableBuilder
	rows                     []row
}

// row is a heading with its panels, which fill lines of 24 columns.
type row struct {
	title  string
	panels []panel
}

type panel = cog.Builder[dashboard.Panel]

// dataSource refers to the Prometheus that the user has chosen in the dashboard's variable datasource.
func dataSource() common.DataSourceRef {
	return common.DataSourceRef{Type: new("prometheus"), Uid: new("${datasource}")}
}

// labelVariable returns a drop-down variable of a dashboard, which offers the values that a label has in the given
// series.
func labelVariable(name, title, series, label string) *dashboard.QueryVariableBuilder {
	query := "label_values(" + series + ", " + label + ")"

	return dashboard.NewQueryVariableBuilder(name).Label(title).Datasource(dataSource()).
		Query(dashboard.StringOrMap{String: &query}).Definition(query).
		Refresh(dashboard.VariableRefreshOnTimeRangeChanged).Sort(dashboard.VariableSortAlphabeticalAsc)
}

// allowMultipleValues lets the user select several values of a dashboard's variable, and preselects "All".
func allowMultipleValues(v *dashboard.QueryVariableBuilder) *dashboard.QueryVariableBuilder {
	return v.Multi(true).IncludeAll(true).AllValue(".+").Current(dashboard.VariableOption{
		Text:  dashboard.StringOrArrayOfString{String: new("All")},
		Value: dashboard.StringOrArrayOfString{String: new("$__all")},
	})
}

// build assembles the Grafana dashboard from the board's variables and rows. Each dashboard also gets a choice of the
// data source, and links to the product's other dashboards.
func (b board) build() (dashboard.Dashboard, error) {
	builder := dashboard.NewDashboardBuilder("SQL Server / " + b.title)
	builder.Uid(product+"-"+b.name).Description(b.description).Tags([]string{product}).
		Time("now-3h", "now").Refresh("1m").Tooltip(dashboard.DashboardCursorSyncCrosshair).
		Link(dashboard.NewDashboardLinkBuilder("SQL Server").
			Type(dashboard.DashboardLinkTypeDashboards).
			Tags([]string{product}).
			KeepTime(true)).
		WithVariable(dashboard.NewDatasourceVariableBuilder("datasource").Label("Data source").Type("prometheus"))

	for _, v := range b.variables {
		builder.WithVariable(v)
	}

	for _, r := range b.rows {
		builder.WithRow(dashboard.NewRowBuilder(r.title))

		for _, item := range r.panels {
			builder.WithPanel(item)
		}
	}

	built, err := builder.Build()
	for i := range built.Links {
		built.Links[i].Placement = nil // the SDK's default hides the link in a menu
	}

	// Number the panels and the rows from 1.
	for i, item := range built.Panels {
		id := uint32(i + 1)
		if item.Panel != nil {
			item.Panel.Id = &id
		} else {
			item.RowPanel.Id = id
		}
	}

	return built, err
}
