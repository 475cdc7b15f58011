package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/kerberos"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/readings"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

// Exit codes. Every refusal to start is 1, as in the image; other ends are MSSQLSIM_FATAL_CODE's.
const (
	exitOK      = 0
	exitRefused = 1
)

// run is the whole process; it returns the exit code.
func run(ctx context.Context, args, environ []string, stdout, stderr io.Writer) int {
	s, err := readSettings(args, environ, time.Now(), readings.Seen())
	if err != nil {
		fmt.Fprintf(stderr, "sqlservr: %v\n", err)
		return exitRefused
	}

	if s.printVersion {
		fmt.Fprintf(stdout, "Simulated Microsoft SQL Server for tests, major version %d %s\n", s.major, s.version)
		return exitOK
	}

	if s.printInfo {
		fmt.Fprintf(stdout, programInfo, s.fullVersion())
		return exitOK
	}

	if problem := checkPrerequisites(&s); problem != "" {
		fmt.Fprintln(stderr, problem)
		return exitRefused
	}

	log, err := openErrorLog(s.errorLog, stdout)
	if err != nil {
		fmt.Fprintf(stderr, "sqlservr: Error: the error log could not be opened: %v\n", err)
		return exitRefused
	}

	defer func() { _ = log.Close() }()

	name := s.serverName
	isNameCut := false
	if name == "" {
		host, err := os.Hostname()
		if err != nil {
			fmt.Fprintf(stderr, "sqlservr: read the host name: %v\n", err)
			return exitRefused
		}

		name, isNameCut = serverName(host)
	}

	master, isFirstStart, err := openMaster(&s)
	if err != nil {
		writeLogLine(log, "Server", err.Error())
		return exitRefused
	}

	if isFirstStart || s.resetSA {
		if problem := passwordProblem(s.saPassword); problem != "" {
			writeLogLine(log, "Server", "ERROR: Unable to set system administrator password: "+problem+".")
			return exitRefused
		}
	}

	cert, err := loadCertificate(&s, log)
	if err != nil {
		writeLogLine(log, "Server", err.Error())
		return exitRefused
	}

	if isNameCut {
		writeLogLine(
			log,
			"Server",
			fmt.Sprintf("The host name has more than %d characters; the server name is cut to %s.",
				maxServerName, name),
		)
	}

	if s.fatalMessage != "" {
		writeLogLine(log, "Server", s.fatalMessage)
		return s.fatalCode
	}

	restoreOpenFileLimit()

	if !sleepUnlessStopped(ctx, s.startTime) {
		return exitOK // The process was asked to stop during its start.
	}

	if err := master.markOpened(&s, isFirstStart); err != nil {
		writeLogLine(log, "Server", err.Error())
		return exitRefused
	}

	if isFirstStart {
		if err := master.write(); err != nil {
			writeLogLine(log, "Server", err.Error())
			return exitRefused
		}

		// As on a real server, tempdb.mdf shows that the server has been up.
		if err := os.WriteFile(filepath.Join(filepath.Dir(s.masterFile), "tempdb.mdf"), nil, 0o660); err != nil {
			writeLogLine(log, "Server", fmt.Sprintf("CREATE FILE encountered an error for tempdb.mdf: %v", err))
		}
	}

	config := serverConfig(&s, name, cert, log)
	config.Store = master.Store
	config.TempDBFiles = true
	password := s.saPassword

	if isFirstStart {
		config.Engine.SAPassword = randomPassword()
	}

	scripts := master.startUpgradeScripts(&s, log)
	config.Refuse = scripts.refuseLogin

	srv, err := simserver.Start(config)
	if err != nil {
		writeLogLine(log, "Server", fmt.Sprintf("The instance could not start: %v", err))
		return exitRefused
	}

	if s.scriptFails && scripts.running.Load() && sleepUnlessStopped(ctx, s.scriptTime) {
		writeLogLine(log, "Server", scriptFailure)
		srv.Kill()

		return exitRefused
	}

	if isFirstStart {
		if !sleepUnlessStopped(ctx, s.setupTime) {
			return waitForExit(ctx, srv, &s) // The first start was interrupted, so sa keeps its random password.
		}

		if err := setSAPassword(ctx, srv, config.Engine.SAPassword, password); err != nil {
			writeLogLine(log, "Server", fmt.Sprintf("ERROR: Unable to set system administrator password: %v.", err))
			return exitRefused
		}
	}

	if s.agent {
		writeLogLine(log, "Server", "SQL Server Agent is enabled.")
	}

	return waitForExit(ctx, srv, &s)
}

