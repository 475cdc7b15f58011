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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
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
		"a good group":    {text: goodGroup, want: ""},
		"a good instance": {text: goodInstance, want: ""},
		"a store": {
			text: group(three + ", backup: {store: {s3: {bucket: sql}}}"),
			want: "",
		},
		"backups by other software": {text: group(three + ", backup: {mode: External}"), want: ""},
		"backups without a store":   {text: group(three + ", backup: {}"), want: "backup.store is required"},
		"managed backups without a store": {
			text: group(three + ", backup: {mode: Managed}"),
			want: "backup.store is required",
		},
		"a store for a discarded log": {
			text: group(three + ", backup: {mode: DiscardLog, store: {s3: {bucket: sql}}}"),
			want: "must not be set",
		},
		"an empty store": {
			text: group(three + ", backup: {store: {}}"),
			want: "exactly one of s3 and azure",
		},
		"two stores": {
			text: group(three + ", backup: {store: {s3: {bucket: sql}, azure: {containerURL: 'https://a/b'}}}"),
			want: "exactly one of s3 and azure",
		},
		"a bucket in capitals": {
			text: group(three + ", backup: {store: {s3: {bucket: SQL}}}"),
			want: "bucket",
		},
		"a key in the endpoint": {
			text: group(three + ", backup: {store: {s3: {bucket: sql, endpoint: 'https://a:b@c'}}}"),
			want: "endpoint",
		},
		"a token in the container's URL": {
			text: group(three + ", backup: {store: {azure: {containerURL: 'https://a/b?sig=c'}}}"),
			want: "containerURL",
		},
		"log backups every ten seconds": {
			text: group(three + ", backup: {logIntervalSeconds: 10, store: {s3: {bucket: sql}}}"),
			want: "greater than or equal to 30",
		},
		"a private key as the public one": {
			text: group(three + ", backup: {recoveryPublicKey: AGE-SECRET-KEY-1, store: {s3: {bucket: sql}}}"),
			want: "recoveryPublicKey",
		},
		"a good database": {
			text: "kind: SQLServerDatabase\nmetadata: {name: orders}\nspec: {serverRef: {name: shop}, name: " +
				"\"Or]d'er;s \u6570\"}",
			want: "",
		},
		"a system database by its name": {
			text: "kind: SQLServerDatabase\nmetadata: {name: x}\nspec: {serverRef: {name: shop}, name: Master}",
			want: "system databases",
		},
		"a system database by its object": {
			text: "kind: SQLServerDatabase\nmetadata: {name: msdb}\nspec: {serverRef: {name: shop}}",
			want: "system databases",
		},
		"a database's name with a blank": {
			text: "kind: SQLServerDatabase\nmetadata: {name: x}\nspec: {serverRef: {name: shop}, name: \"a \"}",
			want: "must not begin or end with a blank",
		},
		"a database's name with a line feed": {
			text: "kind: SQLServerDatabase\nmetadata: {name: x}\nspec: {serverRef: {name: shop}, name: \"a\\nb\"}",
			want: "spec.name",
		},
		"a collation that is a statement": {
			text: "kind: SQLServerDatabase\nmetadata: {name: x}\nspec: {serverRef: {name: " +
				"shop}, collation: \"x; DROP\"}",
			want: "spec.collation",
		},
		"a group's name of 13 characters": {
			text: "kind: SQLServerAvailabilityGroup\nmetadata: {name: abcdefghijklm}\n" +
				"spec: {acceptEula: \"Y\", replicas: [{}]}",
			want: "",
		},
		"a group's name of 14 characters, with a preferred primary": {
			text: "kind: SQLServerAvailabilityGroup\nmetadata: {name: cluster-sample}\n" +
				"spec: {acceptEula: \"Y\", replicas: [{}, {}], preferredPrimaries: [cluste-mvhbqh-1]}",
			want: "",
		},
		"a group's name of 50 characters": {
			text: "kind: SQLServerAvailabilityGroup\nmetadata: {name: " + strings.Repeat("a", 50) + "}\n" +
				"spec: {acceptEula: \"Y\", replicas: [{}]}",
			want: "",
		},
		"a group's name of 51 characters": {
			text: "kind: SQLServerAvailabilityGroup\nmetadata: {name: " + strings.Repeat("a", 51) + "}\n" +
				"spec: {acceptEula: \"Y\", replicas: [{}]}",
			want: "at most 50 characters",
		},
		"a group's name that begins with 1": {
			text: "kind: SQLServerAvailabilityGroup\nmetadata: {name: 1shop}\n" +
				"spec: {acceptEula: \"Y\", replicas: [{}]}",
			want: "must start with a letter",
		},
		"a group's name with a dot": {
			text: "kind: SQLServerAvailabilityGroup\nmetadata: {name: a.b}\nspec: {acceptEula: \"Y\", replicas: [{}]}",
			want: "must start with a letter",
		},
		"an instance's name of 16 characters": {
			text: "kind: SQLServerInstance\nmetadata: {name: mssql-standalone}\nspec: {acceptEula: \"Y\"}",
			want: "",
		},
		"an instance's name of 51 characters": {
			text: "kind: SQLServerInstance\nmetadata: {name: aaaaaaaaaabbbbbbbbbbccccccccccddddddddddeeeeeeeeeef}\n" +
				"spec: {acceptEula: \"Y\"}",
			want: "at most 50 characters",
		},
		"no licence": {
			text: "kind: SQLServerInstance\nmetadata: {name: a}\nspec: {acceptEula: \"N\"}",
			want: `Unsupported value: "N"`,
		},
		"licence not mentioned": {
			text: "kind: SQLServerInstance\nmetadata: {name: a}\nspec: {}",
			want: "acceptEula",
		},
		"no replicas": {text: group("replicas: []"), want: "should have at least 1 items"},
		"ten replicas": {
			text: group("replicas: [{},{},{},{},{},{},{},{},{},{}]"),
			want: "must have at most 9 items",
		},
		"first replica asynchronous": {
			text: group("replicas: [{availabilityMode: AsynchronousCommit, failoverMode: Manual}, {}]"),
			want: "the first replica must be SynchronousCommit",
		},
		"asynchronous without a failoverMode": {
			text: group("replicas: [{}, {availabilityMode: AsynchronousCommit}]"),
			want: "",
		},
		"two witnesses": {
			text: group("replicas: [{}, {availabilityMode: ConfigurationOnly}, {availabilityMode: ConfigurationOnly}]"),
			want: "Msg 47107",
		},
		"a witness beside three": {
			text: group("replicas: [{}, {}, {}, {availabilityMode: ConfigurationOnly}]"),
			want: "Msg 47108",
		},
		"a witness beside two": {
			text: group("replicas: [{}, {}, {availabilityMode: ConfigurationOnly}]"),
			want: "",
		},
		"six synchronous": {
			text: group("replicas: [{},{},{},{},{},{}]"),
			want: "at most five SynchronousCommit",
		},
		"agName that is no identifier": {text: group(three + ", agName: 'my ag]'"), want: "agName"},
		"both ports equal": {
			text: group(three + ", port: 5022"),
			want: "port and endpointPort must differ",
		},
		"port 0": {text: group(three + ", port: 70000"), want: "port"},
		"listener port too high": {
			text: group(three + ", listener: {port: 70000}"),
			want: "listener.port",
		},
		"k as large as the group": {
			text: group(three + ", requiredSynchronizedSecondariesToCommit: 3"),
			want: "must be less than the number",
		},
		"k allowed": {
			text: group(three + ", requiredSynchronizedSecondariesToCommit: 2"),
			want: "",
		},
		"threshold below ten": {
			text: group(three + ", automaticFailover: {failoverThresholdSeconds: 9}"),
			want: "should be greater than or equal to 10",
		},
		"diagnostics timeout below ten": {
			text: group(three + ", automaticFailover: {healthCheckTimeoutSeconds: 5}"),
			want: "should be greater than or equal to 10",
		},
		"healthThreshold unknown": {
			text: group(three + ", automaticFailover: {healthThreshold: io}"),
			want: "healthThreshold",
		},
		"lease shorter than renewals": {
			text: group(three + ", automaticFailover: {timing: {leaseSeconds: 5, renewSeconds: 2}}"),
			want: "leaseSeconds must be at least three times",
		},
		"authority shorter than renewals": {
			text: group(three + ", automaticFailover: {timing: {authoritySeconds: 3, renewSeconds: 2}}"),
			want: "authoritySeconds must be at least twice",
		},
		"a system database": {
			text: group(three + ", databases: [{name: Master}]"),
			want: "system databases cannot be",
		},
		"one database twice": {
			text: group(three + ", databases: [{name: a}, {name: a}]"),
			want: "Duplicate value",
		},
		"one database twice in another case": {
			text: group(three + ", databases: [{name: Orders}, {name: orders}]"),
			want: "differ only in case",
		},
		"volume too small": {
			text: group(three + ", storage: {dataVolumeSize: 500Mi}"),
			want: "at least 1Gi",
		},
		"shared volume": {
			text: group(three + ", storage: {accessModes: [ReadWriteMany]}"),
			want: "Unsupported value",
		},
		"two access modes": {
			text: group(three + ", storage: {accessModes: [ReadWriteOnce, ReadWriteOncePod]}"),
			want: "must have at most 1 item",
		},
		"Secret without a key": {
			text: group(three + ", saPasswordSecretRef: {name: x, key: ''}"),
			want: "needs both name and key",
		},
		"Secret without a name": {
			text: group(three + ", saPasswordSecretRef: {key: x}"),
			want: "needs both name and key",
		},
		"memory limit too low": {
			text: group(three + ", resources: {limits: {memory: 1Gi}}"),
			want: "at least 2000Mi",
		},
		"memory limit just enough": {
			text: group(three + ", resources: {limits: {memory: 2000Mi}}"),
			want: "",
		},
		"memory limit as a number": {
			text: group(three + ", resources: {limits: {memory: 1000}}"),
			want: "at least 2000Mi",
		},
		"operator's mssqlConf key": {
			text: group(three + ", mssqlConf: {hadr.hadrenabled: '0'}"),
			want: "the operator manages them",
		},
		"mssqlConf key without a section": {
			text: group(three + ", mssqlConf: {tcpport: '1'}"),
			want: "section.key",
		},
		"operator's environment variable": {
			text: group(three + ", additionalEnvVars: [{name: MSSQL_SA_PASSWORD, value: x}]"),
			want: "the operator manages them",
		},
		"edition unknown": {text: group(three + ", edition: Datacenter"), want: "edition"},
		"both listeners of one name": {
			text: group(three + ", listener: {name: x}, readOnlyListener: {name: x}"),
			want: "different names",
		},
		"listener of the group's own name": {
			text: group(three + ", listener: {name: shop}"),
			want: "headless Service",
		},
		"readers' settings elsewhere": {
			text: group(three + ", listener: {fallback: Primary}"),
			want: "belong to readOnlyListener",
		},
		"readers' settings of an instance": {
			text: "kind: SQLServerInstance\nmetadata: {name: a}\nspec: {acceptEula: \"Y\", service: {enabled: false}}",
			want: "belong to the readOnlyListener",
		},
		"readers' settings": {
			text: group(three + ", readOnlyListener: {enabled: true, maxLagSeconds: 30, fallback: Primary}"),
			want: "",
		},
		"a limit of no lag": {
			text: group(three + ", readOnlyListener: {maxLagSeconds: 0}"),
			want: "maxLagSeconds",
		},
		"readers sent elsewhere": {
			text: group(three + ", readOnlyListener: {fallback: Secondary}"),
			want: "fallback",
		},
		"node port too high": {
			text: group(three + ", listener: {serviceType: NodePort, nodePort: 70000}"),
			want: "nodePort",
		},
		"additional Services": {
			text: group(three + ", additionalServices: [{name: a}, {name: b, role: Any, port: 1500, serviceType: " +
				"LoadBalancer}]"),
			want: "",
		},
		"an additional Service twice": {
			text: group(three + ", additionalServices: [{name: a}, {name: a}]"),
			want: "Duplicate value",
		},
		"a Service of the group's own name": {
			text: group(three + ", additionalServices: [{name: shop}]"),
			want: "other names than the group",
		},
		"a Service named as the listener": {
			text: group(three + ", additionalServices: [{name: shop-rw}]"),
			want: "other names than the group",
		},
		"the listener's old name": {
			text: group(three + ", listener: {name: sql}, additionalServices: [{name: shop-rw}]"),
			want: "",
		},
		"a Service as renamed listener": {
			text: group(three + ", readOnlyListener: {name: sql}, additionalServices: [{name: sql}]"),
			want: "other names than the group",
		},
		"a Service's name with a dot": {
			text: group(three + ", additionalServices: [{name: a.b}]"),
			want: "additionalServices[0].name",
		},
		"eleven additional Services": {
			text: group(three + ", additionalServices: [{name: a},{name: b},{name: c},{name: d},{name: e},{name: " +
				"f},{name: g},{name: h},{name: i},{name: j},{name: k}]"),
			want: "must have at most 10 items",
		},
		"an instance's additional Service": {
			text: "kind: SQLServerInstance\nmetadata: {name: a}\n" +
				"spec: {acceptEula: \"Y\", additionalServices: [{name: b}]}",
			want: "",
		},
		"an instance's secondaries": {
			text: "kind: SQLServerInstance\nmetadata: {name: a}\nspec: {acceptEula: \"Y\", additionalServices: " +
				"[{name: b, role: Secondary}]}",
			want: "has no secondaries",
		},
		"an instance's own Service twice": {
			text: "kind: SQLServerInstance\nmetadata: {name: a}\nspec: {acceptEula: \"Y\", additionalServices: " +
				"[{name: a-client}]}",
			want: "other names than the instance",
		},
		"names for the certificate": {
			text: group(three + ", tls: {dnsNames: [sql, sql.example.com, '*.example.com'], secretName: x}"),
			want: "",
		},
		"an address as a name": {
			text: group(three + ", tls: {dnsNames: [10.0.0.1]}"),
			want: "dnsNames",
		},
		"a name twice": {
			text: group(three + ", tls: {dnsNames: [a, a]}"),
			want: "Duplicate value",
		},
		"unknown clusterType": {text: group(three + ", clusterType: WSFC"), want: "clusterType"},
		"unknown service type": {
			text: group(three + ", listener: {serviceType: ExternalName}"),
			want: "serviceType",
		},
		"a good login": {
			text: login("name: \"Or]d'er;s \U0001F600\", databases: [{name: a, roles: [db_owner]}, {name: b}]"),
			want: "",
		},
		"a login's name of 128 characters": {text: login("name: " + strings.Repeat("x", 128)), want: ""},
		"sa": {
			text: login("name: SA"),
			want: "belong to the server and to the operator",
		},
		"sa by its object": {
			text: "kind: SQLServerLogin\nmetadata: {name: sa}\nspec: {serverRef: {name: shop}}",
			want: "name another login",
		},
		"a login of the system": {
			text: login("name: '##MS_x'"),
			want: "belong to the server and to the operator",
		},
		"a login of the operator": {
			text: login("name: Kubectl_MSSQL_manager"),
			want: "belong to the server and to the operator",
		},
		"a login of a domain":           {text: login(`name: 'DOM\svc'`), want: "spec.name"},
		"a login's name with a blank":   {text: login("name: 'a '"), want: "must not begin or end with a blank"},
		"a login for a system database": {text: login("databases: [{name: MSDB}]"), want: "system databases"},
		"a misspelt permission": {
			text: login("databases: [{name: a, grants: [{permissions: [EXCUTE]}]}]"),
			want: `supported values: "` + strings.Join(ag.DeclarablePermissions, `", "`) + `"`,
		},
		"a grant with an empty schema": {
			text: login("databases: [{name: a, grants: [{permissions: [SELECT], schema: ''}]}]"),
			want: "schema",
		},
		"a login with a database twice": {
			text: login("databases: [{name: a}, {name: a}]"),
			want: "Duplicate value",
		},
		"both Secrets of a login under a name": {
			text: login("connection: {secretName: web-password}"),
			want: "choose another one",
		},
		"a login's Secret without a key": {
			text: login("passwordSecretRef: {name: x, key: ''}"),
			want: "needs both name and key",
		},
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
	l := object(t,
		"kind: SQLServerLogin\nmetadata: {name: web}\nspec: {serverRef: {name: shop}, deletionPolicy: Delete}", ns)
	d := object(t, "kind: SQLServerDatabase\nmetadata: {name: orders}\nspec: {serverRef: {name: shop}}", ns)

	r := object(t,
		"kind: SQLServerDatabase\nmetadata: {name: copy}\nspec: {serverRef: {name: shop}, restoreFrom: "+
			"{database: orders}}", ns)

	own := object(t,
		"kind: SQLServerAvailabilityGroup\nmetadata: {name: own}\nspec: {acceptEula: \"Y\", contained: "+
			"true, replicas: [{}]}", ns)
	basic := object(t,
		"kind: SQLServerAvailabilityGroup\nmetadata: {name: basic}\nspec: {acceptEula: \"Y\", edition: Standard, "+
			"replicas: [{}, {}, {availabilityMode: ConfigurationOnly}]}", ns)
	for _, o := range []*unstructured.Unstructured{g, i, l, d, r, own, basic} {
		if err := a.cli.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}

	for name, c := range map[string]struct {
		obj         *unstructured.Unstructured
		patch, want string
	}{
		"rename the group":        {obj: g, patch: `{"spec":{"agName":"other"}}`, want: "agName is immutable"},
		"forget the group's name": {obj: g, patch: `{"spec":{"agName":null}}`, want: "agName is immutable"},
		"another cluster type": {
			obj:   g,
			patch: `{"spec":{"clusterType":"NONE"}}`,
			want:  "clusterType is immutable",
		},
		"contained later":            {obj: g, patch: `{"spec":{"contained":true}}`, want: "contained is immutable"},
		"not contained, written out": {obj: g, patch: `{"spec":{"contained":false}}`, want: ""},
		"no longer contained": {
			obj:   own,
			patch: `{"spec":{"contained":null}}`,
			want:  "contained is immutable",
		},
		"to Standard":   {obj: g, patch: `{"spec":{"edition":"Standard"}}`, want: "kubectl mssql cutover"},
		"from Standard": {obj: basic, patch: `{"spec":{"edition":"Enterprise"}}`, want: "kubectl mssql cutover"},
		"from one basic edition to the other": {
			obj:   basic,
			patch: `{"spec":{"edition":"StandardDeveloper"}}`,
			want:  "apply it again",
		},
		"from one full edition to another": {
			obj:   g,
			patch: `{"spec":{"edition":"Enterprise"}}`,
			want:  "apply it again",
		},
		"another edition":              {obj: g, patch: `{"spec":{"edition":"Express"}}`, want: "edition is immutable"},
		"another port":                 {obj: g, patch: `{"spec":{"port":1500}}`, want: "immutable"},
		"another endpoint port":        {obj: g, patch: `{"spec":{"endpointPort":5023}}`, want: "immutable"},
		"fewer replicas":               {obj: g, patch: `{"spec":{"replicas":[{}]}}`, want: ""},
		"more replicas":                {obj: g, patch: `{"spec":{"replicas":[{},{},{}]}}`, want: ""},
		"a size that was a typo":       {obj: g, patch: `{"spec":{"storage":{"dataVolumeSize":"9Gi"}}}`, want: ""},
		"a larger volume":              {obj: g, patch: `{"spec":{"storage":{"dataVolumeSize":"11Gi"}}}`, want: ""},
		"the same size in other words": {obj: g, patch: `{"spec":{"storage":{"dataVolumeSize":"10240Mi"}}}`, want: ""},
		"another storage class": {
			obj:   g,
			patch: `{"spec":{"storage":{"storageClassName":"slow"}}}`,
			want:  "",
		},
		"no storage class": {
			obj:   g,
			patch: `{"spec":{"storage":{"storageClassName":null}}}`,
			want:  "",
		},
		"another access mode": {
			obj:   g,
			patch: `{"spec":{"storage":{"accessModes":["ReadWriteOncePod"]}}}`,
			want:  "accessModes is immutable",
		},
		"another threshold": {
			obj:   g,
			patch: `{"spec":{"automaticFailover":{"failoverThresholdSeconds":60}}}`,
			want:  "",
		},
		"an instance's edition": {obj: i, patch: `{"spec":{"edition":"Express"}}`, want: "edition is immutable"},
		"an instance's port":    {obj: i, patch: `{"spec":{"port":1500}}`, want: "port is immutable"},
		"an instance's class": {
			obj:   i,
			patch: `{"spec":{"storage":{"storageClassName":"x"}}}`,
			want:  "storageClassName is immutable",
		},
		"another time to restore to": {
			obj:   r,
			patch: `{"spec":{"restoreFrom":{"pointInTime":"2026-12-17T14:00:00Z"}}}`,
			want:  "restoreFrom is immutable",
		},
		"a restore is withdrawn": {obj: r, patch: `{"spec":{"restoreFrom":null}}`, want: ""},
		"a dropped one is restored": {
			obj:   d,
			patch: `{"spec":{"restoreFrom":{"database":"a","pointInTime":"2026-12-17T14:00:00.25+01:00"}}}`,
			want:  "",
		},
		"a time without an offset": {
			obj:   d,
			patch: `{"spec":{"restoreFrom":{"database":"a","pointInTime":"2026-12-17T14:00:00"}}}`,
			want:  "pointInTime",
		},
		"a login's server": {
			obj:   l,
			patch: `{"spec":{"serverRef":{"name":"other"}}}`,
			want:  "serverRef is immutable",
		},
		"a login's name": {obj: l, patch: `{"spec":{"name":"other"}}`, want: "name is immutable"},
		"a login's connection Secret": {
			obj:   l,
			patch: `{"spec":{"connection":{"secretName":"other"}}}`,
			want:  "connection.secretName is immutable",
		},
		"a login's databases": {
			obj:   l,
			patch: `{"spec":{"databases":[{"name":"a"}],"connection":{"database":"a"},"deletionPolicy":"Retain"}}`,
			want:  "",
		},
		"an instance's smaller volume": {obj: i, patch: `{"spec":{"storage":{"dataVolumeSize":"9Gi"}}}`, want: ""},
	} {
		err := a.cli.Patch(
			t.Context(),
			c.obj.DeepCopy(),
			client.RawPatch("application/merge-patch+json", []byte(c.patch)),
			client.DryRunAll,
		)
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
