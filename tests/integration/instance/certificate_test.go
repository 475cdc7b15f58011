//go:build linux

package instance_test

import (
	"net/http"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// A password that works is not set again, which a history or a minimum age may refuse.
func TestManager_StartsAgainUnderAPasswordPolicy(t *testing.T) {
	t.Parallel()

	for _, readings := range []string{"", "ResetSparesPolicy"} {
		t.Run(readings, func(t *testing.T) {
			t.Parallel()
			c := newContainer(t, 1)
			path := filepath.Join(c.dir, "instance.json")

			cfg, err := config.Load(path)
			if err != nil {
				t.Fatal(err)
			}

			cfg.MSSQLConf = map[string]string{
				"passwordpolicy.passwordhistorylength": "8",
				"passwordpolicy.passwordminimumage":    "1",
			}

			text, err := cfg.Encode()
			if err != nil {
				t.Fatal(err)
			}

			c.write("instance.json", text)
			c.write("mssql/mssqlsim.env", "MSSQLSIM_READINGS="+readings+"\n")

			for range 2 {
				c.start()
				c.eventually("the server is ready", func() bool {
					code, _ := c.probe("/ready")
					return code == http.StatusOK
				})

				if err := c.cmd.Process.Signal(syscall.SIGTERM); err != nil {
					t.Fatal(err)
				}

				c.ended()
			}
		})
	}
}

func TestManager_SaysWhenTheServerRefusesItsCertificate(t *testing.T) {
	t.Parallel()

	authorityCert, authorityKey, err := certs.NewAuthority("test", time.Now())
	if err != nil {
		t.Fatal(err)
	}

	authority, err := certs.ParseAuthority(authorityCert, authorityKey)
	if err != nil {
		t.Fatal(err)
	}

	for name, refused := range map[string]bool{replica: false, strings.Repeat("long", 20): true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			c := newContainer(t, 1)
			cert, key, err := authority.Issue(certs.Leaf{
				CommonName: name,
				DNSNames:   []string{replica},
				Server:     true,
				RSA:        true,
				Validity:   time.Hour,
			}, time.Now())
			if err != nil {
				t.Fatal(err)
			}

			c.write("tls/tls.crt", string(cert))
			c.write("tls/tls.key", string(key))
			c.write("mssql/mssqlsim.env", "MSSQLSIM_STRICT_CERTIFICATE=1\n")
			c.start()
			c.eventually("the server is ready", func() bool {
				code, _ := c.probe("/ready")
				return code == http.StatusOK
			})

			if said := strings.Contains(strings.Join(c.lines(), "\n"),
				"SQL Server rejected its certificate"); said != refused {
				t.Errorf("the manager said that the certificate was refused: %t", said)
			}
		})
	}
}
