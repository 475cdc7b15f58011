package report

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/productkey"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// redactedMark replaces each secret.
const redactedMark = "[redacted]"

// minSecretLength is the length of the shortest value that is searched for literally. Shorter values
// occur as words in every text.
const minSecretLength = 5

// minKeyLineLength is the length from which one line of a multi-line value is a secret by itself.
const minKeyLineLength = 24

// Redactor removes secrets from texts in two ways. It replaces the values that it has learned from Secrets, in any
// common encoding. It also replaces whatever looks like a secret, known or not. In doubt it removes too much.
//
// Its methods are safe for concurrent use.
type Redactor struct {
	mu             sync.Mutex
	known          []string
	cachedReplacer *strings.Replacer
}

// Learn makes the redactor remove a value, in every form in which it may appear in a text.
func (r *Redactor) Learn(value []byte) {
	r.learnText(string(value))

	// The operator uses a key without its encoding and its quotes.
	if decoded, err := textfile.SecretToken(value); err == nil {
		r.learnText(decoded)
	}
}

// learnText adds a secret to the values that the redactor removes. It adds the plain text and each form in which a log
// may show it: base64, and escaped for a URL, T-SQL, a connection string or JSON.
func (r *Redactor) learnText(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	add := func(s string) {
		s = strings.TrimSpace(s)
		if len(s) >= minSecretLength && !slices.Contains(r.known, s) {
			r.known = append(r.known, s)
			r.cachedReplacer = nil
		}
	}

	forms := []string{text}
	if strings.Contains(strings.TrimSpace(text), "\n") { // The lines of a key may also appear separately.
		for line := range strings.SplitSeq(text, "\n") {
			if len(strings.TrimSpace(line)) >= minKeyLineLength && !strings.HasPrefix(line, "-----") {
				forms = append(forms, line)
			}
		}
	}

	for _, form := range append(forms, strings.TrimRight(text, "\r\n")) {
		if len(strings.TrimSpace(form)) < minSecretLength {
			continue
		}

		add(form)
		add(base64.StdEncoding.EncodeToString([]byte(form)))
		add(base64.RawURLEncoding.EncodeToString([]byte(form)))
		add(url.QueryEscape(form))
		add(url.PathEscape(form))
		add(strings.ReplaceAll(form, "'", "''"))
		add(strings.ReplaceAll(form, "]", "]]"))
		add(strings.ReplaceAll(form, "}", "}}"))

		if quoted, err := json.Marshal(form); err == nil {
			add(strings.Trim(string(quoted), `"`))
		}
	}
}

// LearnStoreKeys makes the redactor remove each key in the JSON credentials of a backup store. Learning the user's own
// Secret is not enough, because its values may have quotes around them, or it may be deleted.
func (r *Redactor) LearnStoreKeys(document []byte) {
	var credentials backup.Credentials
	if json.Unmarshal(document, &credentials) != nil {
		return
	}

	for _, key := range []string{
		credentials.AccessKeyID,
		credentials.SecretAccessKey,
		credentials.SessionToken,
		credentials.SASToken,
		string(credentials.ManifestKey),
	} {
		r.Learn([]byte(key))
	}
}

// knownValuesReplacer returns a replacer for all learned values. It is rebuilt only after a new value was learned.
func (r *Redactor) knownValuesReplacer() *strings.Replacer {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.cachedReplacer == nil {
		// The longest value comes first, because one secret may be part of another.
		slices.SortFunc(r.known, func(a, b string) int { return len(b) - len(a) })

		pairs := make([]string, 0, 2*len(r.known))
		for _, k := range r.known {
			pairs = append(pairs, k, redactedMark)
		}

		r.cachedReplacer = strings.NewReplacer(pairs...)
	}

	return r.cachedReplacer
}

// sensitiveWord matches the words that occur in the name of a secret.
const sensitiveWord = `(?:pass(?:word|wd|phrase|code)|pwd|secret|token|api[-_.]?key|access[-_.]?key|account[-_.]?key|private[-_.]?key|shared[-_.]?access|credentials?|authorization)`