// waitForExit returns the exit code when the instance has ended, by itself or after a signal.
func waitForExit(ctx context.Context, srv *simserver.Server, s *settings) int {
	select {
	case <-ctx.Done():
		time.Sleep(s.stopTime)
		stop, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
		defer cancel()

		if err := srv.Stop(stop); err != nil {
			return exitRefused
		}

		return exitOK
	case e := <-srv.Done():
		srv.Kill()
		return e.Code
	}
}

// sleepUnlessStopped waits; false means that the process was asked to stop meanwhile.
func sleepUnlessStopped(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()

	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// checkPrerequisites checks the EULA, the memory and the volume, and returns why the server cannot start, or "". It
// also creates the volume's directories and sets s.memoryMB.
func checkPrerequisites(s *settings) string {
	if !s.eulaAccepted {
		return "The SQL Server End-User License Agreement (EULA) must be accepted before SQL Server can start.\n" +
			"Accept it with the environment variable ACCEPT_EULA=Y, the argument --accept-eula or accepteula = Y " +
			"in mssql.conf.\n" +
			"(This is a simulated server for tests, which asks as the product does.)"
	}

	memory := s.memoryMB
	if memory == 0 {
		memory = machineMemoryMB(s)
	}

	if memory != 0 && memory < minMemoryMB {
		return fmt.Sprintf(
			"sqlservr: This program requires a machine with at least %d megabytes of memory. This one has %d.",
			minMemoryMB, memory,
		)
	}

	s.memoryMB = memory
	system := filepath.Join(s.root, ".system")
	for _, dir := range []string{system, s.dataDir, s.logDir, s.backupDir, filepath.Join(s.root, "secrets")} {
		if err := os.MkdirAll(dir, 0o770); err != nil {
			return fmt.Sprintf("sqlservr: Error: The system directory [%s] could not be created: %v", dir, err)
		}
	}

	probe, err := os.CreateTemp(system, "write-*")
	if err != nil {
		return fmt.Sprintf("sqlservr: Error: The system directory [%s] is not writable: %v", system, err)
	}

	_ = probe.Close()
	_ = os.Remove(probe.Name())

	return ""
}

// loadCertificate returns the configured TLS certificate. An empty result makes the server generate one.
func loadCertificate(s *settings, log io.Writer) (tls.Certificate, error) {
	selfGenerated := "A self-generated certificate was successfully loaded for encryption."
	if s.tlsCert == "" && s.tlsKey == "" {
		writeLogLine(log, "Server", selfGenerated)
		return tls.Certificate{}, nil
	}

	c, err := tls.LoadX509KeyPair(s.tlsCert, s.tlsKey)
	if err != nil {
		return c, fmt.Errorf("TLS could not be initialised from network.tlscert and network.tlskey: %w", err)
	}

	if s.strictCertificate && !isKnownToWork(c.Leaf) {
		writeLogLine(log, "Server", selfGenerated)
		return tls.Certificate{}, nil
	}

	writeLogLine(log, "Server", fmt.Sprintf(
		"The certificate [Certificate File:'%s', Private Key File:'%s'] was successfully loaded for encryption.",
		s.tlsCert, s.tlsKey,
	))

	return c, nil
}

// isKnownToWork reports whether a certificate is of the kind that is proven to work: signed with RSA
// and with a common name within the standard's limit.
func isKnownToWork(c *x509.Certificate) bool {
	const longestCommonName = 64
	switch c.SignatureAlgorithm {
	case x509.SHA256WithRSA, x509.SHA384WithRSA, x509.SHA512WithRSA:
		return len(c.Subject.CommonName) <= longestCommonName
	default:
		return false
	}
}

func serverConfig(s *settings, name string, cert tls.Certificate, log io.Writer) simserver.Config {
	limit := s.memoryMB * 80 / 100 // the default share of the container's memory
	if s.memoryLimitMB > 0 {
		limit = s.memoryLimitMB
	}

	config := simserver.Config{
		Dir:             s.root,
		Address:         net.JoinHostPort(s.ip, strconv.Itoa(s.port)),
		TLS:             s.tls,
		Certificate:     cert,
		ForceEncryption: s.forceEncryption,
		ForceStrict:     s.forceStrict,
		ErrorLog:        log,
		Engine: engine.Config{
			ServerName:      name,
			MachineName:     name,
			MachineKey:      machineKey(s.root),
			Seed:            s.seed,
			Refuse:          s.refusedText,
			SAPassword:      s.saPassword,
			ResetSA:         s.resetSA,
			Major:           s.major,
			Version:         s.version,
			Edition:         s.edition,
			HADR:            s.hadr,
			Collation:       s.collation,
			DataPath:        s.dataDir,
			LogPath:         s.logDir,
			BackupPath:      s.backupDir,
			MemoryKB:        int64(limit) << 10,
			ProcessID:       os.Getpid(),
			PasswordHistory: s.passwordHistory,
			PasswordMinAge:  s.passwordMinAge,
			PasswordRounds:  s.passwordRounds,
			Agent:           s.agent,
			SingleUser:      s.singleUser,
			Readings:        s.readings,
			Timings:         s.timings,
			Observed:        s.observed,
			SpareMemoryMB:   new(s.memoryMB - limit),
			TimeZone:        time.Local,
			OldErrorLogs:    readOldErrorLogs(s.errorLog),
		},
	}
	for _, text := range s.traceFlags {
		if flag, err := strconv.Atoi(text); err == nil {
			config.Engine.TraceFlags = append(config.Engine.TraceFlags, flag)
		}
	}

	if s.keytab != "" {
		config.Domain = &kerberos.Domain{
			Keytab:   s.keytab,
			Account:  s.account,
			Krb5Conf: s.krb5Conf,
			Log:      func(text string) { writeLogLine(log, "Server", text) },
		}
	}

	if s.noIPv6 {
		config.Dial = dialWithoutIPv6
	}

	if s.dacPort > 0 {
		config.Admin = net.JoinHostPort("127.0.0.1", strconv.Itoa(s.dacPort))
	}

	return config
}

// keptLogs is how many old error logs stay beside the current one.
const keptLogs = 6

// errorLogWriter is the error log file together with stdout, where the image shows it too.
type errorLogWriter struct {
	io.Writer
	f *os.File
}

func (l *errorLogWriter) Close() error { return l.f.Close() }

// openErrorLog rotates the old error logs and opens a new one.
func openErrorLog(name string, stdout io.Writer) (*errorLogWriter, error) {
	if err := os.MkdirAll(filepath.Dir(name), 0o770); err != nil {
		return nil, err
	}

	for i := keptLogs; i > 0; i-- {
		from := name
		if i > 1 {
			from = name + "." + strconv.Itoa(i-1)
		}

		if err := os.Rename(from, name+"."+strconv.Itoa(i)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, err
		}
	}

	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o640)
	if err != nil {
		return nil, err
	}

	return &errorLogWriter{Writer: io.MultiWriter(f, stdout), f: f}, nil
}

// readOldErrorLogs returns the lines of the rotated error logs, the newest file first.
func readOldErrorLogs(name string) (logs [][]engine.ErrorLogRow) {
	const layout = "2006-01-02 15:04:05.00"

	for i := 1; i <= keptLogs; i++ {
		content, err := os.ReadFile(name + "." + strconv.Itoa(i))
		if err != nil {
			break
		}

		var rows []engine.ErrorLogRow
		for line := range strings.Lines(string(content)) {
			if date, err := time.Parse(layout, line[:min(len(layout), len(line))]); err == nil {
				process, text, _ := strings.Cut(strings.TrimSpace(line[len(layout):]), " ")
				rows = append(rows, engine.ErrorLogRow{Date: date, Process: process, Text: strings.TrimSpace(text)})
			}
		}

		logs = append(logs, rows)
	}

	return logs
}

func writeLogLine(w io.Writer, process, text string) {
	fmt.Fprintf(w, "%s %-11s %s\n", time.Now().Format("2006-01-02 15:04:05.00"), process, text)
}
