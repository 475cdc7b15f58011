package ag

// Settings is what an instance manager has found about spec.serverSettings on its server.
type Settings struct {
	// Digest identifies the settings that the instance manager has processed.
	Digest string `json:"digest,omitempty"`
	// Ignored are the settings whose value is not in use, sorted by name.
	Ignored []IgnoredSetting `json:"ignored,omitempty"`
}

// IgnoredSetting is an option of sp_configure whose value in use is not that of the spec.
type IgnoredSetting struct {
	Name  string       `json:"name"`
	Cause SettingCause `json:"cause"`
	// Value is the one that the server has instead.
	Value int64 `json:"value,omitempty"`
	// Min and Max are the range of the option.
	Min int64 `json:"min,omitempty"`
	Max int64 `json:"max,omitempty"`
	// Detail is a text whose meaning depends on the cause.
	Detail string `json:"detail,omitempty"`
}

// SettingCause says why a setting is not in use.
type SettingCause string

const (
	// SettingUnknown means that the server has no option of this name. Detail is a similar name, if there is one.
	SettingUnknown SettingCause = "Unknown"
	// SettingOutOfRange means that the value is not between Min and Max.
	SettingOutOfRange SettingCause = "OutOfRange"
	// SettingNeedsRestart means that the value is stored, and the server uses it from its next start.
	SettingNeedsRestart SettingCause = "NeedsRestart"
	// SettingChanged means that a person has set Value after the instance manager had set the spec's value.
	SettingChanged SettingCause = "Changed"
	// SettingBlocked means that RECONFIGURE would also apply a person's pending values. Detail names their options.
	SettingBlocked SettingCause = "Blocked"
	// SettingRefused means that the server or the instance manager has refused the value. Detail says why.
	SettingRefused SettingCause = "Refused"
)
