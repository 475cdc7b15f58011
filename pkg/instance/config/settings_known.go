package config

import (
	"maps"
	"slices"
	"strings"
)

// documentedSettings returns the keys that Microsoft documents for mssql.conf, by section
// (docs/contributing/sqlserver-facts.md, section 7.3).
func documentedSettings() map[string]string {
	return map[string]string{
		"bulkadmin": "allowedpathslist",
		"control":   "alternatewritethrough hestacksize stoponguestprocessfault writethrough",
		"coredump":  "captureminiandfull coredumptype disablecoredump",
		"distributedtransaction": "allowonlysecurerpccalls fallbacktounsecurerpcifnecessary maxlogsize " +
			"memorybuffersize servertcpport " +
			"trace_cm trace_contact trace_gateway trace_log trace_misc trace_proxy trace_svc trace_trace " +
			"trace_util trace_xa " +
			"tracefilepath turnoffrpcsecurity",
		"errorlog":      "numerrorlogs",
		"eula":          "accepteula accepteulaml",
		"extensibility": "datadirectories outboundnetworkaccess",
		"filelocation": "defaultbackupdir defaultdatadir defaultdumpdir defaultlogdir errorlogfile machinekeyfile " +
			"masterdatafile " +
			"masterlogfile",
		"hadr":     "hadrenabled",
		"language": "lcid",
		"memory":   "disablememorypressure enablecontainersharedmemory memory_optimized memorylimitmb",
		"network": "aadauthenticationendpoint aadcertificatefilepath aadclientcertblacklist aadclientid " +
			"aadfederationmetadataendpoint " +
			"aadgraphapiendpoint aadgraphendpoint aadissuerurl aadmsgraphendpoint aadonbehalfofauthority " +
			"aadprimarytenant aadsendx5c " +
			"aadserveradminname aadserveradminsid aadserveradmintype aadserviceprincipalname " +
			"aadserviceprincipalnamenoslash aadstsurl " +
			"disablesssd enablekdcfromkrb5conf forceencryption forcesecureldap forcestrict ipaddress " +
			"ipv6dnsrecordslimit " +
			"kerberoscredupdatefrequency kerberoskeytabfile ldaphostcanon privilegedadaccount rpcport tcpport " +
			"tlscert tlsciphers tlskey " +
			"tlsprotocols trustedexternaldomains",
		"passwordpolicy": "passwordhistorylength passwordmaximumage passwordminimumage passwordminimumlength",
		"sqlagent": "databasemailprofile enabled errorlogfile errorlogginglevel jobhistorymaxrows " +
			"jobhistorymaxrowsperjob " +
			"startupwaitforalldb",
		"sqlconnector": "logginglevel",
		"telemetry":    "customerfeedback userrequestedlocalauditdirectory",
		"wmi":          "enabled recheck",
	}
}

// UndocumentedSettings returns the keys of spec.mssqlConf that Microsoft does not document. They are still written to
// mssql.conf, because a newer SQL Server may support them.
func UndocumentedSettings(conf map[string]string) []string {
	documented := documentedSettings()
	var undocumented []string
	for _, key := range slices.Sorted(maps.Keys(conf)) {
		section, name, _ := strings.Cut(strings.ToLower(key), ".")
		if section == "traceflag" && strings.HasPrefix(name, "traceflag") {
			continue // users choose the numbers of these keys
		}

		if !slices.Contains(strings.Fields(documented[section]), name) {
			undocumented = append(undocumented, key)
		}
	}

	return undocumented
}

// CurrentSettingName returns the present name of a setting that Microsoft has documented under another one, or "".
func CurrentSettingName(key string) string {
	return map[string]string{
		"network.enablekdcfromkrb5": "network.enablekdcfromkrb5conf",
		"sqlagent.errorfile":        "sqlagent.errorlogfile",
	}[strings.ToLower(key)]
}
