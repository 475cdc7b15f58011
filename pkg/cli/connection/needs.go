package connection

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
)

// Requirements returns what an application needs besides its connection string, one item a line: files,
// environment variables and properties.
func (c *Connection) Requirements(driver connstr.Driver) []string {
	var needs []string
	add := func(format string, args ...any) { needs = append(needs, fmt.Sprintf(format, args...)) }

	caFile := connstr.FileCA
	switch {
	case driver == connstr.JDBC:
		caFile = connstr.FileTrustStore
	case driver == connstr.Go:
		caFile = connstr.FileCAPEM
	}

	// An application outside the cluster cannot mount the CA, so it gets a command that downloads the file.
	outside := c.CertificateName != ""

	switch {
	case outside && driver == connstr.JDBC:
		add(`%s: %s | base64 -d > %[1]s`,
			caFile,
			c.program.Kubectl(`get configmap %s -n %s -o jsonpath='{.binaryData.truststore\.p12}'`,
				v1alpha1.CASecretName(c.Server), c.Namespace))
	case outside:
		add(`%s: %s | base64 -d > %[1]s`,
			caFile, c.program.Kubectl(`get secret %s -n %s -o jsonpath='{.data.ca\.crt}'`, c.Secret, c.Namespace))
	case driver == connstr.JDBC:
		add("Secret %s and %s of ConfigMap %s, mounted together at %s",
			c.Secret, caFile, v1alpha1.CASecretName(c.Server), c.Dir)
	default:
		add("Secret %s, mounted at %s", c.Secret, c.Dir)
	}

	switch driver {
	case connstr.Go:
	case connstr.JDBC:
		add("properties user and password, from the keys username and password of Secret %s", c.Secret)
	case connstr.Sqlcmd:
		add("environment variable SQLCMDPASSWORD, from the key password of Secret %s", c.Secret)
		fallthrough
	default:
		add("environment variable SSL_CERT_FILE=%s/%s", c.Dir, caFile)
	}

	return needs
}

// Print writes the string to standard output, and what else the application needs to standard error.
func (c *Connection) Print(s *iostreams.IOStreams, driver connstr.Driver) error {
	text, err := c.For(driver)
	if err != nil {
		return err
	}

	fmt.Fprintln(s.ErrOut, "The application also needs:")

	for _, need := range c.Requirements(driver) {
		fmt.Fprintf(s.ErrOut, "  %s\n", need)
	}

	fmt.Fprintln(iostreams.Verbatim(s.Out), text)

	return nil
}
