//go:build linux

package usage

import "github.com/prometheus/client_golang/prometheus"

// collector exports the measurements. A volume without a current one has no series.
type collector struct {
	meter           *Meter
	size, available *prometheus.Desc
}

// Collector returns the metrics of the volumes.
func (m *Meter) Collector() prometheus.Collector {
	newVolumeDesc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, []string{"volume"}, nil)
	}

	return collector{
		meter: m,
		size: newVolumeDesc("mssql_volume_size_bytes",
			"Size of the volume's file system, without reserved blocks."),
		available: newVolumeDesc("mssql_volume_available_bytes", "Space that SQL Server can still use on the volume."),
	}
}

// Describe implements prometheus.Collector.
func (c collector) Describe(ch chan<- *prometheus.Desc) {
	ch <- c.size
	ch <- c.available
}

// Collect implements prometheus.Collector.
func (c collector) Collect(ch chan<- prometheus.Metric) {
	for _, v := range c.meter.Volumes() {
		ch <- prometheus.MustNewConstMetric(c.size, prometheus.GaugeValue, float64(v.SizeBytes()), v.Kind)
		ch <- prometheus.MustNewConstMetric(c.available, prometheus.GaugeValue, float64(v.AvailableBytes), v.Kind)
	}
}
