package controller

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
)

func object(t *testing.T, text, namespace string) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), &u.Object); err != nil {
		t.Fatal(err)
	}
	if u.GetAPIVersion() == "" {
		u.SetAPIVersion("kubectl-mssql.io/v1alpha1")
	}
	if namespace != "" {
		u.SetNamespace(namespace)
	}
	return u
}

func TestSamplesAreAccepted(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	files, err := filepath.Glob("../../deploy/samples/*.yaml")
	if err != nil || len(files) < 3 {
		t.Fatalf("%v, %v", files, err)
	}
	for _, f := range files {
		text, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		u := object(t, string(text), ns)
		if err := a.cli.Create(t.Context(), u, client.DryRunAll, client.FieldValidation("Strict")); err != nil {
			t.Errorf("%s: %v", f, err)
		}
	}
}

const goodGroup = `
kind: SQLServerAvailabilityGroup
metadata: {name: shop}
spec:
  acceptEula: "Y"
  replicas: [{}, {}, {}]
`

const goodInstance = `
kind: SQLServerInstance
metadata: {name: shop}
spec: {acceptEula: "Y"}
`

func TestResourcesThatCannotWorkAreRefusedAtAdmissionWithACause(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	group := func(spec string) string {
		return "kind: SQLServerAvailabilityGroup\nmetadata: {name: shop}\nspec: {acceptEula: \"Y\", " + spec + "}\n"
	}
	login := func(spec string) string {
		return "kind: SQLServerLogin\nmetadata: {name: web}\nspec: {serverRef: {name: shop}, " + spec + "}"
	}
	three := "replicas: [{}, {}, {}]"
	for name, c := range map[string]struct{ text, want string }{
		"a good group":                         {goodGroup, ""},
		"a good instance":                      {goodInstance, ""},
		"a store":                              {group(three + ", backup: {store: {s3: {bucket: sql}}}"), ""},
		"backups by other software":            {group(three + ", backup: {mode: External}"), ""},
		"backups without a store":              {group(three + ", backup: {}"), "backup.store is required"},
		"managed backups without a store":      {group(three + ", backup: {mode: Managed}"), "backup.store is required"},
		"a store for a discarded log":          {group(three + ", backup: {mode: DiscardLog, store: {s3: {bucket: sql}}}"), "must not be set"},
		"an empty store":                       {group(three + ", backup: {store: {}}"), "exactly one of s3 and azure"},
		"two stores":                           {group(three + ", backup: {store: {s3: {bucket: sql}, azure: {containerURL: 'https://a/b'}}}"), "exactly one of s3 and azure"},
		"a bucket in capitals":                 {group(three + ", backup: {store: {s3: {bucket: SQL}}}"), "bucket"},
		"a key in the endpoint":                {group(three + ", backup: {store: {s3: {bucket: sql, endpoint: 'https://a:b@c'}}}"), "endpoint"},
		"a token in the container's URL":       {group(three + ", backup: {store: {azure: {containerURL: 'https://a/b?sig=c'}}}"), "containerURL"},
		"log backups every ten seconds":        {group(three + ", backup: {logIntervalSeconds: 10, store: {s3: {bucket: sql}}}"), "greater than or equal to 30"},
		"a private key as the public one":      {group(three + ", backup: {recoveryPublicKey: AGE-SECRET-KEY-1, store: {s3: {bucket: sql}}}"), "recoveryPublicKey"},
		"a good database":                      {"kind: SQLServerDatabase\nmetadata: {name: orders}\nspec: {serverRef: {name: shop}, name: \"Or]d'er;s \u6570\"}", ""},
		"a system database by its name":        {"kind: SQLServerDatabase\nmetadata: {name: x}\nspec: {serverRef: {name: shop}, name: Master}", "system databases"},
		"a system database by its object":      {"kind: SQLServerDatabase\nmetadata: {name: msdb}\nspec: {serverRef: {name: shop}}", "system databases"},
		"a database's name with a blank":       {"kind: SQLServerDatabase\nmetadata: {name: x}\nspec: {serverRef: {name: shop}, name: \"a \"}", "must not begin or end with a blank"},
		"a database's name with a line feed":   {"kind: SQLServerDatabase\nmetadata: {name: x}\nspec: {serverRef: {name: shop}, name: \"a\\nb\"}", "spec.name"},
		"a collation that is a statement":      {"kind: SQLServerDatabase\nmetadata: {name: x}\nspec: {serverRef: {name: shop}, collation: \"x; DROP\"}", "spec.collation"},
		"a group's name of 13 characters":      {"kind: SQLServerAvailabilityGroup\nmetadata: {name: abcdefghijklm}\nspec: {acceptEula: \"Y\", replicas: [{}]}", ""},
		"a group's name of 14 characters":      {"kind: SQLServerAvailabilityGroup\nmetadata: {name: abcdefghijklmn}\nspec: {acceptEula: \"Y\", replicas: [{}]}", "at most 13 characters"},
		"a group's name that begins with 1":    {"kind: SQLServerAvailabilityGroup\nmetadata: {name: 1shop}\nspec: {acceptEula: \"Y\", replicas: [{}]}", "must start with a letter"},
		"a group's name with a dot":            {"kind: SQLServerAvailabilityGroup\nmetadata: {name: a.b}\nspec: {acceptEula: \"Y\", replicas: [{}]}", "must start with a letter"},
		"an instance's name of 16 characters":  {"kind: SQLServerInstance\nmetadata: {name: mssql-standalone}\nspec: {acceptEula: \"Y\"}", ""},
		"an instance's name of 51 characters":  {"kind: SQLServerInstance\nmetadata: {name: aaaaaaaaaabbbbbbbbbbccccccccccddddddddddeeeeeeeeeef}\nspec: {acceptEula: \"Y\"}", "at most 50 characters"},
		"no licence":                           {"kind: SQLServerInstance\nmetadata: {name: a}\nspec: {acceptEula: \"N\"}", `Unsupported value: "N"`},
		"licence not mentioned":                {"kind: SQLServerInstance\nmetadata: {name: a}\nspec: {}", "acceptEula"},
		"no replicas":                          {group("replicas: []"), "should have at least 1 items"},
		"ten replicas":                         {group("replicas: [{},{},{},{},{},{},{},{},{},{}]"), "must have at most 9 items"},
		"first replica asynchronous":           {group("replicas: [{availabilityMode: AsynchronousCommit, failoverMode: Manual}, {}]"), "the first replica must be SynchronousCommit"},
		"asynchronous and automatic":           {group("replicas: [{}, {availabilityMode: AsynchronousCommit}]"), "must have failoverMode Manual"},
		"two witnesses":                        {group("replicas: [{}, {availabilityMode: ConfigurationOnly}, {availabilityMode: ConfigurationOnly}]"), "Msg 47107"},
		"a witness beside three":               {group("replicas: [{}, {}, {}, {availabilityMode: ConfigurationOnly}]"), "Msg 47108"},
		"a witness beside two":                 {group("replicas: [{}, {}, {availabilityMode: ConfigurationOnly}]"), ""},
		"six synchronous":                      {group("replicas: [{},{},{},{},{},{}]"), "at most five SynchronousCommit"},
		"agName that is no identifier":         {group(three + ", agName: 'my ag]'"), "agName"},
		"both ports equal":                     {group(three + ", port: 5022"), "port and endpointPort must differ"},
		"port 0":                               {group(three + ", port: 70000"), "port"},
		"listener port too high":               {group(three + ", listener: {port: 70000}"), "listener.port"},
		"k as large as the group":              {group(three + ", requiredSynchronizedSecondariesToCommit: 3"), "must be less than the number"},
		"k allowed":                            {group(three + ", requiredSynchronizedSecondariesToCommit: 2"), ""},
		"threshold below ten":                  {group(three + ", automaticFailover: {failoverThresholdSeconds: 9}"), "should be greater than or equal to 10"},
		"diagnostics timeout below ten":        {group(three + ", automaticFailover: {healthCheckTimeoutSeconds: 5}"), "should be greater than or equal to 10"},
		"healthThreshold unknown":              {group(three + ", automaticFailover: {healthThreshold: io}"), "healthThreshold"},
		"lease shorter than renewals":          {group(three + ", automaticFailover: {timing: {leaseSeconds: 5, renewSeconds: 2}}"), "leaseSeconds must be at least three times"},
		"authority shorter than renewals":      {group(three + ", automaticFailover: {timing: {authoritySeconds: 3, renewSeconds: 2}}"), "authoritySeconds must be at least twice"},
		"a system database":                    {group(three + ", databases: [{name: Master}]"), "system databases cannot be"},
		"one database twice":                   {group(three + ", databases: [{name: a}, {name: a}]"), "Duplicate value"},
		"one database twice in another case":   {group(three + ", databases: [{name: Orders}, {name: orders}]"), "differ only in case"},
		"volume too small":                     {group(three + ", storage: {dataVolumeSize: 500Mi}"), "at least 1Gi"},
		"shared volume":                        {group(three + ", storage: {accessModes: [ReadWriteMany]}"), "Unsupported value"},
		"two access modes":                     {group(three + ", storage: {accessModes: [ReadWriteOnce, ReadWriteOncePod]}"), "must have at most 1 item"},
		"Secret without a key":                 {group(three + ", saPasswordSecretRef: {name: x, key: ''}"), "needs both name and key"},
		"Secret without a name":                {group(three + ", saPasswordSecretRef: {key: x}"), "needs both name and key"},
		"memory limit too low":                 {group(three + ", resources: {limits: {memory: 1Gi}}"), "at least 2000Mi"},
		"memory limit just enough":             {group(three + ", resources: {limits: {memory: 2000Mi}}"), ""},
		"memory limit as a number":             {group(three + ", resources: {limits: {memory: 1000}}"), "at least 2000Mi"},
		"operator's mssqlConf key":             {group(three + ", mssqlConf: {hadr.hadrenabled: '0'}"), "the operator manages them"},
		"mssqlConf key without a section":      {group(three + ", mssqlConf: {tcpport: '1'}"), "section.key"},
		"operator's environment variable":      {group(three + ", additionalEnvVars: [{name: MSSQL_SA_PASSWORD, value: x}]"), "the operator manages them"},
		"edition unknown":                      {group(three + ", edition: Datacenter"), "edition"},
		"both listeners of one name":           {group(three + ", listener: {name: x}, readOnlyListener: {name: x}"), "different names"},
		"listener of the group's own name":     {group(three + ", listener: {name: shop}"), "headless Service"},
		"readers' settings elsewhere":          {group(three + ", listener: {fallback: Primary}"), "belong to readOnlyListener"},
		"readers' settings of an instance":     {"kind: SQLServerInstance\nmetadata: {name: a}\nspec: {acceptEula: \"Y\", service: {enabled: false}}", "belong to the readOnlyListener"},
		"readers' settings":                    {group(three + ", readOnlyListener: {enabled: true, maxLagSeconds: 30, fallback: Primary}"), ""},
		"a limit of no lag":                    {group(three + ", readOnlyListener: {maxLagSeconds: 0}"), "maxLagSeconds"},
		"readers sent elsewhere":               {group(three + ", readOnlyListener: {fallback: Secondary}"), "fallback"},
		"node port too high":                   {group(three + ", listener: {serviceType: NodePort, nodePort: 70000}"), "nodePort"},
		"additional Services":                  {group(three + ", additionalServices: [{name: a}, {name: b, role: Any, port: 1500, serviceType: LoadBalancer}]"), ""},
		"an additional Service twice":          {group(three + ", additionalServices: [{name: a}, {name: a}]"), "Duplicate value"},
		"a Service of the group's own name":    {group(three + ", additionalServices: [{name: shop}]"), "other names than the group"},
		"a Service named as the listener":      {group(three + ", additionalServices: [{name: shop-rw}]"), "other names than the group"},
		"the listener's old name":              {group(three + ", listener: {name: sql}, additionalServices: [{name: shop-rw}]"), ""},
		"a Service as renamed listener":        {group(three + ", readOnlyListener: {name: sql}, additionalServices: [{name: sql}]"), "other names than the group"},
		"a Service's name with a dot":          {group(three + ", additionalServices: [{name: a.b}]"), "additionalServices[0].name"},
		"eleven additional Services":           {group(three + ", additionalServices: [{name: a},{name: b},{name: c},{name: d},{name: e},{name: f},{name: g},{name: h},{name: i},{name: j},{name: k}]"), "must have at most 10 items"},
		"an instance's additional Service":     {"kind: SQLServerInstance\nmetadata: {name: a}\nspec: {acceptEula: \"Y\", additionalServices: [{name: b}]}", ""},
		"an instance's secondaries":            {"kind: SQLServerInstance\nmetadata: {name: a}\nspec: {acceptEula: \"Y\", additionalServices: [{name: b, role: Secondary}]}", "has no secondaries"},
		"an instance's own Service twice":      {"kind: SQLServerInstance\nmetadata: {name: a}\nspec: {acceptEula: \"Y\", additionalServices: [{name: a-client}]}", "other names than the instance"},
		"names for the certificate":            {group(three + ", tls: {dnsNames: [sql, sql.example.com, '*.example.com'], secretName: x}"), ""},
		"an address as a name":                 {group(three + ", tls: {dnsNames: [10.0.0.1]}"), "dnsNames"},
		"a name twice":                         {group(three + ", tls: {dnsNames: [a, a]}"), "Duplicate value"},
		"unknown clusterType":                  {group(three + ", clusterType: WSFC"), "clusterType"},
		"unknown service type":                 {group(three + ", listener: {serviceType: ExternalName}"), "serviceType"},
		"a good login":                         {login("name: \"Or]d'er;s \U0001F600\", databases: [{name: a, roles: [db_owner]}, {name: b}]"), ""},
		"a login's name of 128 characters":     {login("name: " + strings.Repeat("x", 128)), ""},
		"sa":                                   {login("name: SA"), "belong to the server and to the operator"},
		"sa by its object":                     {"kind: SQLServerLogin\nmetadata: {name: sa}\nspec: {serverRef: {name: shop}}", "name another login"},
		"a login of the system":                {login("name: '##MS_x'"), "belong to the server and to the operator"},
		"a login of the operator":              {login("name: Kubectl_MSSQL_manager"), "belong to the server and to the operator"},
		"a login of a domain":                  {login(`name: 'DOM\svc'`), "spec.name"},
		"a login's name with a blank":          {login("name: 'a '"), "must not begin or end with a blank"},
		"a login for a system database":        {login("databases: [{name: MSDB}]"), "system databases"},
		"a login with a database twice":        {login("databases: [{name: a}, {name: a}]"), "Duplicate value"},
		"both Secrets of a login under a name": {login("connection: {secretName: web-password}"), "choose another one"},
		"a login's Secret without a key":       {login("passwordSecretRef: {name: x, key: ''}"), "needs both name and key"},
	} {
		err := a.cli.Create(t.Context(), object(t, c.text, ns), client.DryRunAll, client.FieldValidation("Strict"))
		if c.want == "" && err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if c.want != "" && !contains(err, c.want) {
			t.Errorf("%s: %v\nwant %q", name, err, c.want)
		}
	}
}

