package secrets

import (
	"crypto/rand"
	"fmt"
	"math/big"
	"unicode"
	"unicode/utf8"
)

// Limits of SQL Server's password policy.
const (
	minPasswordLength  = 8
	maxPasswordLength  = 128
	minPasswordClasses = 3
)

// passwordWeakness returns why SQL Server would refuse a password for sa, or "" if it would accept it.
// The result never quotes the password.
func passwordWeakness(password string) string {
	if !utf8.ValidString(password) {
		return "it is not valid UTF-8"
	}

	length := utf8.RuneCountInString(password)
	switch {
	case length == 0:
		return "it is empty"
	case length < minPasswordLength:
		return "it has fewer than 8 characters"
	case length > maxPasswordLength:
		return "it has more than 128 characters"
	}

	return characterWeakness(password)
}

// characterWeakness returns why SQL Server would refuse a password for the characters in it, or "". A password must
// have no control character, and must mix at least three of uppercase letters, lowercase letters, digits and symbols.
func characterWeakness(password string) string {
	var upper, lower, digit, symbol bool
	for _, char := range password {
		switch {
		case unicode.IsControl(char):
			return "it contains a control character, such as a line end"
		case unicode.IsUpper(char):
			upper = true
		case unicode.IsLower(char):
			lower = true
		case unicode.IsDigit(char):
			digit = true
		default:
			symbol = true
		}
	}

	classes := 0
	for _, has := range []bool{upper, lower, digit, symbol} {
		if has {
			classes++
		}
	}

	if classes < minPasswordClasses {
		return "it has characters from fewer than three of these classes: uppercase letters, lowercase letters, " +
			"digits, symbols"
	}

	return ""
}

// NewPassword returns a random password of 32 letters and digits that meets SQL Server's policy. With about 190 bits of
// entropy, it needs no symbols, which are awkward in shells.
func NewPassword() (string, error) {
	const (
		length   = 32
		alphabet = "ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz23456789"
	)
	for {
		password := make([]byte, length)
		for i := range password {
			n, err := rand.Int(rand.Reader, big.NewInt(int64(len(alphabet))))
			if err != nil {
				return "", fmt.Errorf("create a password: %w", err)
			}

			password[i] = alphabet[n.Int64()]
		}

		// Try again in the rare case that a class of characters is missing.
		if passwordWeakness(string(password)) == "" {
			return string(password), nil
		}
	}
}
