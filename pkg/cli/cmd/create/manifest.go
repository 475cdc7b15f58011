package create

import (
	"bytes"
	"fmt"
	"strings"
	"text/template"
	"time"

	"sigs.k8s.io/yaml"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/volumeflags"
)

// serverOptions are the flags that both kinds share.
type serverOptions struct {
	Name, Namespace string
	AcceptEULA      bool
	Image           string
	PullPolicy      string
	PullSecrets     []string
	NodeSelector    map[string]string
	Edition         string
	Moves           bool   // --move-on-node-loss
	Window          string // --restart-window
	WindowLength    time.Duration
	Storage         string
	StorageClass    string
	MaxStorage      *resource.Quantity
	Volumes         []volumeflags.VolumeRequest // besides the data volume
	Memory, CPU     string
	CPULimit        string // none when empty
	SASecret        string // name or name/key
	Backup          *v1alpha1.BackupSpec
	Encryption      *v1alpha1.EncryptionSpec
	RestoreFrom     *v1alpha1.ServerRestoreFrom
	IgnoredArchive  string
	Protected       bool // --deletion-protection
}

func (o serverOptions) saName() string { name, _, _ := strings.Cut(o.SASecret, "/"); return name }

func (o serverOptions) saKey() string {
	if _, key, ok := strings.Cut(o.SASecret, "/"); ok {
		return key
	}

	return v1alpha1.SAPasswordKey
}

// SAName returns the name of the Secret of --sa-secret, for the template.
func (o serverOptions) SAName() string { return o.saName() }

// SAKey returns the key in the Secret of --sa-secret, for the template.
func (o serverOptions) SAKey() string { return o.saKey() }

// groupOptions are the flags of a group, and the data of its template. An instance uses only the embedded
// serverOptions.
type groupOptions struct {
	serverOptions
	Replicas  int
	Async     int
	Witness   bool
	Contained bool
	Readable  bool
	Databases []string
	Profile   string
	Required  string // durability
	Preferred []string
}

// replica is one row of the manifest.
type replica struct{ Mode, Failover, Edition, Comment string }

// ReplicaList returns the entries of spec.replicas for the manifest's template: the synchronous replicas, then the
// asynchronous ones, then the witness.
func (o groupOptions) ReplicaList() []replica {
	var list []replica
	for i := range o.Replicas - o.Async {
		comment := ""
		if i == 0 {
			comment = "the first primary"
		}

		list = append(list, replica{
			Mode:     string(v1alpha1.SynchronousCommit),
			Failover: string(v1alpha1.FailoverAutomatic),
			Comment:  comment,
		})
	}

	for range o.Async {
		list = append(list, replica{
			Mode:     string(v1alpha1.AsynchronousCommit),
			Failover: string(v1alpha1.FailoverManual),
			Comment:  "never promoted automatically",
		})
	}

	if o.Witness {
		list = append(list, replica{
			Mode:     string(v1alpha1.ConfigurationOnly),
			Failover: string(v1alpha1.FailoverManual),
			Edition:  string(o.witnessEdition()),
			Comment:  "stores only the configuration: the third vote",
		})
	}

	return list
}

// ServerImage is the default of spec.image, which create writes out. Its tag is fixed: with a moving tag, the replicas
// of one group could run different builds, and a recreated pod could upgrade its databases unasked.
const ServerImage = "mcr.microsoft.com/mssql/server:2025-CU11-ubuntu-24.04"

const serverTemplate = `{{define "server"}}  # You accept Microsoft's license terms for SQL Server.
  acceptEula: "Y"
  edition: {{.Edition}}
{{- if .Protected}}
  deletionProtection: true    # set it to false before you delete this resource
{{- end}}
{{- if .Image}}
  image: {{q .Image}}
{{- else}}
  image: ` + ServerImage + `    # a fixed cumulative update: all replicas run the same build
{{- end}}
{{- if .PullPolicy}}
  imagePullPolicy: {{.PullPolicy}}
{{- end}}
{{- if .PullSecrets}}
  imagePullSecrets:    # for the images of SQL Server and the operator
{{- range .PullSecrets}}
    - name: {{q .}}
{{- end}}
{{- end}}
{{- if .NodeSelector}}
  nodeSelector:
{{- range $label, $value := .NodeSelector}}
    {{q $label}}: {{q $value}}
{{- end}}
{{- end}}
{{- if .SASecret}}
  saPasswordSecretRef:
    name: {{q .SAName}}
    key: {{q .SAKey}}
{{- else}}
  # saPasswordSecretRef: {name: my-secret, key: SA_PASSWORD}    # default: {{.Name}}-sa is created
{{- end}}
  storage:
    dataVolumeSize: {{q .Storage}}    # can grow later, not shrink
{{- if .StorageClass}}
    storageClassName: {{q .StorageClass}}
{{- end}}
{{- if .MaxStorage}}
    growth: {maxSize: {{q .MaxStorage.String}}}    # the operator expands the volumes up to this size
{{- end}}
{{- if .Volumes}}
    volumes:
{{- range .Volumes}}
      {{.Kind}}:
        size: {{q .Size.String}}
{{- if .MaxSize}}
        maxSize: {{q .MaxSize.String}}
{{- end}}
{{- if .Class}}
        storageClassName: {{q .Class}}
{{- end}}
{{- end}}
{{- end}}
    reclaimPolicy: Retain
  resources:
    requests:
      memory: {{q .Memory}}
      cpu: {{q .CPU}}
    limits:
      memory: {{q .Memory}}    # SQL Server's own limit follows from this one
{{- if .CPULimit}}
      cpu: {{q .CPULimit}}
{{- end}}
{{- if .Backup}}
  backup:    # can change later without a restart
{{- range .BackupLines}}
    {{.}}
{{- end}}
{{- else}}
  # backup: {store: {s3: {bucket: my-bucket, credentialsSecretRef: {name: my-keys}}}}    # default: no backups
{{- end}}
{{- if .Encryption}}
  encryption:    # TDE; removing a name decrypts nothing
    databases:
{{- range .Encryption.Databases}}
      - {{q .}}
{{- end}}
{{- end}}
{{- if .RestoreFrom}}
  restoreFrom:    # acts once, on empty volumes; can be removed later, but not changed
{{- range .RestoreLines}}
    {{.}}
{{- end}}
{{- end}}
  # mssqlConf: {sqlagent.enabled: "true"}
{{end}}`

