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

// noUnit is Grafana's unit of a plain number.
const noUnit = "none"

// line is a query with the template of its legend.
type line struct{ expr, legend string }

// refID returns Grafana's name for a panel's query with this index: A, B, C and so on.
func refID(i int) string { return string(rune('A' + i)) }

func newQuery(i int, expr string) *prometheus.DataqueryBuilder {
	return prometheus.NewDataqueryBuilder().RefId(refID(i)).Datasource(dataSource()).Expr(expr)
}

// rangeQueries returns a Prometheus range query for each line of a graph. The step is at least 30 seconds, the interval
// at which SQL Server's statistics are collected. Grafana makes $__rate_interval four times as long.
func rangeQueries(lines ...line) []cog.Builder[variants.Dataquery] {
	var out []cog.Builder[variants.Dataquery]
	for i, l := range lines {
		out = append(out, newQuery(i, l.expr).LegendFormat(l.legend).Range().Interval("30s"))
	}

	return out
}

func legendOptions() *common.VizLegendOptionsBuilder {
	return common.NewVizLegendOptionsBuilder().ShowLegend(true).
		DisplayMode(common.LegendDisplayModeList).
		Placement(common.LegendPlacementBottom)
}

func tooltipOptions(mode common.TooltipDisplayMode) *common.VizTooltipOptionsBuilder {
	return common.NewVizTooltipOptionsBuilder().Mode(mode).Sort(common.SortOrderDescending)
}

// graphPanel returns a time series panel that is a third of the dashboard wide.
func graphPanel(title, description, unit string, lines ...line) *timeseries.PanelBuilder {
	return timeseries.NewPanelBuilder().Title(title).
		Description(description).
		Unit(unit).
		Datasource(dataSource()).
		Targets(rangeQueries(lines...)).
		Span(8).Height(8).Min(0).LineWidth(1).FillOpacity(10).ShowPoints(common.VisibilityModeNever).
		Legend(legendOptions()).Tooltip(tooltipOptions(common.TooltipDisplayModeMulti))
}

// countPanel is a graph of whole numbers.
func countPanel(title, description string, lines ...line) *timeseries.PanelBuilder {
	return graphPanel(title, description, noUnit, lines...).
		Decimals(0).
		LineInterpolation(common.LineInterpolationStepAfter)
}

// timelinePanel returns a state timeline of full width, with a bar for each series.
func timelinePanel(
	title, description string,
	query line,
	stateNames []dashboard.ValueMapping,
) *statetimeline.PanelBuilder {
	return statetimeline.NewPanelBuilder().Title(title).
		Description(description).
		Unit(noUnit).
		Datasource(dataSource()).
		Targets(rangeQueries(query)).
		Span(24).
		Height(7).
		Mappings(stateNames).
		FillOpacity(80).
		ColorScheme(dashboard.NewFieldColorBuilder().Mode(dashboard.FieldColorModeIdPaletteClassic)).
		Legend(legendOptions()).Tooltip(tooltipOptions(common.TooltipDisplayModeSingle))
}

// valuePanel returns a panel that shows the present value, and is a sixth of the dashboard wide. An unknown value has
// no color.
func valuePanel(title, description, unit, expr string) *stat.PanelBuilder {
	return legendPanel(title, description, line{expr: expr, legend: title}).
		Unit(unit).
		TextMode(common.BigValueTextModeValue)
}

// legendPanel returns a small panel that shows the legend of a query as its text, for facts that are in a label rather
// than in a value.
func legendPanel(title, description string, query line) *stat.PanelBuilder {
	return stat.NewPanelBuilder().Title(title).Description(description).Unit(noUnit).Datasource(dataSource()).
		WithTarget(newQuery(0, query.expr).LegendFormat(query.legend).Instant()).
		Span(4).Height(4).NoValue("unknown").Thresholds(colorThresholds()).TextMode(common.BigValueTextModeName).
		GraphMode(common.BigValueGraphModeNone).Orientation(common.VizOrientationAuto).
		ReduceOptions(common.NewReduceDataOptionsBuilder().Calcs([]string{"lastNotNull"}))
}

