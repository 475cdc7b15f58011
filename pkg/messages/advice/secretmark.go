package advice

import "strings"

// The commands in this file never print the value or pass it as an argument, and a second run changes nothing.

// RemoveMarkFromSecret returns a shell pipeline that removes the UTF-8 byte order mark from one key of a Secret. The
// pipeline edits the value in base64, where the mark is "77u/".
func RemoveMarkFromSecret(namespace, name, key string) string {
	return joinPipeline(
		kubectlCommand(namespace, "get secret", name)+" -o json",
		`sed 's|"`+key+`": "77u/|"`+key+`": "|'`,
		kubectlCommand(namespace, "replace -f -"),
	)
}

// ConvertSecretFromUTF16 returns a shell pipeline that converts one key of a Secret from UTF-16 to UTF-8. The pipeline
// is safe to run twice: its grep passes only base64 that begins with a slash, as both byte order marks of UTF-16 do and
// UTF-8 never does.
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
