package grafana

import (
	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/cog/variants"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/statetimeline"
	"github.com/grafana/grafana-foundation-sdk/go/table"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

// none is Grafana's unit of a plain number.
const none = "none"

// line is a query with the template of its legend.
type line struct{ expr, legend string }

func refID(i int) string { return string(rune('A' + i)) }

func query(i int, expr string) *prometheus.DataqueryBuilder {
	return prometheus.NewDataqueryBuilder().RefId(refID(i)).Datasource(source()).Expr(expr)
}

// overTime sets the step to the interval of SQL Server's statistics. Grafana makes $__rate_interval four times as long.
func overTime(lines ...line) []cog.Builder[variants.Dataquery] {
	var out []cog.Builder[variants.Dataquery]
	for i, l := range lines {
		out = append(out, query(i, l.expr).LegendFormat(l.legend).Range().Interval("30s"))
	}

	return out
}

func legend() *common.VizLegendOptionsBuilder {
	return common.NewVizLegendOptionsBuilder().ShowLegend(true).
		DisplayMode(common.LegendDisplayModeList).
		Placement(common.LegendPlacementBottom)
}

func tooltip(mode common.TooltipDisplayMode) *common.VizTooltipOptionsBuilder {
	return common.NewVizTooltipOptionsBuilder().Mode(mode).Sort(common.SortOrderDescending)
}

// graph takes a third of a line.
func graph(title, description, unit string, lines ...line) *timeseries.PanelBuilder {
	return timeseries.NewPanelBuilder().Title(title).
		Description(description).
		Unit(unit).
		Datasource(source()).
		Targets(overTime(lines...)).
		Span(8).Height(8).Min(0).LineWidth(1).FillOpacity(10).ShowPoints(common.VisibilityModeNever).
		Legend(legend()).Tooltip(tooltip(common.TooltipDisplayModeMulti))
}

// counts is a graph of whole numbers.
func counts(title, description string, lines ...line) *timeseries.PanelBuilder {
	return graph(title, description, none, lines...).Decimals(0).LineInterpolation(common.LineInterpolationStepAfter)
}

// states takes a whole line, and has a bar for each series.
func states(title, description string, l line, names []dashboard.ValueMapping) *statetimeline.PanelBuilder {
	return statetimeline.NewPanelBuilder().Title(title).
		Description(description).
		Unit(none).
		Datasource(source()).
		Targets(overTime(l)).
		Span(24).
		Height(7).
		Mappings(names).
		FillOpacity(80).
		ColorScheme(dashboard.NewFieldColorBuilder().Mode(dashboard.FieldColorModeIdPaletteClassic)).
		Legend(legend()).Tooltip(tooltip(common.TooltipDisplayModeSingle))
}

// figure takes a sixth of a line, and shows the present value. A value that is unknown has no color.
func figure(title, description, unit, expr string) *stat.PanelBuilder {
	return labeled(title, description, line{expr: expr, legend: title}).
		Unit(unit).
		TextMode(common.BigValueTextModeValue)
}

// labeled is a figure that shows its legend.
func labeled(title, description string, l line) *stat.PanelBuilder {
	return stat.NewPanelBuilder().Title(title).Description(description).Unit(none).Datasource(source()).
		WithTarget(query(0, l.expr).LegendFormat(l.legend).Instant()).
		Span(4).Height(4).NoValue("unknown").Thresholds(colors()).TextMode(common.BigValueTextModeName).
		GraphMode(common.BigValueGraphModeNone).Orientation(common.VizOrientationAuto).
		ReduceOptions(common.NewReduceDataOptionsBuilder().Calcs([]string{"lastNotNull"}))
}

// from begins a color at a value.
func from(value float64, color string) dashboard.Threshold {
	return dashboard.Threshold{Value: &value, Color: color}
}

func colors(steps ...dashboard.Threshold) *dashboard.ThresholdsConfigBuilder {
	return dashboard.NewThresholdsConfigBuilder().Mode(
		dashboard.ThresholdsModeAbsolute,
	).Steps(append([]dashboard.Threshold{{Color: "text"}}, steps...))
}

// fullness has the limits of the condition StoragePressure and of the alert MSSQLVolumeFull.
func fullness() *dashboard.ThresholdsConfigBuilder {
	return colors(from(0, "green"), from(0.85, "orange"), from(0.95, "red"))
}

// word is the text and the color of a value.
type word struct{ value, text, color string }

func words(all ...word) []dashboard.ValueMapping {
	m := dashboard.NewValueMap()
	for i, w := range all {
		m.Options[w.value] = dashboard.ValueMappingResult{Text: &w.text, Color: &w.color, Index: new(int32(i))}
	}

	return []dashboard.ValueMapping{{ValueMap: m}}
}

// column is a query of a table. Its labels become columns, and so does its value if it has a title.
type column struct{ title, unit, expr string }

// organize has the options of Grafana's transformation of that name.
type organize struct {
	Exclude map[string]bool   `json:"excludeByName"`
	Rename  map[string]string `json:"renameByName"`
}

// list takes half a line. It has a row for each set of the labels that its queries share.
func list(title, description string, columns ...column) *table.PanelBuilder {
	t := table.NewPanelBuilder().Title(title).
		Description(description).
		Unit(none).
		Datasource(source()).
		Span(12).
		Height(8).
		Filterable(true).
		Align(common.FieldTextAlignmentAuto).
		Thresholds(colors())
	o := organize{Exclude: map[string]bool{"Time": true}, Rename: map[string]string{}}
	for i, c := range columns {
		t.WithTarget(query(i, c.expr).Instant().Format(prometheus.PromQueryFormatTable))

		value := "Value"
		if len(columns) > 1 {
			value += " #" + refID(i)
		}

		if c.title == "" {
			o.Exclude[value] = true
			continue
		}

		o.Rename[value] = c.title
		t.OverrideByName(c.title, []dashboard.DynamicConfigValue{{Id: "unit", Value: c.unit}})
	}

	if len(columns) > 1 {
		t.WithTransformation(dashboard.DataTransformerConfig{Id: "merge", Options: struct{}{}})
	}

	return t.WithTransformation(dashboard.DataTransformerConfig{Id: "organize", Options: o})
}

func sortBy(title string, descending bool) []cog.Builder[common.TableSortByFieldState] {
	return []cog.Builder[common.TableSortByFieldState]{
		common.NewTableSortByFieldStateBuilder().DisplayName(title).Desc(descending),
	}
}

// inWords shows the values of a column as colored words.
func inWords(all ...word) []dashboard.DynamicConfigValue {
	return []dashboard.DynamicConfigValue{
		{Id: "mappings", Value: words(all...)},
		{Id: "custom.cellOptions", Value: map[string]string{"type": "color-text"}},
	}
}

// link is a data link of a cell.
type link struct {
	Title string `json:"title"`
	URL   string `json:"url"`
}