// colorFrom returns a threshold that gives this color to the value and all higher ones.
func colorFrom(value float64, color string) dashboard.Threshold {
	return dashboard.Threshold{Value: &value, Color: color}
}

// colorThresholds returns a panel's thresholds. Values below the first step have the ordinary text color.
func colorThresholds(steps ...dashboard.Threshold) *dashboard.ThresholdsConfigBuilder {
	return dashboard.NewThresholdsConfigBuilder().Mode(
		dashboard.ThresholdsModeAbsolute,
	).Steps(append([]dashboard.Threshold{{Color: "text"}}, steps...))
}

// volumeUsageThresholds colors the usage of a volume orange from 85% and red from 95%. Those are the limits of the
// condition StoragePressure and of the alert MSSQLVolumeFull.
func volumeUsageThresholds() *dashboard.ThresholdsConfigBuilder {
	return colorThresholds(colorFrom(0, "green"), colorFrom(0.85, "orange"), colorFrom(0.95, "red"))
}

// valueLabel is the text and the color of a value.
type valueLabel struct{ value, text, color string }

// valueMappings returns the mapping with which Grafana shows each of the given values as a colored text.
func valueMappings(labels ...valueLabel) []dashboard.ValueMapping {
	valueMap := dashboard.NewValueMap()
	for i, label := range labels {
		valueMap.Options[label.value] = dashboard.ValueMappingResult{
			Text:  &label.text,
			Color: &label.color,
			Index: new(int32(i)),
		}
	}

	return []dashboard.ValueMapping{{ValueMap: valueMap}}
}

// column is a query of a table. Its labels become columns, and so does its value if it has a title.
type column struct{ title, unit, expr string }

// organizeOptions has the options of Grafana's transformation of that name.
type organizeOptions struct {
	Exclude map[string]bool   `json:"excludeByName"`
	Rename  map[string]string `json:"renameByName"`
}

// tablePanel returns a table that is half of the dashboard wide, with one query for each column. Results with the same
// labels share a row. A column without a title shows only the labels of its query.
func tablePanel(title, description string, columns ...column) *table.PanelBuilder {
	builder := table.NewPanelBuilder().Title(title).
		Description(description).
		Unit(noUnit).
		Datasource(dataSource()).
		Span(12).
		Height(8).
		Filterable(true).
		Align(common.FieldTextAlignmentAuto).
		Thresholds(colorThresholds())
	options := organizeOptions{Exclude: map[string]bool{"Time": true}, Rename: map[string]string{}}
	for i, c := range columns {
		builder.WithTarget(newQuery(i, c.expr).Instant().Format(prometheus.PromQueryFormatTable))

		// Grafana names the column of a query's value "Value", or "Value #A" if there are several queries.
		valueColumn := "Value"
		if len(columns) > 1 {
			valueColumn += " #" + refID(i)
		}

		if c.title == "" {
			options.Exclude[valueColumn] = true
			continue
		}

		options.Rename[valueColumn] = c.title
		builder.OverrideByName(c.title, []dashboard.DynamicConfigValue{{Id: "unit", Value: c.unit}})
	}

	if len(columns) > 1 {
		builder.WithTransformation(dashboard.DataTransformerConfig{Id: "merge", Options: struct{}{}})
	}

	return builder.WithTransformation(dashboard.DataTransformerConfig{Id: "organize", Options: options})
}

// The directions of [sortBy].
const (
	ascending  = false
	descending = true
)

// sortBy sorts a table by the column with this title.
func sortBy(title string, isDescending bool) []cog.Builder[common.TableSortByFieldState] {
	return []cog.Builder[common.TableSortByFieldState]{
		common.NewTableSortByFieldStateBuilder().DisplayName(title).Desc(isDescending),
	}
}

// coloredTextCells shows the values of a column as colored words.
func coloredTextCells(labels ...valueLabel) []dashboard.DynamicConfigValue {
	return []dashboard.DynamicConfigValue{
		{Id: "mappings", Value: valueMappings(labels...)},
		{Id: "custom.cellOptions", Value: map[string]string{"type": "color-text"}},
	}
}

// link is a data link of a cell.
type link struct {
	Title string `json:"title"`
	URL   string `json:"url"`
}
