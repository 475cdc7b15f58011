package check

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// minCertificateValidity is the remaining validity below which a certificate has missed its renewal. Certificates are
// valid for at least a year, and are renewed in the last third of that time.
const minCertificateValidity = 30 * 24 * time.Hour

// checkSecrets checks that the server's Secrets that cannot be recreated exist and are complete, and when its
// certificates expire. It never uses the keys or passwords in them.
func (ch *Checker) checkSecrets(
	ctx context.Context,
	s *section,
	owner client.Object,
	spec *v1alpha1.ServerSpec,
	replicas, masterKeySecrets []string,
	now time.Time,
) {
	saSecret, saKey := spec.SAPasswordSecret(owner.GetName())
	namespace := owner.GetNamespace()
	var missing, present []string
	var expiries []certificateExpiry

	// inspect records a Secret as present or as missing, which includes an empty key, and notes when its certificates
	// expire. It returns false if the Secret cannot be read, and the check then stops.
	inspect := func(name string, keys ...string) bool {
		var secret corev1.Secret

		err := ch.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &secret)
		switch {
		case apierrors.IsNotFound(err):
			missing = append(missing, name)
			return true
		case err != nil:
			s.addReadError("Secrets", err)
			return false
		}

		for _, key := range keys {
			if len(secret.Data[key]) == 0 {
				missing = append(missing, name+" (key "+key+")")
				return true
			}
		}

		present = append(present, name)
		for _, key := range []string{corev1.TLSCertKey, "manager.crt"} {
			if at, ok := parseExpiry(secret.Data[key]); ok {
				expiries = append(expiries, certificateExpiry{name: name + "/" + key, at: at})
			}
		}

		return true
	}
	if !inspect(v1alpha1.CASecretName(owner.GetName()), corev1.TLSCertKey, corev1.TLSPrivateKeyKey) ||
		!inspect(v1alpha1.OperatorSecretName(owner.GetName()), "password") || !inspect(saSecret, saKey) {
		return
	}

	if group, _ := owner.(*v1alpha1.SQLServerAvailabilityGroup); group.Contained() != "" &&
		!inspect(v1alpha1.MachineKeySecretName(group.Name), v1alpha1.MachineKeyEntry) {
		return
	}

	if directory := spec.ActiveDirectory; directory != nil &&
		!inspect(directory.KeytabSecretRef.Name, directory.KeytabSecretRef.Key) {
		return
	}

	for _, name := range masterKeySecrets {
		if !inspect(name, v1alpha1.MasterKeyPasswordKey) {
			return
		}
	}

	if encryptionSecret := spec.EncryptionSecret(); encryptionSecret != "" &&
		!inspect(
			encryptionSecret, v1alpha1.ImportCertificateKey, v1alpha1.ImportPrivateKeyKey, v1alpha1.ImportPasswordKey,
		) {
		return
	}

	if len(missing) > 0 {
		s.addFailure(CodeSecretMissing, "Secrets", "missing: "+strings.Join(missing, ", "),
			"restore them from a backup of the cluster; the Secret of sa can also be created again")
	} else {
		s.addOK("Secrets", "a backup of the cluster must contain "+strings.Join(present, ", "))
	}

	// The operator recreates the Secrets of the replicas, so only the expiry of their certificates matters.
	for _, replica := range replicas {
		if !inspect(v1alpha1.ReplicaTLSSecretName(replica)) {
			return
		}
	}

	judgeCertificates(s, expiries, now)
}

// certificateExpiry says when the certificate in one key of a Secret expires.
type certificateExpiry struct {
	name string
	at   time.Time
}

// parseExpiry returns when the first certificate in PEM data expires, or false if there is none.
func parseExpiry(pemData []byte) (time.Time, bool) {
	block, _ := pem.Decode(pemData)
	if block == nil {
		return time.Time{}, false
	}

	certificate, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return time.Time{}, false
	}

	return certificate.NotAfter, true
}

// judgeCertificates reports on the certificate that expires first.
func judgeCertificates(s *section, expiries []certificateExpiry, now time.Time) {
	if len(expiries) == 0 {
		return
	}

	first := expiries[0]
	for _, expiry := range expiries {
		if expiry.at.Before(first.at) {
			first = expiry
		}
	}

	left := first.at.Sub(now)
	text := fmt.Sprintf("%s ends in %s (%s)", first.name, humanize.Age(left), humanize.RFC3339(first.at))
	switch {
	case left <= 0:
		s.addFailure(CodeCertificate, "certificates",
			fmt.Sprintf("%s has ended on %s", first.name, humanize.RFC3339(first.at)),
			"delete that Secret: the operator recreates it; then restart the replica")
	case left < minCertificateValidity:
		s.addWarning(CodeCertificate, "certificates", text,
			"the operator should have renewed it; see the operator's logs")
	default:
		s.addOK("certificates", fmt.Sprintf("%d of them; the first, %s", len(expiries), text))
	}
}
