//go:build !windows

package contract

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/microsoft/go-mssqldb/msdsn"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// imageClaims returns the claims about what a container's owner sees: first starts, settings, editions.
func imageClaims() []Claim {
	edition := func(b *Bench) string {
		return b.Get(0, "SELECT CONVERT(nvarchar(128), SERVERPROPERTY('Edition'))")
	}
	createUnreadableGroupSQL := func(b *Bench) string {
		first := b.Replica(0, ag.ModeSynchronous)
		first.Readable = false

		return tsql.CreateGroup(tsql.Group{
			Name:                  b.UniqueName("ag"),
			IsClusterTypeExternal: true,
			First:                 first,
		}, time.Time{})
	}

	return []Claim{
		{
			ID:     "first-logins",
			Says:   "A new server takes connections before sa has its password, and answers 18456 until then",
			Source: noSource,
			Fresh:  true,
			Env:    []string{"MSSQLSIM_SETUP_SECONDS=5"},
			Try: func(b *Bench) Answer {
				refused := false
				loggedIn := b.Eventually(3*stepTimeout, func() bool {
					r := b.Try(0, "SELECT 1")
					refused = refused || r.HasError(msgLoginFailed)

					return r.OK()
				})

				return holdsIf(refused && loggedIn, "18456 at first: %t; accepted in the end: %t", refused, loggedIn)
			},
		},
		{
			ID: "interrupted-first-start",
			Says: "Can sa ever log in to a server that was killed in its first start, " +
				"between master and the password?",
			Source:   noSource,
			Fresh:    true,
			Env:      []string{"MSSQLSIM_SETUP_SECONDS=5"},
			Readings: []Choice{{Reading: "no", Setting: ""}, {Reading: "yes", Setting: ""}},
			Try: func(b *Bench) Answer {
				s := b.Servers[0]
				b.WaitUntil("master is there", func() bool {
					r := b.Try(0, "SELECT 1")
					if r.OK() {
						b.Abort("the first start was over too soon")
					}

					files, _ := s.Files(b.ctx, "data") // The directory does not exist at first.

					return r.HasError(msgLoginFailed) && slices.Contains(files, "master.mdf")
				})
				b.Must("kill", s.Kill(b.ctx))
				b.Must("start", s.Start(b.ctx))

				var r Reply
				if b.Eventually(25*time.Second, func() bool { r = b.Try(0, "SELECT 1"); return r.OK() }) {
					return answerWith("yes", "")
				}

				return answerWith("no", "%v", r)
			},
		},
		{
			ID: "moved-master",
			Says: "A server that does not find master at its configured place makes a new one, " +
				"and knows no database",
			Source:    docsPage + "*Configure SQL Server on Linux with the mssql-conf tool*",
			Dedicated: true,
			Try: func(b *Bench) Answer {
				db := b.NewDatabase(0)
				elsewhere := strings.TrimSuffix(b.filePath(0, ""), "/data/") + "/log/"
				b.Configure(
					0,
					"filelocation",
					"masterdatafile = "+elsewhere+"master.mdf",
					"masterlogfile = "+elsewhere+"mastlog.ldf",
				)
				b.WaitForLogins(0)
				known := b.Get(0, "SELECT COUNT(*) FROM sys.databases WHERE name = N'"+db+"'")
				files, err := b.Servers[0].Files(b.ctx, "log")
				b.Must("list files", err)

				return holdsIf(known == "0" && slices.Contains(files, "master.mdf"), "databases of before: %s", known)
			},
		},
		{
			ID:     "master-with-data-dir",
			Says:   "Where does a first start put master if only MSSQL_DATA_DIR is set?",
			Source: docsPage + "Configure SQL Server settings with environment variables, which does not say",
			Fresh:  true,
			Env:    []string{"MSSQL_DATA_DIR=" + volumePath + "log"}, // Every server makes this folder.
			Readings: []Choice{
				{Reading: "in the usual folder", Setting: ""},
				{Reading: "in that folder", Setting: ""},
			},
			Try: func(b *Bench) Answer {
				b.WaitForLogins(0)

				folder := b.Get(0, "SELECT CONVERT(nvarchar(260), SERVERPROPERTY('InstanceDefaultDataPath'))")
				if !strings.HasSuffix(strings.TrimRight(folder, "/"), "/log") {
					b.Abort("the server has ignored the variable")
				}

				data, log := b.hasFile(0, "log", "master.mdf"), b.hasFile(0, "log", "mastlog.ldf")
				switch {
				case data || log:
					return answerWith("in that folder", "data file: %t; log file: %t", data, log)
				case b.hasFile(0, "data", "master.mdf"):
					return answerWith("in the usual folder", "")
				}

				return answerWith("", "it is in neither folder")
			},
		},
		{
			ID:        "ecdsa-authority",
			Says:      "Does a server take an RSA certificate that an ECDSA authority has signed?",
			Source:    noSource,
			Dedicated: true,
			Readings: []Choice{
				{Reading: "yes", Setting: ""},
				{Reading: "no, it makes one of its own", Setting: ""},
				{Reading: "no, it does not start", Setting: ""},
			},
			Try: func(b *Bench) Answer { return b.tryECDSASignedCertificate("sql-0") },
		},
		{
			ID:        "long-common-name",
			Says:      "Does it take one whose common name is longer than 64 characters?",
			Source:    noSource,
			Dedicated: true,
			Readings: []Choice{
				{Reading: "yes", Setting: ""},
				{Reading: "no, it makes one of its own", Setting: ""},
				{Reading: "no, it does not start", Setting: ""},
			},
			Try: func(b *Bench) Answer { return b.tryECDSASignedCertificate(strings.Repeat("long-", 13) + "name") },
		},
		{
			ID: "ciphers-without-ecdhe",
			Says: "Does a Go client get in where network.tlsciphers has no ECDHE suite, " +
				"if it does not ask for the old ones?",
			Source:    docsPage + "*SQL Server on Linux: Known issues*",
			Dedicated: true,
			Readings:  []Choice{{Reading: "no", Setting: ""}, {Reading: "yes", Setting: ""}},
			Try: func(b *Bench) Answer {
				root, err := rsa.GenerateKey(rand.Reader, 2048)
				b.Must("make a key", err)
				b.configureTLS(root, "sql-0", "tlsprotocols = 1.2", "tlsciphers = AES256-GCM-SHA384:AES128-GCM-SHA256")
				login := func(suites ...uint16) Reply {
					_, r := b.GetWithConfig(0, "SELECT 1", func(c *msdsn.Config) { c.TLSConfig.CipherSuites = suites })
					return r
				}
				b.WaitUntil("the old suites are taken", func() bool {
					return login(tls.TLS_RSA_WITH_AES_256_GCM_SHA384, tls.TLS_RSA_WITH_AES_128_GCM_SHA256).OK()
				})

				if login().OK() {
					return answerWith("yes", "")
				}

				return answerWith("no", "")
			},
		},
		{
			ID:        "force-strict",
			Says:      "Does network.forcestrict shut out clients that do not speak TDS 8?",
			Source:    "FG 11 no. 24",
			From:      16,
			Dedicated: true,
			Readings:  []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				b.Configure(0, "network", "forcestrict = 1")
				acceptsTDS8 := func() bool {
					_, r := b.GetWithConfig(0, "SELECT 1", func(c *msdsn.Config) {
						c.Encryption = msdsn.EncryptionStrict
					})

					return r.OK()
				}
				loggedIn := false
				b.WaitUntil("somebody gets in", func() bool {
					loggedIn = b.TryGet(0, "SELECT 1") == "1"
					return loggedIn || acceptsTDS8()
				})

				if loggedIn {
					return answerWith("no", "TDS 8: %t", acceptsTDS8())
				}

				return answerWith("yes", "")
			},
		},
		{
			ID:        "early-name",
			Says:      "Is @@SERVERNAME ever NULL right after a start?",
			Source:    noSource,
			Dedicated: true,
			Readings:  []Choice{{Reading: "no", Setting: ""}, {Reading: "yes", Setting: ""}},
			Try: func(b *Bench) Answer {
				for range 3 {
					b.Kill(0)
					b.Start(0)
					name := ""
					b.WaitUntil("the first login", func() bool {
						name = b.TryGet(0, "SELECT @@SERVERNAME")
						return name != ""
					})

					if name == "NULL" {
						return answerWith("yes", "")
					}
				}

				return answerWith("no", "in three starts")
			},
		},
		{
			ID:        "restart-time",
			Says:      "How long after a kill does a server take logins again?",
			Source:    "FG 11 no. 27",
			Dedicated: true,
			Readings: []Choice{
				{Reading: "under 20 s", Setting: ""},
				{Reading: "up to a minute", Setting: ""},
				{Reading: "longer", Setting: ""},
			},
			Try: func(b *Bench) Answer {
				b.Kill(0)
				begin := time.Now()
				b.Start(0)
				b.WaitForLogins(0)

				switch took := time.Since(begin); {
				case took < 20*time.Second:
					return answerWith("under 20 s", "")
				case took < time.Minute:
					return answerWith("up to a minute", "")
				}

				return answerWith("longer", "")
			},
		},
		{
			ID:       "groups-switched-off",
			Says:     "Which error does CREATE AVAILABILITY GROUP give where groups are not enabled?",
			Source:   messageCatalog,
			Fresh:    true,
			Env:      []string{"MSSQL_ENABLE_HADR=0"},
			Readings: []Choice{{Reading: "35221", Setting: ""}, {Reading: "47105", Setting: ""}},
			Try: func(b *Bench) Answer {
				b.WaitForLogins(0)

				r := b.Try(0, tsql.CreateGroup(tsql.Group{
					Name:                  "ag",
					IsClusterTypeExternal: true,
					First:                 b.Replica(0, ag.ModeSynchronous),
				}, time.Time{}))
				switch {
				case r.HasError(35221):
					return answerWith("35221", "")
				case r.HasError(47105):
					return answerWith("47105", "")
				}

				return answerWith("", "%v", r)
			},
		},
		{
			ID:       "standard-group",
			Says:     "Does Standard edition make a group that is not BASIC?",
			Source:   "FG 8",
			Env:      []string{"MSSQL_PID=Standard"},
			Readings: []Choice{{Reading: "no", Setting: ""}, {Reading: "yes", Setting: ""}},
			Try: func(b *Bench) Answer {
				if r := b.Try(0, createUnreadableGroupSQL(b)); !r.OK() {
					return answerWith("no", "%v", r)
				}

				return answerWith("yes", "")
			},
		},
		{
			ID:      "basic-commit-rule",
			Says:    "A basic group takes no commit rule above 0",
			Source:  "FG 8",
			Servers: 2,
			Env:     []string{"MSSQL_PID=Standard"},
			Try: func(b *Bench) Answer {
				group, r := b.createBasicGroup("")
				if !r.OK() {
					b.Abort("CREATE: %v", r)
				}

				group.Join(1, clusterTypeExternal)
				r = b.Try(0, tsql.SetCommitRule(tsql.Guard{Group: group.Name}, 1))

				return holdsIf(r.Refused(), "%v", r)
			},
		},
		{
			ID:     "standard-developer",
			Says:   "What does a server of 2025 call its edition with MSSQL_PID=DeveloperStandard?",
			Source: "FG 11 no. 23",
			From:   17,
			Fresh:  true,
			Env:    []string{"MSSQL_PID=DeveloperStandard"},
			Readings: []Choice{
				{Reading: "Standard Developer Edition (64-bit)", Setting: ""},
				{Reading: "Developer Edition (64-bit)", Setting: ""},
			},
			Try: func(b *Bench) Answer { b.WaitForLogins(0); return answerWith(edition(b), "") },
		},
		{
			ID:       "edition-changes",
			Says:     "Does another MSSQL_PID count on a volume that exists?",
			Source:   noSource,
			Fresh:    true,
			Env:      []string{"MSSQL_PID=Express"},
			Readings: []Choice{{Reading: "yes, from the next start", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				b.WaitForLogins(0)
				before := edition(b)
				b.Replace(0, "MSSQL_PID=Developer")

				if edition(b) != before {
					return answerWith("yes, from the next start", "%s, then %s", before, edition(b))
				}

				return answerWith("no", "%s", before)
			},
		},
	}
}

