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

// minCertificateValidity is the remaining validity below which a certificate has missed its renewal. Certificates are valid for at
// least a year, and are renewed in the last third of that time.
const minCertificateValidity = 30 * 24 * time.Hour

// checkSecrets checks that the Secrets that cannot be recreated exist, and when the certificates expire. It never reads keys
// or passwords from them.
func (ch *Checker) checkSecrets(
	ctx context.Context,
	s *section,
	owner client.Object,
	spec *v1alpha1.ServerSpec,
	replicas, masterKeys []string,
	now time.Time,
) {
	sa, saKey := spec.SAPasswordSecret(owner.GetName())
	ns := owner.GetNamespace()
	var missing, present []string
	var ends []certificateExpiry

	look := func(name string, keys ...string) bool {
		var secret corev1.Secret

		err := ch.Client.Get(ctx, client.ObjectKey{Namespace: ns, Name: name}, &secret)
		switch {
		case apierrors.IsNotFound(err):
			missing = append(missing, name)
			return true
		case err != nil:
			s.addReadError("Secrets", err)
			return false
		}

		for _, k := range keys {
			if len(secret.Data[k]) == 0 {
				missing = append(missing, name+" (key "+k+")")
				return true
			}
		}

		present = append(present, name)
		for _, k := range []string{corev1.TLSCertKey, "manager.crt"} {
			if at, ok := parseExpiry(secret.Data[k]); ok {
				ends = append(ends, certificateExpiry{name: name + "/" + k, at: at})
			}
		}

		return true
	}
	if !look(v1alpha1.CASecretName(owner.GetName()), corev1.TLSCertKey, corev1.TLSPrivateKeyKey) ||
		!look(v1alpha1.OperatorSecretName(owner.GetName()), "password") || !look(sa, saKey) {
		return
	}

	if g, _ := owner.(*v1alpha1.SQLServerAvailabilityGroup); g.Contained() != "" &&
		!look(v1alpha1.MachineKeySecretName(g.Name), v1alpha1.MachineKeyEntry) {
		return
	}

	if ad := spec.ActiveDirectory; ad != nil && !look(ad.KeytabSecretRef.Name, ad.KeytabSecretRef.Key) {
		return
	}

	for _, name := range masterKeys {
		if !look(name, v1alpha1.MasterKeyPasswordKey) {
			return
		}
	}

	if own := spec.EncryptionSecret(); own != "" &&
		!look(own, v1alpha1.ImportCertificateKey, v1alpha1.ImportPrivateKeyKey, v1alpha1.ImportPasswordKey) {
		return
	}

	if len(missing) > 0 {
		s.addFailure(CodeSecretMissing, "Secrets", "missing: "+strings.Join(missing, ", "),
			"restore them from a backup of the cluster; the Secret of sa can also be created again")
	} else {
		s.addOK("Secrets", "a backup of the cluster must contain "+strings.Join(present, ", "))
	}

	for _, r := range replicas {
		if !look(v1alpha1.ReplicaTLSSecretName(r)) {
			return
		}
	}

	judgeCertificates(s, ends, now)
}

type certificateExpiry struct {
	name string
	at   time.Time
}

func parseExpiry(text []byte) (time.Time, bool) {
	block, _ := pem.Decode(text)
	if block == nil {
		return time.Time{}, false
	}

	c, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return time.Time{}, false
	}

	return c.NotAfter, true
}

func judgeCertificates(s *section, ends []certificateExpiry, now time.Time) {
	if len(ends) == 0 {
		return
	}

	first := ends[0]
	for _, e := range ends {
		if e.at.Before(first.at) {
			first = e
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
		s.addWarning(CodeCertificate, "certificates", text, "the operator should have renewed it; see the operator's logs")
	default:
		s.addOK("certificates", fmt.Sprintf("%d of them; the first, %s", len(ends), text))
	}
}
