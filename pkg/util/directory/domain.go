// Package directory holds what the operator passes to pods for Active Directory, and reads keytabs.
package directory

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Dir is where pods mount the Secret with these files.
const (
	Dir        = "/etc/kubectl-mssql/directory"
	FileKeytab = "mssql.keytab"
	FileKrb5   = "krb5.conf"
	FileDomain = "domain.json"
)

// Domain is the content of FileDomain: the spec for which the keytab beside it was accepted.
type Domain struct {
	Realm       string   `json:"realm"`
	Account     string   `json:"account"`
	Controllers []string `json:"controllers,omitempty"`
	// ShortName is empty unless the spec has one.
	ShortName string `json:"shortName,omitempty"`
	// KeyVersion is the newest one of the account.
	KeyVersion int64 `json:"keyVersion"`
}

// Parse decodes the Active Directory settings in domain.json. It returns nil if the text is invalid or names no
// account.
func Parse(text []byte) *Domain {
	var d Domain
	if json.Unmarshal(text, &d) != nil || d.Account == "" {
		return nil
	}

	return &d
}

// Mounted returns the Active Directory settings from the Secret that is mounted at dir, or nil if there are none.
func Mounted(dir string) *Domain {
	text, _ := os.ReadFile(filepath.Join(dir, FileDomain))
	return Parse(text)
}

// AccountName returns the account as SHORT\account, the only form that SQL Server on Linux supports.
func (d *Domain) AccountName() string {
	firstLabel, _, _ := strings.Cut(d.Realm, ".")

	return cmp.Or(d.ShortName, firstLabel) + `\` + d.Account
}

// Files returns the data of the Secret that pods mount for Active Directory: the keytab, krb5.conf and domain.json.
func (d *Domain) Files(keytab []byte) map[string][]byte {
	text, _ := json.Marshal(d) // every field can be marshaled
	return map[string][]byte{FileKeytab: keytab, FileKrb5: []byte(d.Krb5Conf()), FileDomain: text}
}

// Krb5Conf returns the text of /etc/krb5.conf, with the settings of Microsoft's tutorial for containers.
func (d *Domain) Krb5Conf() string {
	var kdcs string
	for _, host := range d.Controllers {
		kdcs += "    kdc = " + host + "\n"
	}

	return fmt.Sprintf(`[libdefaults]
default_realm = %[1]s
default_keytab_name = %[3]s
default_ccache_name = ""

[realms]
%[1]s = {
%[4]s    default_domain = %[2]s
}

[domain_realm]
.%[2]s = %[1]s
%[2]s = %[1]s
`, d.Realm, strings.ToLower(d.Realm), Dir+"/"+FileKeytab, kdcs)
}

// Settings returns the settings of mssql.conf that turn on Active Directory logins. dir is where the keytab is mounted.
func (d *Domain) Settings(dir string) map[string]string {
	settings := map[string]string{
		"network.kerberoskeytabfile":  filepath.Join(dir, FileKeytab),
		"network.privilegedadaccount": d.Account,
		"network.disablesssd":         "true",
	}
	if len(d.Controllers) > 0 {
		settings["network.enablekdcfromkrb5conf"] = "true"
	}

	return settings
}