// tryECDSASignedCertificate gives server 0 a certificate from an ECDSA authority, and answers whether the server
// presents it to clients.
func (b *Bench) tryECDSASignedCertificate(commonName string) Answer {
	issuerKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	b.Must("make a key", err)
	b.configureTLS(issuerKey, commonName)

	issuer := ""
	if !b.Eventually(stepTimeout, func() bool {
		_, r := b.GetWithConfig(0, "SELECT 1", func(c *msdsn.Config) {
			c.TLSConfig.VerifyConnection = func(s tls.ConnectionState) error {
				issuer = s.PeerCertificates[0].Issuer.CommonName
				return nil
			}
		})

		return r.OK()
	}) {
		return answerWith("no, it does not start", "")
	}

	if issuer == issuerName {
		return answerWith("yes", "")
	}

	return answerWith("no, it makes one of its own", "")
}

// issuerName is the common name of the authority that signs the servers' TLS certificates.
const issuerName = "contract authority"

// configureTLS restarts server 0 with an RSA certificate that issuerKey has signed, and with more settings in the
// section [network].
func (b *Bench) configureTLS(issuerKey crypto.Signer, commonName string, settings ...string) {
	serverKey, err := rsa.GenerateKey(rand.Reader, 2048)
	b.Must("make a key", err)
	now := time.Now()
	issuer := &x509.Certificate{
		SerialNumber: big.NewInt(1),
		Subject:      pkix.Name{CommonName: issuerName},
		NotBefore:    now.Add(-24 * time.Hour),
		NotAfter:     now.Add(24 * time.Hour),
	}
	subject := &x509.Certificate{
		SerialNumber: big.NewInt(2),
		Subject:      pkix.Name{CommonName: commonName},
		DNSNames:     []string{"sql-0"},
		NotBefore:    issuer.NotBefore,
		NotAfter:     issuer.NotAfter,
		KeyUsage:     x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment,
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	certificate, err := x509.CreateCertificate(rand.Reader, subject, issuer, serverKey.Public(), issuerKey)
	b.Must("sign the certificate", err)
	private, err := x509.MarshalPKCS8PrivateKey(serverKey)
	b.Must("write the key", err)

	for name, block := range map[string]*pem.Block{
		"tls.pem": {Type: "CERTIFICATE", Bytes: certificate},
		"tls.key": {Type: "PRIVATE KEY", Bytes: private},
	} {
		b.Must("give the server "+name, b.Servers[0].Write(b.ctx, "data/"+name, pem.EncodeToMemory(block)))
	}

	b.Configure(0, "network",
		append(settings, "tlscert = "+b.filePath(0, "tls.pem"), "tlskey = "+b.filePath(0, "tls.key"))...)
}
