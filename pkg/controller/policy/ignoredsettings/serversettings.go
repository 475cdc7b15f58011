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
func checkServerSettings(running Running) []string {
	spec := running.Server.Spec.ServerSettings
	_, messages := config.UsableOptions(spec)
	var withOlderManager, notUpdated []string

	var findings []ag.IgnoredSetting
	replicasByFinding := map[ag.IgnoredSetting][]string{}
	for _, name := range running.Server.Replicas {
		switch manager := running.Managers[name]; {
		case manager.Reach == ag.ReachOK && manager.Level < ag.LevelDayTwo && len(spec) > 0:
			withOlderManager = append(withOlderManager, name)
		case manager.Settings == nil: // the server is not running
		case manager.Settings.Digest != config.OptionsDigest(spec):
			notUpdated = append(notUpdated, name)
		default:
			for _, setting := range manager.Settings.Ignored {
				replicasByFinding[setting] = append(replicasByFinding[setting], name)
				if !slices.Contains(findings, setting) {
					findings = append(findings, setting)
				}
			}
		}
	}

	for _, setting := range findings {
		messages = append(messages, describeIgnoredSetting(running, setting, replicasByFinding[setting]))
	}

	if more := len(messages) - maxFindings; more > 0 {
		messages = append(messages[:maxFindings], fmt.Sprintf("%d more are not in use", more))
	}

	if len(withOlderManager) > 0 {
		messages = append(messages, fmt.Sprintf("the instance manager of %s is older and sets none. To replace it: %s",
			strings.Join(withOlderManager, ", "), replacePodsCommand(running.Server, withOlderManager)))
	}

	if len(notUpdated) > 0 {
		messages = append(messages, fmt.Sprintf(
			"the last change has not reached %s yet. That takes up to two minutes, and waits during a pause",
			strings.Join(notUpdated, ", "),
		))
	}

	for i := range messages {
		messages[i] = "serverSettings: " + messages[i]
	}

	return messages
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
