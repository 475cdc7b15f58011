package status

import (
	"fmt"
	"time"

	api "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Size formats a number of bytes: 512B, 12KB, 1.2GB.
func Size(v int64) string {
	units := []string{"B", "KB", "MB", "GB", "TB"}
	f, i := float64(v), 0
	for f >= 1000 && i < len(units)-1 {
		f, i = f/1024, i+1
	}
	if i == 0 || f >= 10 {
		return fmt.Sprintf("%.0f%s", f, units[i])
	}
	return fmt.Sprintf("%.1f%s", f, units[i])
}

func fraction(a, b int) string { return fmt.Sprintf("%d/%d", a, b) }

// Seconds formats a number of seconds as Age does.
func Seconds(v int64) string { return Age(time.Duration(v) * time.Second) }

// Age formats a duration: 8s, 5m10s, 3h12m, 41d.
func Age(d time.Duration) string {
	d = max(d, 0).Round(time.Second)
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%ds", int(d/time.Second))
	case d < 10*time.Minute:
		return fmt.Sprintf("%dm%ds", int(d/time.Minute), int(d%time.Minute/time.Second))
	case d < time.Hour:
		return fmt.Sprintf("%dm", int(d/time.Minute))
	case d < 24*time.Hour:
		if m := int(d % time.Hour / time.Minute); m > 0 {
			return fmt.Sprintf("%dh%dm", int(d/time.Hour), m)
		}
		return fmt.Sprintf("%dh", int(d/time.Hour))
	}
	return fmt.Sprintf("%dd", int(d/(24*time.Hour)))
}

// PhaseWord returns the display name of a phase: "Failover blocked" for Blocked.
func PhaseWord(phase string) string {
	switch api.Phase(phase) {
	case api.PhaseSwitchingOver:
		return "Switching over"
	case api.PhaseFailingOver:
		return "Failing over"
	case api.PhaseBlocked:
		return "Failover blocked"
	default:
		return phase
	}
}
