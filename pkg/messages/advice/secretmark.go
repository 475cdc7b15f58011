package advice

import "strings"

// The commands in this file never print the value or pass it as an argument, and a second run changes nothing.

// RemoveMarkFromSecret removes the byte order mark of UTF-8 from a key of a Secret. In base64, the mark is "77u/".
func RemoveMarkFromSecret(namespace, name, key string) string {
	return joinPipeline(
		kubectlCommand(namespace, "get secret", name)+" -o json",
		`sed 's|"`+key+`": "77u/|"`+key+`": "|'`,
		kubectlCommand(namespace, "replace -f -"),
	)
}

// ConvertSecretFromUTF16 converts a key of a Secret from UTF-16 with a byte order mark to UTF-8 without one. In
// base64, both marks of UTF-16 begin with a slash, and no text in UTF-8 does.
func ConvertSecretFromUTF16(namespace, name, key string) string {
	return joinPipeline(
		kubectlCommand(namespace, "get secret", name)+" -o jsonpath='{.data."+strings.ReplaceAll(key, ".", `\.`)+"}'",
		"grep '^/'",
		"base64 -d",
		"iconv -f UTF-16 -t UTF-8",
		"base64",
		`tr -d '\n'`,
		`sed 's|..*|{"data":{"`+key+`":"&"}}|'`,
		kubectlCommand(namespace, "patch secret", name)+" --patch-file /dev/stdin",
	)
}

func joinPipeline(commands ...string) string { return strings.Join(commands, " | ") }
