package store

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/savedtext"
)

func TestCredentialsFromSecret_ReadsEachSavedForm(t *testing.T) {
	t.Parallel()

	const key = "sv=2024&sig=a%2Fb"

	for name, content := range savedtext.Pasted(key) {
		secret := data(backup.KeyAccessKeyID, content, backup.KeySecretAccessKey, content, backup.KeySASToken, content)

		if c, err := CredentialsFromSecret(inS3, "Secret s", secret); c.AccessKeyID != key || c.SecretAccessKey != key {
			t.Errorf("S3, %s: got other keys, or %v", name, err)
		}

		if c, err := CredentialsFromSecret(inAzure, "Secret s", secret); c.SASToken != key {
			t.Errorf("Azure, %s: got another token, or %v", name, err)
		}
	}

	unmarked := data(backup.KeySASToken, savedtext.UTF16(key, binary.LittleEndian))
	if _, err := CredentialsFromSecret(inAzure, "Secret s", unmarked); !strings.Contains(fmt.Sprint(err), "UTF-16") {
		t.Errorf("UTF-16 without a mark: %v", err)
	}
}