func TestWhatCannotBeChangedLaterIsRefusedAtAdmission(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	g := object(t, `
kind: SQLServerAvailabilityGroup
metadata: {name: shop}
spec:
  acceptEula: "Y"
  agName: ag1
  replicas: [{}, {}]
  storage: {dataVolumeSize: 10Gi, storageClassName: fast}
`, ns)
	i := object(t, goodInstance, ns)
	l := object(t, "kind: SQLServerLogin\nmetadata: {name: web}\nspec: {serverRef: {name: shop}, deletionPolicy: Delete}", ns)
	d := object(t, "kind: SQLServerDatabase\nmetadata: {name: orders}\nspec: {serverRef: {name: shop}}", ns)
	r := object(t, "kind: SQLServerDatabase\nmetadata: {name: copy}\nspec: {serverRef: {name: shop}, restoreFrom: {database: orders}}", ns)
	own := object(t, "kind: SQLServerAvailabilityGroup\nmetadata: {name: own}\nspec: {acceptEula: \"Y\", contained: true, replicas: [{}]}", ns)
	for _, o := range []*unstructured.Unstructured{g, i, l, d, r, own} {
		if err := a.cli.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
	for name, c := range map[string]struct {
		obj         *unstructured.Unstructured
		patch, want string
	}{
		"rename the group":             {g, `{"spec":{"agName":"other"}}`, "agName is immutable"},
		"forget the group's name":      {g, `{"spec":{"agName":null}}`, "agName is immutable"},
		"another cluster type":         {g, `{"spec":{"clusterType":"NONE"}}`, "clusterType is immutable"},
		"contained later":              {g, `{"spec":{"contained":true}}`, "contained is immutable"},
		"not contained, written out":   {g, `{"spec":{"contained":false}}`, ""},
		"no longer contained":          {own, `{"spec":{"contained":null}}`, "contained is immutable"},
		"another edition":              {g, `{"spec":{"edition":"Express"}}`, "edition is immutable"},
		"another port":                 {g, `{"spec":{"port":1500}}`, "immutable"},
		"another endpoint port":        {g, `{"spec":{"endpointPort":5023}}`, "immutable"},
		"fewer replicas":               {g, `{"spec":{"replicas":[{}]}}`, ""},
		"more replicas":                {g, `{"spec":{"replicas":[{},{},{}]}}`, ""},
		"a size that was a typo":       {g, `{"spec":{"storage":{"dataVolumeSize":"9Gi"}}}`, ""},
		"a larger volume":              {g, `{"spec":{"storage":{"dataVolumeSize":"11Gi"}}}`, ""},
		"the same size in other words": {g, `{"spec":{"storage":{"dataVolumeSize":"10240Mi"}}}`, ""},
		"another storage class":        {g, `{"spec":{"storage":{"storageClassName":"slow"}}}`, "storageClassName is immutable"},
		"no storage class":             {g, `{"spec":{"storage":{"storageClassName":null}}}`, "storageClassName is immutable"},
		"another access mode":          {g, `{"spec":{"storage":{"accessModes":["ReadWriteOncePod"]}}}`, "accessModes is immutable"},
		"another threshold":            {g, `{"spec":{"automaticFailover":{"failoverThresholdSeconds":60}}}`, ""},
		"an instance's edition":        {i, `{"spec":{"edition":"Express"}}`, "edition is immutable"},
		"an instance's port":           {i, `{"spec":{"port":1500}}`, "port is immutable"},
		"an instance's class":          {i, `{"spec":{"storage":{"storageClassName":"x"}}}`, "storageClassName is immutable"},
		"another time to restore to":   {r, `{"spec":{"restoreFrom":{"pointInTime":"2026-12-17T14:00:00Z"}}}`, "restoreFrom is immutable"},
		"a restore is withdrawn":       {r, `{"spec":{"restoreFrom":null}}`, ""},
		"a dropped one is restored":    {d, `{"spec":{"restoreFrom":{"database":"a","pointInTime":"2026-12-17T14:00:00.25+01:00"}}}`, ""},
		"a time without an offset":     {d, `{"spec":{"restoreFrom":{"database":"a","pointInTime":"2026-12-17T14:00:00"}}}`, "pointInTime"},
		"a login's server":             {l, `{"spec":{"serverRef":{"name":"other"}}}`, "serverRef is immutable"},
		"a login's name":               {l, `{"spec":{"name":"other"}}`, "name is immutable"},
		"a login's connection Secret":  {l, `{"spec":{"connection":{"secretName":"other"}}}`, "connection.secretName is immutable"},
		"a login's databases":          {l, `{"spec":{"databases":[{"name":"a"}],"connection":{"database":"a"},"deletionPolicy":"Retain"}}`, ""},
		"an instance's smaller volume": {i, `{"spec":{"storage":{"dataVolumeSize":"9Gi"}}}`, ""},
	} {
		err := a.cli.Patch(t.Context(), c.obj.DeepCopy(), client.RawPatch("application/merge-patch+json", []byte(c.patch)), client.DryRunAll)
		if c.want == "" && err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if c.want != "" && !contains(err, c.want) {
			t.Errorf("%s: %v\nwant %q", name, err, c.want)
		}
	}
}

func TestDefinitions_TheAPIServerPublishesEveryField(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	h, err := rest.HTTPClientFor(a.cfg)
	if err != nil {
		t.Fatal(err)
	}
	read, err := kube.PublishedSchema(a.cfg, h)
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, "the published schema", func(ctx context.Context) (bool, string) {
		text, err := read(ctx)
		if err != nil {
			return false, err.Error()
		}
		missing, err := kube.MissingByKind(text)
		if err != nil {
			return false, err.Error()
		}
		fields, known := missing["SQLServerAvailabilityGroup"]
		return known && len(fields) == 0, strings.Join(fields, ", ")
	})
}
