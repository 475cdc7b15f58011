package config

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// OptionKey returns the name by which an option of sp_configure is compared: in lower case, and without its unit.
// Microsoft's documentation writes "fill factor" for the option "fill factor (%)".
func OptionKey(name string) string {
	key := strings.Join(strings.Fields(strings.ToLower(name)), " ")
	if strings.HasSuffix(key, " bandwidth (min)") { // here (min) means minimum, and elsewhere minutes
		return key
	}

	for _, unit := range []string{" (mb)", " (kb)", " (b)", " (s)", " (min)", " (%)"} {
		key = strings.TrimSuffix(key, unit)
	}

	return key
}

// UsableOptions returns the values of spec.serverSettings that the instance managers set, by [OptionKey]. It leaves out
// the options that the operator owns or that can make a server unusable, and returns the reason for each in leftOut. It
// does not check that an option exists or that its value is in range, because only a server knows that.
func UsableOptions(settings map[string]int32) (usable map[string]int64, leftOut []string) {
	usable = map[string]int64{}
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		key := OptionKey(name)

		value := settings[name]
		why := whyOptionIsRefused(key, value)
		for otherName, otherValue := range settings {
			if otherValue != value && OptionKey(otherName) == key {
				why = "the spec has this option twice, with different values"
			}
		}

		if why != "" {
			leftOut = append(leftOut, fmt.Sprintf("%.50q is left out: %s", name, why))
			continue
		}

		usable[key] = int64(value)
	}

	return usable, leftOut
}

const (
	// longestOption is the length of sys.configurations.name.
	longestOption = 35
	// minConnections and minCostLimit leave room for the sessions and the queries of operator and instance manager.
	minConnections, minCostLimit = 100, 100
	// largestPacket is the largest packet of an encrypted connection, in bytes.
	largestPacket = 16383
	// implicitTransactions is the bit of SET IMPLICIT_TRANSACTIONS in the option "user options".
	implicitTransactions = 2
)

// whyOptionIsRefused returns why the instance manager must not give an option of sp_configure this value, or "" if it
// may. key is the name of the option in lower case, without its unit.
func whyOptionIsRefused(key string, value int32) string {
	switch {
	case len(key) > longestOption:
		return "no option has such a long name"
	case key == "max server memory", key == "min server memory":
		return "the operator derives the memory of SQL Server from resources.limits.memory, " +
			"or from memory.memorylimitmb in mssqlConf"
	case key == "show advanced options":
		return "the instance manager turns it on when it needs it"
	case key == "agent xps":
		return "SQL Server Agent sets it. Use sqlagent.enabled in mssqlConf"
	case value == 0: // The value 0 turns off each of the options below, so it is always safe.
		return ""
	case key == "user connections" && value < minConnections,
		key == "query governor cost limit" && value < minCostLimit:
		return "a value below 100 can lock out the operator. Use 0, or at least 100"
	case key == "network packet size" && value > largestPacket:
		return "encrypted connections fail with more than 16383 bytes"
	case key == "user options" && value&implicitTransactions != 0:
		return "with IMPLICIT_TRANSACTIONS (2), the operator's statements may stay uncommitted. " +
			"Set it in the application's sessions"
	}

	return whyOptionIsDeprecated(key)
}

// whyOptionIsDeprecated returns why a deprecated option is not set and what to use instead, or "" for any other option.
// These options can stop a server or do nothing (docs/contributing/sqlserver-facts.md, section 7.9).
func whyOptionIsDeprecated(key string) string {
	switch key {
	case "affinity mask", "affinity64 mask", "affinity i/o mask", "affinity64 i/o mask":
		return "it is deprecated, and the next node may have other processors. Use resources.limits.cpu, " +
			"or ALTER SERVER CONFIGURATION"
	case "c2 audit mode":
		return `it is deprecated, and stops the server when its volume is full. ` +
			`Its successor is "common criteria compliance enabled"`
	case "allow updates":
		return "it is obsolete, and makes every RECONFIGURE fail"
	case "locks", "open objects", "set working set size", "priority boost", "lightweight pooling":
		return "it is deprecated, and has no successor. Remove it"
	}

	return ""
}

// OptionsDigest identifies the value of spec.serverSettings. It is empty if there are no settings.
func OptionsDigest(settings map[string]int32) string {
	if len(settings) == 0 {
		return ""
	}

	sum := sha256.Sum256(fmt.Appendf(nil, "%#v", settings)) // fmt sorts the keys

	return hex.EncodeToString(sum[:8])
}
