package login

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/loginimport"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

const sourcePasswordVariable = "MSSQL_SOURCE_PASSWORD"

// source is the server that has the logins.
type source struct {
	from, login, passwordFile, caFile, certificateName string
	trustCertificate, oldTLS                           bool

	// address and tls are set by parseFlags.
	address string
	tls     *tls.Config
}

// addFlags registers the flags that say how to reach the server from which the logins are imported.
func (s *source) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&s.from, "from", "", "Server that has the logins, as HOST or HOST,PORT")
	flags.StringVar(&s.login, "login", "sa", "Login on the source; it needs CONTROL SERVER to read password hashes")
	flags.StringVar(&s.passwordFile, "password-file", "", "File with the password of --login")
	flags.StringVar(&s.caFile, "source-ca-file", "",
		"PEM file with the authority of the source's certificate; this machine's authorities by default")
	flags.StringVar(&s.certificateName, "source-certificate-name", "",
		"Name in the source's certificate, if it is not that of --from")
	flags.BoolVar(&s.trustCertificate, "trust-source-certificate", false,
		"Accept any certificate of the source; an attacker on the network can then read its password and the hashes")
	flags.BoolVar(&s.oldTLS, "allow-old-tls", false,
		"Allow TLS 1.0 and its ciphers, for a source of 2014 or older that lacks updates")
}

// parseFlags checks the flags of the source and sets its address and TLS settings, before any server is contacted.
func (s *source) parseFlags() error {
	// --from has SQL Server's form [tcp:]HOST[\INSTANCE][,PORT], or is HOST:PORT.
	host, port, _ := strings.Cut(strings.TrimPrefix(s.from, "tcp:"), ",")
	if h, p, err := net.SplitHostPort(host); err == nil && port == "" {
		host = h
		port = p
	}

	host, instance, hasInstance := strings.Cut(strings.Trim(host, " []"), `\`)
	if hasInstance && port == "" {
		return exit.Errorf(exit.Usage, "SQL Server Configuration Manager shows it under TCP/IP",
			"--from needs the port of the instance %s, as HOST,PORT", instance)
	}

	port = cmp.Or(strings.TrimSpace(port), "1433")
	if _, err := strconv.ParseUint(port, 10, 16); err != nil || host == "" {
		return exit.Errorf(exit.Usage, "", "--from must be HOST or HOST,PORT, got %q", s.from)
	}

	if s.trustCertificate && (s.caFile != "" || s.certificateName != "") {
		return exit.Errorf(exit.Usage, "",
			"--trust-source-certificate cannot be combined with --source-ca-file or --source-certificate-name")
	}

	s.address = net.JoinHostPort(host, port)

	return s.configureTLS(host)
}

// configureTLS sets s.tls from the flags about the source's certificate and TLS version.
func (s *source) configureTLS(host string) error {
	s.tls = &tls.Config{
		ServerName:         cmp.Or(s.certificateName, host),
		InsecureSkipVerify: s.trustCertificate,
		MinVersion:         tls.VersionTLS12,
	} //nolint:gosec // only on request
	// --allow-old-tls is for a SQL Server 2014 or older that lacks updates. It allows TLS 1.0, and two ciphers of that
	// version besides those that Go considers secure.
	if s.oldTLS {
		s.tls.MinVersion = tls.VersionTLS10
		for _, suite := range tls.CipherSuites() {
			s.tls.CipherSuites = append(s.tls.CipherSuites, suite.ID)
		}

		s.tls.CipherSuites = append(
			s.tls.CipherSuites, tls.TLS_RSA_WITH_AES_256_CBC_SHA, tls.TLS_RSA_WITH_AES_128_CBC_SHA,
		)
	}

	if s.caFile == "" {
		return nil
	}

	roots, err := readAuthorities(s.caFile)
	s.tls.RootCAs = roots

	return err
}

// readAuthorities reads the certificate authorities in a PEM file, against which the certificate of the source server
// is checked.
func readAuthorities(path string) (*x509.CertPool, error) {
	content, err := arguments.ReadSmallFile(path)
	if err != nil {
		return nil, exit.With(exit.Usage, "", err)
	}

	pem, err := textfile.SecretPEM(content)
	if err != nil {
		return nil, exit.Errorf(exit.Usage, "export it in Base64", "%s %v", path, err)
	}

	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(pem) {
		return nil, exit.Errorf(exit.Usage, "export it in Base64", "%s has no certificate in PEM format", path)
	}

	return roots, nil
}

// readPasswordFile returns the password in a file, without the final line break. An empty or odd-looking password only
// causes a warning, because an old server can have any password.
func readPasswordFile(streams *iostreams.IOStreams, path string) (string, error) {
	content, err := arguments.ReadSmallFile(path)
	if err != nil {
		return "", exit.With(exit.Usage, "", err)
	}

	text, err := textfile.SecretText(content)
	if err != nil {
		return "", exit.Errorf(exit.Usage, "", "%s %v", path, err)
	}

	password := strings.TrimRight(text, "\r\n")
	if password == "" {
		fmt.Fprintf(streams.ErrOut, "%s %s is empty\n", streams.Mark(iostreams.MarkWarn), path)
	}

	ui.WarnOfPasswordFlaw(streams, path, password)

	return password, nil
}

// readPassword takes the source's password from --password-file, the environment or the terminal, in that order.
func (s *source) readPassword(streams *iostreams.IOStreams) (string, error) {
	if s.passwordFile != "" {
		return readPasswordFile(streams, s.passwordFile)
	}

	if password := os.Getenv(sourcePasswordVariable); password != "" {
		ui.WarnOfPasswordFlaw(streams, sourcePasswordVariable, password)
		return password, nil
	}

	return ui.Password(streams, s.login+" on "+s.from, sourcePasswordVariable)
}

// readLogins logs in to the source, and returns its logins.
func (s *source) readLogins(ctx context.Context, streams *iostreams.IOStreams) (loginimport.Server, error) {
	password, err := s.readPassword(streams)
	if err != nil {
		return loginimport.Server{}, err
	}

	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	dialer := newDialer()

	conn, err := dialer.Dial(ctx, s.address, mssql.Login{User: s.login, Password: fixedPassword(password), TLS: s.tls})
	if err != nil {
		code := exit.Of(err)
		hint := tlsHint(err)
		if hint == "" && mssql.AsError(err).Kind == ag.ErrUnreachable {
			code = exit.NotFound
			hint = "check the host and the port in --from, and that this machine can reach them"
		}

		if hint == "" && password == "" && s.passwordFile != "" {
			hint = s.passwordFile + " is empty, so an empty password was sent: write the password into it"
		}

		return loginimport.Server{}, exit.With(code, hint,
			fmt.Errorf("cannot log in to %s as %s: %w", s.from, s.login, err))
	}

	defer func() { _ = conn.Close() }()

	server, err := loginimport.Read(ctx, conn)
	if err != nil {
		err = fmt.Errorf("cannot read the logins of %s: %w", s.from, err)
	}

	return server, err
}

// tlsHint returns the hint for a failed TLS handshake, or "". It looks at the error's text, which is all that the
// driver keeps of the cause.
func tlsHint(err error) string {
	switch text := err.Error(); {
	case strings.Contains(text, "certificate"):
		return "name the authority of its certificate with --source-ca-file; for a self-signed one on a network that " +
			"you trust, use --trust-source-certificate"
	case strings.Contains(text, "TLS"):
		return "a server of 2014 or older without updates needs --allow-old-tls"
	}

	return ""
}
