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

// checkServerSettings returns a sentence for each reason why a value of spec.serverSettings is not in use. The value
// may be unusable, a server may reject it, or the settings may not have reached a server yet.
func checkServerSettings(running Running) []string {
	_, messages := config.UsableOptions(running.Server.Spec.ServerSettings)

	reports := collectSettingReports(running)
	for _, setting := range reports.ignored {
		messages = append(messages, describeIgnoredSetting(running, setting, reports.replicasIgnoring[setting]))
	}

	if more := len(messages) - maxFindings; more > 0 {
		messages = append(messages[:maxFindings], fmt.Sprintf("%d more are not in use", more))
	}

	if replicas := reports.withOlderManager; len(replicas) > 0 {
		messages = append(messages, fmt.Sprintf("the instance manager of %s is older and sets none. To replace it: %s",
			strings.Join(replicas, ", "), replacePodsCommand(running.Server, replicas)))
	}

	if len(reports.notUpdated) > 0 {
		messages = append(messages, fmt.Sprintf(
			"the last change has not reached %s yet. That takes up to two minutes, and waits during a pause",
			strings.Join(reports.notUpdated, ", "),
		))
	}

	for i := range messages {
		messages[i] = "serverSettings: " + messages[i]
	}

	return messages
}

// settingReports is what the instance managers have reported about spec.serverSettings.
type settingReports struct {
	// ignored lists each ignored setting once, and replicasIgnoring holds the replicas that have reported it.
	ignored          []ag.IgnoredSetting
	replicasIgnoring map[ag.IgnoredSetting][]string
	// withOlderManager lists the replicas whose instance managers are too old to apply the settings.
	withOlderManager []string
	// notUpdated lists the replicas that have not received the current settings yet.
	notUpdated []string
}

// collectSettingReports merges the instance managers' reports on spec.serverSettings, so that a message can name a
// setting once for all replicas that ignore it for the same cause.
func collectSettingReports(running Running) settingReports {
	wanted := running.Server.Spec.ServerSettings

	reports := settingReports{replicasIgnoring: map[ag.IgnoredSetting][]string{}}
	for _, name := range running.Server.Replicas {
		switch manager := running.Managers[name]; {
		case manager.Reach == ag.ReachOK && manager.Level < ag.LevelDayTwo && len(wanted) > 0:
			reports.withOlderManager = append(reports.withOlderManager, name)
		case manager.Settings == nil:
			continue // the server is not running
		case manager.Settings.Digest != config.OptionsDigest(wanted):
			reports.notUpdated = append(reports.notUpdated, name)
		default:
			for _, setting := range manager.Settings.Ignored {
				reports.replicasIgnoring[setting] = append(reports.replicasIgnoring[setting], name)
				if !slices.Contains(reports.ignored, setting) {
					reports.ignored = append(reports.ignored, setting)
				}
			}
		}
	}

	return reports
}

// describeIgnoredSetting says why a value of spec.serverSettings is not in use on these replicas, and what to do.
func describeIgnoredSetting(running Running, setting ag.IgnoredSetting, replicas []string) string {
	names := strings.Join(replicas, ", ")
	switch setting.Cause {
	case ag.SettingUnknown:
		if setting.Detail != "" {
			return fmt.Sprintf("%q is no option of SQL Server on %s. A similar one is %q",
				setting.Name, names, setting.Detail)
		}

		return fmt.Sprintf("%q is no option of SQL Server on %s. The view sys.configurations has the names",
			setting.Name, names)
	case ag.SettingOutOfRange:
		return fmt.Sprintf("%q must be from %d to %d, and stays %d on %s",
			setting.Name, setting.Min, setting.Max, setting.Value, names)
	case ag.SettingNeedsRestart:
		return fmt.Sprintf("%q stays %d on %s until SQL Server restarts: %s",
			setting.Name, setting.Value, names, restartCommand(running, replicas))
	case ag.SettingChanged:
		return fmt.Sprintf("%q was changed to %d on %s with sp_configure, and stays so. "+
			"Put that value into the spec, or set the spec's value with sp_configure",
			setting.Name, setting.Value, names)
	case ag.SettingBlocked:
		return fmt.Sprintf("%q waits on %s, because RECONFIGURE also installs the pending value of %s. "+
			"Set that back, or install it: %s",
			setting.Name, names, setting.Detail, running.Server.SQLCommand(replicas[0], "RECONFIGURE"))
	case ag.SettingRefused:
	}

	if setting.Name == "" {
		return fmt.Sprintf("the instance manager of %s cannot check them: %s", names, setting.Detail)
	}

	return fmt.Sprintf("%q stays %d on %s, which refuses the new value: %s",
		setting.Name, setting.Value, names, setting.Detail)
}

// restartCommand returns the command that restarts these replicas. For a single replica of a group, it restarts only
// that one.
func restartCommand(running Running, replicas []string) string {
	if group := running.Server.Group; group != nil && group.Status.InitializationComplete && len(replicas) == 1 {
		return advice.For(group.Namespace, group.Name).RestartReplica(replicas[0])
	}

	return replacePodsCommand(running.Server, replicas)
}
