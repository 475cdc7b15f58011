//go:build linux

package sqlservr

import (
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// operatorAuthorityPrefix begins the name of each certificate authority that the operator has created.
const operatorAuthorityPrefix = "kubectl-mssql "

// FindLastReplica returns the replica that has last started SQL Server on a volume of a release before 0.8.0, which
// records no owner. It reads the replica's address from the certificate that this start has left on the volume.
//
// It finds none if that server was no replica, or had a certificate of the user's own, whose names prove nothing.
func FindLastReplica(options config.Options) (replica ag.VolumeOwner, found bool) {
	lastConf, err := readConf(filepath.Join(options.DataDir, confName))
	if err != nil || lastConf["hadr.hadrenabled"] != "1" {
		return ag.VolumeOwner{}, false
	}

	cert := readInstalledCertificate(options)
	if cert == nil || !strings.HasPrefix(cert.Issuer.CommonName, operatorAuthorityPrefix) {
		return ag.VolumeOwner{}, false
	}

	// The replica's own addresses come first in the certificate, and have the form HOST.NAME.NAMESPACE.svc.
	const labelsOfAddress = 4

	for _, name := range cert.DNSNames {
		labels := strings.Split(name, ".")
		if len(labels) != labelsOfAddress || labels[3] != "svc" {
			continue
		}

		return ag.VolumeOwner{Namespace: labels[2], Name: labels[1], Replica: podOfHost(cert, labels[0])}, true
	}

	return ag.VolumeOwner{}, false
}

// podOfHost returns the name of the pod that has a host name. If that was shortened, the certificate has both names.
func podOfHost(cert *x509.Certificate, host string) string {
	for _, name := range cert.DNSNames {
		if pod, _, _ := strings.Cut(name, "."); pod != host && v1alpha1.HostName(pod) == host {
			return pod
		}
	}

	return host
}

// readInstalledCertificate returns the certificate that [InstallTLS] has written last, or nil if it cannot be read.
func readInstalledCertificate(options config.Options) *x509.Certificate {
	text, err := os.ReadFile(filepath.Join(options.DataDir, "tls", "tls.crt"))
	if err != nil {
		return nil
	}

	block, _ := pem.Decode(text)
	if block == nil {
		return nil
	}

	cert, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return nil
	}

	return cert
}
