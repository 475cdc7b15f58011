package status

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// setPrimaryHealth copies the result of the primary's health check, unless the status in the resource is not trusted.
func (d *Document) setPrimaryHealth(in Input) {
	d.HealthCheck = in.Group.Spec.AutomaticFailover.HealthCheck
	if h := in.Group.Status.PrimaryHealth; h != nil && h.Replica == d.Primary && d.Doubt == nil && !in.isOperatorDown() {
		d.PrimaryHealth = h
	}
}

// HealthText describes the primary's health check in one line. While the check is on, it is "" for a result that is
// clean or has yet to come, unless always is set.
func (d *Document) HealthText(now time.Time, always bool) string {
	h := d.PrimaryHealth
	off := d.HealthCheck == v1alpha1.HealthCheckDisabled
	if h == nil {
		if off {
			return "unknown · healthCheck is Disabled"
		}

		return ""
	}

	text := strings.ToLower(string(h.State)) + " for " + humanize.Age(now.Sub(h.Since.Time))
	if h.Component != "" {
		text += ": " + h.Component
	}

	if h.Failures > 0 {
		text += fmt.Sprintf(" · failed checks: %d", h.Failures)
	}

	switch {
	case off && h.Disabled:
		return text + " · healthCheck is Disabled: failed checks cause no failover"
	case off:
		return text + " · healthCheck is Disabled, but " + h.Replica + " has not applied that"
	case h.Disabled:
		return text + " · healthCheck is Enabled, but " + h.Replica + " has not applied that"
	case always, h.Component != "", h.Failures > 0:
		return text
	}

	return ""
}
