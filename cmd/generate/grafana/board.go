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

func dataSource() common.DataSourceRef {
	return common.DataSourceRef{Type: new("prometheus"), Uid: new("${datasource}")}
}

// labelVariable offers the values of a label.
func labelVariable(name, title, series, label string) *dashboard.QueryVariableBuilder {
	query := "label_values(" + series + ", " + label + ")"

	return dashboard.NewQueryVariableBuilder(name).Label(title).Datasource(dataSource()).
		Query(dashboard.StringOrMap{String: &query}).Definition(query).
		Refresh(dashboard.VariableRefreshOnTimeRangeChanged).Sort(dashboard.VariableSortAlphabeticalAsc)
}

// allowMultipleValues lets a variable have any number of values, and all at first.
func allowMultipleValues(v *dashboard.QueryVariableBuilder) *dashboard.QueryVariableBuilder {
	return v.Multi(true).IncludeAll(true).AllValue(".+").Current(dashboard.VariableOption{
		Text:  dashboard.StringOrArrayOfString{String: new("All")},
		Value: dashboard.StringOrArrayOfString{String: new("$__all")},
	})
}

func (b board) build() (dashboard.Dashboard, error) {
	d := dashboard.NewDashboardBuilder("SQL Server / " + b.title)
	d.Uid(product+"-"+b.name).Description(b.description).Tags([]string{product}).
		Time("now-3h", "now").Refresh("1m").Tooltip(dashboard.DashboardCursorSyncCrosshair).
		Link(dashboard.NewDashboardLinkBuilder("SQL Server").
			Type(dashboard.DashboardLinkTypeDashboards).
			Tags([]string{product}).
			KeepTime(true)).
		WithVariable(dashboard.NewDatasourceVariableBuilder("datasource").Label("Data source").Type("prometheus"))

	for _, v := range b.variables {
		d.WithVariable(v)
	}

	for _, r := range b.rows {
		d.WithRow(dashboard.NewRowBuilder(r.title))

		for _, p := range r.panels {
			d.WithPanel(p)
		}
	}

	built, err := d.Build()
	for i := range built.Links {
		built.Links[i].Placement = nil // the SDK's default hides the link in a menu
	}

	for i, p := range built.Panels {
		id := uint32(i + 1)
		if p.Panel != nil {
			p.Panel.Id = &id
		} else {
			p.RowPanel.Id = id
		}
	}

	return built, err
}
