package engine_test

import (
	"encoding/hex"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// The values are those that hashcat publishes as examples of the formats of 2005 and 2012.
func TestPasswordHashesAreThoseOfRealServers(t *testing.T) {
	t.Parallel()
	server := func(rounds int) *engine.Instance {
		return engine.Open(engine.Config{
			ServerName:     "a",
			Major:          17,
			SAPassword:     "Passw0rd!",
			PasswordRounds: rounds,
		}, engine.NewDisk(), time.Unix(0, 0))
	}

	in := server(engine.ProductRounds)
	for name, text := range map[string]string{
		"2005": "010018102152f8f28c8499d8ef263c53f8be369d799f931b2fbe",
		"2012": "02000102030434ea1b17802fd95ea6316bd61d2c94622ca3812793e8fb1672487b5c904a45a31b2ab4a78890d563d2fcf5663e46fe797d71550494be50cf4915d3f4d55ec375",
	} {
		hash, err := hex.DecodeString(text)
		if err != nil {
			t.Fatal(err)
		}

		if !in.PasswordMatches(hash, "hashcat") || in.PasswordMatches(hash, "Hashcat") {
			t.Errorf("%s: the password is not the one of the example", name)
		}
	}

	hash := in.NewPasswordHash("Passw0rd!")
	switch {
	case len(hash) != 70:
		t.Errorf("the hash has %v bytes, want 70", len(hash))
	case hash[0] != 3:
		t.Errorf("the hash has version %v, want 3", hash[0])
	case !in.PasswordMatches(hash, "Passw0rd!"):
		t.Error("the password does not match its hash")
	case in.PasswordMatches(hash, "passw0rd!"):
		t.Error("the password matches in another case")
	case server(0).PasswordMatches(hash, "Passw0rd!"):
		t.Error("an older server accepts the format of 2025")
	}
}
