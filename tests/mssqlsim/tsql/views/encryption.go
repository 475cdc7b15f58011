package views

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
)

// encryptionViews tell what protects the keys of databases.
func encryptionViews() []viewMaker {
	type key = engine.EncryptionKeyRow
	type cred = engine.Credential

	return []viewMaker{
		view("sys", "dm_database_encryption_keys", func(rd *Reader, _ engine.DatabaseID) ([]key, error) {
			return rd.In.EncryptionKeys(rd.Now, rd.ID)
		},
			integer("database_id", func(r *key) int { return int(r.DatabaseID) }),
			integer("encryption_state", func(r *key) int { return r.State }),
			integer("encryption_scan_state", func(r *key) int { return r.ScanState }),
			col[key]{
				name: "percent_complete",
				typ:  sqltypes.TFloat,
				get:  func(r *key) value { return sqltypes.NewFloat(r.Percent) },
			},
			nv("key_algorithm", 32, func(*key) string { return "AES" }),
			integer("key_length", func(r *key) int {
				n, _ := strconv.Atoi(strings.TrimPrefix(r.Algorithm, "AES_"))
				return n
			}),
			bin("encryptor_thumbprint", 20, func(r *key) []byte { return r.Encryptor }),
			nv("encryptor_type", 32, func(r *key) string { return r.EncryptorType }),
		),
		view("sys", "master_key_passwords", func(rd *Reader, _ engine.DatabaseID) ([]cred, error) {
			return slices.DeleteFunc(rd.In.Credentials(rd.Now, rd.ID), func(c cred) bool {
				return c.Family.IsZero()
			}), nil
		},
			integer("credential_id", func(r *cred) int { return r.ID }),
			guid("family_guid", func(r *cred) engine.GUID { return r.Family }),
		),
	}
}