var (
	// A private key in PEM, also one whose line ends were escaped or cut off.
	pemKey = regexp.MustCompile(
		`(?s)-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----.*?(?:-----END [A-Z0-9 ]*PRIVATE KEY-----|\z)`,
	)
	// The same in base64: "-----BEGIN" begins so, whatever follows.
	pemBase64 = regexp.MustCompile(`LS0tLS1CRUdJTi[A-Za-z0-9+/=_-]{20,}`)
	ageKey    = regexp.MustCompile(`(?i)AGE-SECRET-KEY-[A-Z0-9-]+`)
	jwt       = regexp.MustCompile(`\beyJ[A-Za-z0-9_-]{6,}\.[A-Za-z0-9_-]{6,}(?:\.[A-Za-z0-9_-]*)?`)
	bearer    = regexp.MustCompile(`(?i)\b(bearer|basic|negotiate)\s+[A-Za-z0-9+/=._~-]{6,}`)
	userinfo  = regexp.MustCompile(`://[^\s/@:"']*:[^\s/@"']+@`)
	// T-SQL: PASSWORD = N'x''y', ENCRYPTION BY PASSWORD = 'x', SECRET = 'x', PASSWORD = 0x01… HASHED.
	tsqlSecret = regexp.MustCompile(
		`(?is)\b(password|secret|identified\s+by)(\s*=?\s*)(N?'(?:''|[^'])*(?:'|\z)|0x[0-9a-f]+)`,
	)
	// A password's hash as SQL Server keeps it: 70 bytes, of which the first is its version.
	passwordHash = regexp.MustCompile(`(?:0x)?0[23]00[0-9A-Fa-f]{136}|A[gw][A-D][A-Za-z0-9+/]{91}==`)
	// SQL Server's name for a value in braces: PWD={a;b}}c}.
	bracedPassword = regexp.MustCompile(`(?i)\b(password|pwd)\s*=\s*\{(?:\}\}|[^}])*\}`)
	// Up to the semicolon in a connection string, blanks included.
	connectionStringPassword = regexp.MustCompile(`(?i)\b(password|pwd)(\s*=\s*)[^;"'\n\[]+;`)
	// ?sig=… of a shared access signature, and pass=….
	shortParameter = regexp.MustCompile(`(?i)\b(sig|pass)=[^&\s;,"']+`)
	// <password>x</password>
	xmlElement = regexp.MustCompile(`(?i)(<[\w:.-]*` + sensitiveWord + `[\w:.-]*>)[^<]+`)
	// The first line of a YAML block: password: |
	yamlBlockStart = regexp.MustCompile(`(?i)^(\s*(?:-\s+)?)["']?[\w.\-/]*` + sensitiveWord +
		`[\w.\-/]*["']?\s*:\s*[|>][-+0-9]*\s*$`)
	// key: value, key=value, "key":"value", key is value; the value quoted or to the next separator.
	keyValue = regexp.MustCompile(`(?i)(\\*["']?[\w.\-/]*` + sensitiveWord +
		`[\w.\-/]*\\*["']?)([ \t]*(?:[:=]|=>|\bis\b)[ \t]*)("(?:[^"\\]|\\.)*"|\\+"[^"]*"|'(?:''|[^'])*'|[^\s,;}&"'\]]+)`)
	// --password value, -P value.
	flagValue = regexp.MustCompile(`(?im)((?:^|\s)(?:--?[\w-]*` + sensitiveWord +
		`[\w-]*|-P))([ \t]+)([^\s"']+|"[^"]*"|'[^']*')`)
	// A key that only names where the secret is.
	referenceKey = regexp.MustCompile(
		`(?i)(ref|refs|name|names|key_?name|namespace|policy|missing|expiration\w*|seconds|type|path|version|count|class|accesskeys|tokens?\s*left)\\*["']?$`,
	)
	// Values that say nothing.
	harmlessValue = regexp.MustCompile(
		`^["']?(?:true|false|null|\{\}?|\[\]?|""|''|\d{1,4}|\[redacted\]|-|\?|<nil>|map\[)["']?$`,
	)
)

// RedactText returns text without the learned values and without anything that looks like a secret.
func (r *Redactor) RedactText(text []byte) []byte {
	s := r.knownValuesReplacer().Replace(string(bytes.ToValidUTF8(text, []byte("?"))))
	s = pemKey.ReplaceAllString(s, "[redacted private key]")
	s = productkey.Redact(s)
	s = ageKey.ReplaceAllString(s, redactedMark)
	s = pemBase64.ReplaceAllString(s, redactedMark)
	s = passwordHash.ReplaceAllString(s, redactedMark)
	s = jwt.ReplaceAllString(s, redactedMark)
	s = bearer.ReplaceAllString(s, "$1 "+redactedMark)
	s = userinfo.ReplaceAllString(s, "://"+redactedMark+"@")
	s = redactYAMLBlocks(s)
	s = xmlElement.ReplaceAllString(s, "$1"+redactedMark)
	s = shortParameter.ReplaceAllString(s, "$1="+redactedMark)
	s = bracedPassword.ReplaceAllString(s, "$1="+redactedMark)
	s = tsqlSecret.ReplaceAllString(s, "$1$2"+redactedMark)
	s = connectionStringPassword.ReplaceAllString(s, "$1$2"+redactedMark+";")
	s = flagValue.ReplaceAllString(s, "$1$2"+redactedMark)
	s = keyValue.ReplaceAllStringFunc(s, redactPair)

	return []byte(s)
}

