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

// redactedMark stands where a secret was.
const redactedMark = "[redacted]"

// minSecretLength secret value that is looked for literally: shorter ones are words of every text.
const minSecretLength = 5

// Redactor takes secrets out of texts in two ways: values that are known, because the
// Secrets could be read, are replaced wherever and however they stand; what looks like a
// secret is replaced whether it is known or not. It errs on the side of taking too much.
//
// Its methods may be called from any goroutine.
type Redactor struct {
	mu             sync.Mutex
	known          []string
	cachedReplacer *strings.Replacer
}

// Learn makes a value known in every form in which it may stand in a text.
func (r *Redactor) Learn(value []byte) {
	r.learnText(string(value))

	// The operator uses a key without its encoding and its quotes.
	if decoded, err := textfile.SecretToken(value); err == nil {
		r.learnText(decoded)
	}
}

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
	if strings.Contains(strings.TrimSpace(text), "\n") { // a key: its lines may stand alone
		for line := range strings.SplitSeq(text, "\n") {
			if len(strings.TrimSpace(line)) >= 24 && !strings.HasPrefix(line, "-----") {
				forms = append(forms, line)
			}
		}
	}

	for _, f := range append(forms, strings.TrimRight(text, "\r\n")) {
		if len(strings.TrimSpace(f)) < minSecretLength {
			continue
		}

		add(f)
		add(base64.StdEncoding.EncodeToString([]byte(f)))
		add(base64.RawURLEncoding.EncodeToString([]byte(f)))
		add(url.QueryEscape(f))
		add(url.PathEscape(f))
		add(strings.ReplaceAll(f, "'", "''"))
		add(strings.ReplaceAll(f, "]", "]]"))
		add(strings.ReplaceAll(f, "}", "}}"))

		if q, err := json.Marshal(f); err == nil {
			add(strings.Trim(string(q), `"`))
		}
	}
}

// LearnStoreKeys makes each key in the credentials of a backup store known. They can differ from the values in the
// user's Secret, which may have quotes around them or may be gone.
func (r *Redactor) LearnStoreKeys(document []byte) {
	var c backup.Credentials
	if json.Unmarshal(document, &c) != nil {
		return
	}

	for _, key := range []string{c.AccessKeyID, c.SecretAccessKey, c.SessionToken, c.SASToken, string(c.ManifestKey)} {
		r.Learn([]byte(key))
	}
}

func (r *Redactor) knownValuesReplacer() *strings.Replacer {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.cachedReplacer == nil {
		// The longest first: one secret may be part of another.
		slices.SortFunc(r.known, func(a, b string) int { return len(b) - len(a) })

		pairs := make([]string, 0, 2*len(r.known))
		for _, k := range r.known {
			pairs = append(pairs, k, redactedMark)
		}

		r.cachedReplacer = strings.NewReplacer(pairs...)
	}

	return r.cachedReplacer
}

// sensitiveWord are words that name a secret.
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

// Text is the text without what is known or looks like a secret.
func (r *Redactor) Text(text []byte) []byte {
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

// redactYAMLBlocks empties YAML blocks under a key that names a secret: the lines below it that
// are indented deeper.
func redactYAMLBlocks(s string) string {
	if !strings.Contains(s, "|") && !strings.Contains(s, ">") {
		return s
	}

	lines := strings.SplitAfter(s, "\n")
	var b strings.Builder
	for i := 0; i < len(lines); i++ {
		b.WriteString(lines[i])

		m := yamlBlockStart.FindStringSubmatch(strings.TrimRight(lines[i], "\r\n"))
		if m == nil {
			continue
		}

		depth := len(m[1])
		for i+1 < len(lines) && (strings.TrimSpace(lines[i+1]) == "" || indentWidth(lines[i+1]) > depth) {
			i++
		}

		b.WriteString(strings.Repeat(" ", depth+2) + redactedMark + "\n")
	}

	return b.String()
}

func indentWidth(line string) int { return len(line) - len(strings.TrimLeft(line, " \t")) }

func redactPair(pair string) string {
	m := keyValue.FindStringSubmatch(pair)
	if m == nil || referenceKey.MatchString(m[1]) || harmlessValue.MatchString(m[3]) {
		return pair
	}

	// A value ends before "]", also a mark of an earlier pass. "secrets is forbidden:" is how the API
	// server refuses a request.
	if m[3]+"]" == redactedMark || m[2]+m[3] == " is forbidden:" {
		return pair
	}

	quote := ""
	switch {
	case strings.HasPrefix(m[3], `\`):
		quote = m[3][:strings.Index(m[3], `"`)+1]
	case strings.HasPrefix(m[3], `"`), strings.HasPrefix(m[3], `'`):
		quote = m[3][:1]
	}

	return m[1] + m[2] + quote + redactedMark + quote
}

// nonSecretEnvVars are those whose values a report needs and that hold no secret.
func nonSecretEnvVars() []string {
	return []string{
		"POD_NAME", "POD_NAMESPACE", "POD_UID", "POD_IP", "NODE_NAME", "TZ", "ACCEPT_EULA", "MSSQL_PID",
		"MSSQL_TCP_PORT", "MSSQL_ENABLE_HADR",
		"MSSQL_AGENT_ENABLED", "MSSQL_MEMORY_LIMIT_MB", "MSSQL_LCID", "MSSQL_COLLATION", "GOMAXPROCS", "GOMEMLIMIT",
		"OPERATOR_IMAGE",
	}
}

// Object takes out of an API object what may hold a secret by its place: data of
// Secrets, values of environment variables, annotations of other tools (among them the
// last applied configuration, a copy of everything), managed fields. The object is changed.
func (r *Redactor) Object(u *unstructured.Unstructured) {
	unstructured.RemoveNestedField(u.Object, "metadata", "managedFields")

	if u.GetKind() == "Secret" {
		for _, field := range []string{"data", "stringData"} {
			m, _, _ := unstructured.NestedMap(u.Object, field)
			for k := range m {
				m[k] = redactedMark
			}

			if len(m) > 0 {
				u.Object[field] = m
			}
		}
	}

	redactFields(u.Object)
}

func redactFields(v any) {
	switch x := v.(type) {
	case map[string]any:
		for key, value := range x {
			switch key {
			case "annotations", "podAnnotations":
				redactAnnotations(value)
			case "env", "additionalEnvVars":
				redactEnvVars(value)
			case "stringData":
				x[key] = redactedMark
			}

			redactFields(value)
		}
	case []any:
		for _, e := range x {
			redactFields(e)
		}
	}
}

func redactAnnotations(v any) {
	m, ok := v.(map[string]any)
	if !ok {
		return
	}

	for key := range m {
		domain, name, _ := strings.Cut(key, "/")
		known := domain == "kubectl-mssql.io" ||
			domain == "kubernetes.io" ||
			strings.HasSuffix(domain, ".kubernetes.io") ||
			strings.HasSuffix(domain, ".k8s.io")
		if !known || name == "last-applied-configuration" {
			m[key] = redactedMark
		}
	}
}

func redactEnvVars(v any) {
	list, ok := v.([]any)
	if !ok {
		return
	}

	for _, e := range list {
		m, ok := e.(map[string]any)
		if !ok {
			continue
		}

		name, _ := m["name"].(string)
		if value, has := m["value"]; has && value != "" && !slices.Contains(nonSecretEnvVars(), name) {
			m["value"] = redactedMark
		}
	}
}
