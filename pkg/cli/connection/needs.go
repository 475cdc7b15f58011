package connection

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
)

// Needs are what an application needs beside its string, one a line: files, environment variables, properties.
func (c *Connection) Needs(d connstr.Driver) []string {
	var out []string
	add := func(format string, args ...any) { out = append(out, fmt.Sprintf(format, args...)) }

	file := connstr.FileCA
	switch {
	case d == connstr.JDBC:
		file = connstr.FileTrustStore
	case d == connstr.Go:
		file = connstr.FileCAPEM
	}

	switch outside := c.CertificateName != ""; {
	case outside && d == connstr.JDBC:
		add(`%s: %s | base64 -d > %[1]s`,
			file,
			c.program.Kubectl(`get configmap %s -n %s -o jsonpath='{.binaryData.truststore\.p12}'`,
				v1alpha1.CASecretName(c.Server), c.Namespace))
	case outside:
		add(`%s: %s | base64 -d > %[1]s`,
			file, c.program.Kubectl(`get secret %s -n %s -o jsonpath='{.data.ca\.crt}'`, c.Secret, c.Namespace))
	case d == connstr.JDBC:
		add("Secret %s and %s of ConfigMap %s, mounted together at %s",
			c.Secret, file, v1alpha1.CASecretName(c.Server), c.Dir)
	default:
		add("Secret %s, mounted at %s", c.Secret, c.Dir)
	}

	switch d {
	case connstr.Go:
	case connstr.JDBC:
		add("properties user and password, from the keys username and password of Secret %s", c.Secret)
	case connstr.Sqlcmd:
		add("environment variable SQLCMDPASSWORD, from the key password of Secret %s", c.Secret)
		fallthrough
	default:
		add("environment variable SSL_CERT_FILE=%s/%s", c.Dir, file)
	}

	return out
}

// Print writes the string to standard output, and what else the application needs to standard error.
func (c *Connection) Print(s *iostreams.IOStreams, d connstr.Driver) error {
	text, err := c.For(d)
	if err != nil {
		return err
	}

	fmt.Fprintln(s.ErrOut, "The application also needs:")

	for _, l := range c.Needs(d) {
		fmt.Fprintf(s.ErrOut, "  %s\n", l)
	}

	fmt.Fprintln(iostreams.Verbatim(s.Out), text)

	return nil
}