// redactYAMLBlocks replaces the content of each YAML block scalar whose key names a secret. The content is the
// following lines that are blank or indented deeper than the key.
func redactYAMLBlocks(s string) string {
	if !strings.Contains(s, "|") && !strings.Contains(s, ">") {
		return s
	}

	lines := strings.SplitAfter(s, "\n")
	var b strings.Builder
	for i := 0; i < len(lines); i++ {
		b.WriteString(lines[i])

		match := yamlBlockStart.FindStringSubmatch(strings.TrimRight(lines[i], "\r\n"))
		if match == nil {
			continue
		}

		keyIndent := len(match[1])
		for i+1 < len(lines) && (strings.TrimSpace(lines[i+1]) == "" || indentWidth(lines[i+1]) > keyIndent) {
			i++
		}

		b.WriteString(strings.Repeat(" ", keyIndent+2) + redactedMark + "\n")
	}

	return b.String()
}

func indentWidth(line string) int { return len(line) - len(strings.TrimLeft(line, " \t")) }

// redactPair redacts the value in a text such as password="x" that the pattern keyValue has matched, and keeps the
// quotes. It leaves the pair unchanged if the key only refers to a secret, as secretName does, or if the value is
// harmless, such as true.
func redactPair(pair string) string {
	match := keyValue.FindStringSubmatch(pair)
	if match == nil {
		return pair
	}

	key := match[1]
	separator := match[2]
	value := match[3]

	if referenceKey.MatchString(key) || harmlessValue.MatchString(value) {
		return pair
	}

	// The pattern ends a value before "]", so it matches the mark of an earlier pass without its last character.
	alreadyRedacted := value+"]" == redactedMark
	// The API server refuses a request with "secrets is forbidden:", which only looks like a pair.
	isAPIRefusal := separator+value == " is forbidden:"

	if alreadyRedacted || isAPIRefusal {
		return pair
	}

	quote := ""
	switch {
	case strings.HasPrefix(value, `\`): // an escaped quote, as in JSON inside a string
		quote = value[:strings.Index(value, `"`)+1]
	case strings.HasPrefix(value, `"`), strings.HasPrefix(value, `'`):
		quote = value[:1]
	}

	return key + separator + quote + redactedMark + quote
}

// nonSecretEnvVars returns the environment variables whose values a report needs and that hold no secret.
func nonSecretEnvVars() []string {
	return []string{
		"POD_NAME", "POD_NAMESPACE", "POD_UID", "POD_IP", "NODE_NAME", "TZ", "ACCEPT_EULA", "MSSQL_PID",
		"MSSQL_TCP_PORT", "MSSQL_ENABLE_HADR",
		"MSSQL_AGENT_ENABLED", "MSSQL_MEMORY_LIMIT_MB", "MSSQL_LCID", "MSSQL_COLLATION", "GOMAXPROCS", "GOMEMLIMIT",
		"OPERATOR_IMAGE",
	}
}

// RedactObject redacts, in place, the fields of an API object that may hold a secret: the data of Secrets, the
// values of environment variables, the annotations of other tools, the last applied configuration (a copy
// of everything), and the managed fields.
func (r *Redactor) RedactObject(object *unstructured.Unstructured) {
	unstructured.RemoveNestedField(object.Object, "metadata", "managedFields")

	if object.GetKind() == "Secret" {
		for _, field := range []string{"data", "stringData"} {
			data, _, _ := unstructured.NestedMap(object.Object, field)
			for key := range data {
				data[key] = redactedMark
			}

			if len(data) > 0 {
				object.Object[field] = data
			}
		}
	}

	redactFields(object.Object)
}

// redactFields walks an unstructured value and redacts annotations, environment variables and stringData at any depth.
func redactFields(v any) {
	switch node := v.(type) {
	case map[string]any:
		for key, value := range node {
			switch key {
			case "annotations", "podAnnotations":
				redactAnnotations(value)
			case "env", "additionalEnvVars":
				redactEnvVars(value)
			case "stringData":
				node[key] = redactedMark
			}

			redactFields(value)
		}
	case []any:
		for _, item := range node {
			redactFields(item)
		}
	}
}

// redactAnnotations redacts, in place, the annotations of other tools, which may hold secrets. Those of this operator
// and of Kubernetes stay, except the last applied configuration, which is a copy of the whole object.
func redactAnnotations(v any) {
	annotations, ok := v.(map[string]any)
	if !ok {
		return
	}

	for key := range annotations {
		domain, name, _ := strings.Cut(key, "/")
		isOurs := domain == "kubectl-mssql.io"
		isKubernetes := domain == "kubernetes.io" ||
			strings.HasSuffix(domain, ".kubernetes.io") ||
			strings.HasSuffix(domain, ".k8s.io")

		isThirdParty := !isOurs && !isKubernetes
		if isThirdParty || name == "last-applied-configuration" {
			annotations[key] = redactedMark
		}
	}
}

// redactEnvVars redacts the values in a list of environment variables, except those of nonSecretEnvVars.
func redactEnvVars(v any) {
	list, ok := v.([]any)
	if !ok {
		return
	}

	for _, item := range list {
		variable, ok := item.(map[string]any)
		if !ok {
			continue
		}

		name, _ := variable["name"].(string)
		if value, has := variable["value"]; has && value != "" && !slices.Contains(nonSecretEnvVars(), name) {
			variable["value"] = redactedMark
		}
	}
}
