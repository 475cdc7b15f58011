package ignoredsettings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxFindings bounds the findings about spec.serverSettings in one message.
const maxFindings = 12

// checkServerSettings reports the values of spec.serverSettings that are not in use, once for all replicas
// with the same cause.
func checkServerSettings(r Running) []string {
	spec := r.Server.Spec.ServerSettings
	_, out := config.UsableOptions(spec)
	var older, behind []string

	var findings []ag.IgnoredSetting
	replicas := map[ag.IgnoredSetting][]string{}
	for _, name := range r.Server.Replicas {
		switch m := r.Managers[name]; {
		case m.Reach == ag.ReachOK && m.Level < ag.LevelDayTwo && len(spec) > 0:
			older = append(older, name)
		case m.Settings == nil: // the server is not running
		case m.Settings.Digest != config.OptionsDigest(spec):
			behind = append(behind, name)
		default:
			for _, s := range m.Settings.Ignored {
				replicas[s] = append(replicas[s], name)
				if !slices.Contains(findings, s) {
					findings = append(findings, s)
				}
			}
		}
	}

	for _, s := range findings {
		out = append(out, describeIgnoredSetting(r, s, replicas[s]))
	}

	if more := len(out) - maxFindings; more > 0 {
		out = append(out[:maxFindings], fmt.Sprintf("%d more are not in use", more))
	}

	if len(older) > 0 {
		out = append(out, fmt.Sprintf("the instance manager of %s is older and sets none. To replace it: %s",
			strings.Join(older, ", "), replacePodsCommand(r.Server, older)))
	}

	if len(behind) > 0 {
		out = append(out, fmt.Sprintf(
			"the last change has not reached %s yet. That takes up to two minutes, and waits during a pause",
			strings.Join(behind, ", "),
		))
	}

	for i := range out {
		out[i] = "serverSettings: " + out[i]
	}

	return out
}

func describeIgnoredSetting(r Running, s ag.IgnoredSetting, replicas []string) string {
	on := strings.Join(replicas, ", ")
	switch s.Cause {
	case ag.SettingUnknown:
		if s.Detail != "" {
			return fmt.Sprintf("%q is no option of SQL Server on %s. A similar one is %q", s.Name, on, s.Detail)
		}

		return fmt.Sprintf("%q is no option of SQL Server on %s. The view sys.configurations has the names", s.Name, on)
	case ag.SettingOutOfRange:
		return fmt.Sprintf("%q must be from %d to %d, and stays %d on %s", s.Name, s.Min, s.Max, s.Value, on)
	case ag.SettingNeedsRestart:
		return fmt.Sprintf("%q stays %d on %s until SQL Server restarts: %s", s.Name, s.Value, on, restartCommand(r, replicas))
	case ag.SettingChanged:
		return fmt.Sprintf("%q was changed to %d on %s with sp_configure, and stays so. "+
			"Put that value into the spec, or set the spec's value with sp_configure", s.Name, s.Value, on)
	case ag.SettingBlocked:
		return fmt.Sprintf("%q waits on %s, because RECONFIGURE also installs the pending value of %s. "+
			"Set that back, or install it: %s",
			s.Name, on, s.Detail, r.Server.SQLCommand(replicas[0], "RECONFIGURE"))
	case ag.SettingRefused:
	}

	if s.Name == "" {
		return fmt.Sprintf("the instance manager of %s cannot check them: %s", on, s.Detail)
	}

	return fmt.Sprintf("%q stays %d on %s, which refuses the new value: %s", s.Name, s.Value, on, s.Detail)
}

// restartCommand returns the command that restarts these replicas, and no other if there is only one.
func restartCommand(r Running, replicas []string) string {
	if g := r.Server.Group; g != nil && g.Status.InitializationComplete && len(replicas) == 1 {
		return advice.For(g.Namespace, g.Name).RestartReplica(replicas[0])
	}

	return replacePodsCommand(r.Server, replicas)
}