const groupTemplate = `apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerAvailabilityGroup
metadata:
  name: {{.Name}}    # the servers are {{.ReplicaName 0}}, {{.ReplicaName 1}}, …
  namespace: {{.Namespace}}
{{- if .IgnoredArchive}}
  annotations: {kubectl-mssql.io/ignore-newer-archive: {{q .IgnoredArchive}} }
{{- end}}
spec:
{{template "server" .}}  replicas:
{{- range .ReplicaList}}
    - availabilityMode: {{.Mode}}{{if .Comment}}    # {{.Comment}}{{end}}
      failoverMode: {{.Failover}}
{{- if .Edition}}
      edition: {{.Edition}}    # free; cannot be changed
{{- end}}
{{- if and $.Readable (ne .Mode "ConfigurationOnly")}}
      readableSecondary: true
{{- end}}
{{- end}}
{{- if .Contained}}
  contained: true    # the group has its own master and msdb; cannot be changed
{{- end}}
{{- if .Databases}}
  # Created if missing, backed up once, added to the group and seeded.
  databases:
{{- range .Databases}}
    - name: {{q .}}
{{- end}}
{{- else}}
  # databases: [{name: orders}]
{{- end}}
{{- if .IsBasic}}
  # Commits wait for the secondary while it is synchronized. Standard edition has no other durability.
{{- else}}
  # Preferred: commits wait for half of the secondaries, for fewer if they are down. Required: never for fewer.
{{- end}}
  durability: {{.Required}}
{{- if .Preferred}}
  preferredPrimaries:    # the first one that can take over without data loss becomes the primary
{{- range .Preferred}}
    - {{q .}}
{{- end}}
{{- end}}
  automaticFailover:
    enabled: true
    healthThreshold: system    # system, resource or query_processing
    timing:
      profile: {{.Profile}}    # Fast detects a failed node sooner, Tolerant allows longer interruptions
  preStopFailover:
    enabled: true
    timeoutSeconds: 30
  listener:
    serviceType: ClusterIP    # writes: {{.Name}}-rw
  readOnlyListener:
    serviceType: ClusterIP    # reads: {{.Name}}-ro
`

const instanceTemplate = `apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerInstance
metadata:
  name: {{.Name}}    # the server is {{.Name}}-0
  namespace: {{.Namespace}}
{{- if .IgnoredArchive}}
  annotations: {kubectl-mssql.io/ignore-newer-archive: {{q .IgnoredArchive}} }
{{- end}}
spec:
{{template "server" .}}  service:
    serviceType: ClusterIP
{{- if .Moves}}
  nodeLoss:
    action: Move
{{- end}}
{{- if .Window}}
  restartWindow:    # changes that need a restart wait for it
    schedule: {{q .Window}}    # in UTC, unless you set timezone
    durationSeconds: {{.WindowSeconds}}
{{- end}}
`

// renderManifest executes the template of a group or an instance, which includes serverTemplate.
func renderManifest(text string, data any) ([]byte, error) {
	parsed, err := template.New("manifest").Funcs(template.FuncMap{"q": quoteYAML}).Parse(serverTemplate)
	if err != nil {
		return nil, fmt.Errorf("parse the manifest's template: %w", err)
	}

	if parsed, err = parsed.New("main").Parse(text); err != nil {
		return nil, fmt.Errorf("parse the manifest's template: %w", err)
	}

	var out bytes.Buffer
	if err := parsed.Execute(&out, data); err != nil {
		return nil, fmt.Errorf("write the manifest: %w", err)
	}

	return out.Bytes(), nil
}

// quoteYAML returns s as a YAML string on one line, so that no value can change the structure of the manifest.
func quoteYAML(s string) (string, error) {
	marshaled, err := yaml.Marshal(s)
	if err != nil {
		return "", err
	}

	scalar := strings.TrimSuffix(string(marshaled), "\n")
	if strings.Contains(scalar, "\n") { // a block scalar: fall back to JSON, which YAML contains
		return fmt.Sprintf("%q", s), nil
	}

	return scalar, nil
}

// groupManifest returns the commented manifest of a group, and the same as an object.
func (o groupOptions) groupManifest() ([]byte, *v1alpha1.SQLServerAvailabilityGroup, error) {
	text, err := renderManifest(groupTemplate, o)
	if err != nil {
		return nil, nil, err
	}

	var group v1alpha1.SQLServerAvailabilityGroup
	if err := yaml.UnmarshalStrict(text, &group); err != nil {
		return nil, nil, fmt.Errorf("the manifest does not parse: %w", err)
	}

	return text, &group, nil
}

// instanceManifest returns the commented manifest of an instance, and the same as an object.
func (o serverOptions) instanceManifest() ([]byte, *v1alpha1.SQLServerInstance, error) {
	text, err := renderManifest(instanceTemplate, o)
	if err != nil {
		return nil, nil, err
	}

	var instance v1alpha1.SQLServerInstance
	if err := yaml.UnmarshalStrict(text, &instance); err != nil {
		return nil, nil, fmt.Errorf("the manifest does not parse: %w", err)
	}

	return text, &instance, nil
}
