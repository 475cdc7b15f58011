package reasons

// certificateEntries explains the expiry and rotation of certificates. Codes from 3170 to 3179.
func certificateEntries() []Entry {
	dates := "See all dates: kubectl mssql status NAME -v"

	return []Entry{
		{
			Code:  "MSSQL3170",
			Name:  "CertificateExpires",
			Title: "A certificate expires within 30 days",
			Summary: "The message names the certificate that expires first. Open connections stay after that day, " +
				"but new ones fail: of clients for a TDS certificate or a CA, of replicas for an endpoint " +
				"certificate, and of the operator for an instance manager's. " +
				"The operator renews its own certificates earlier, unless the resource is paused.",
			Look: []string{dates},
			Do: []string{
				"TDS: SQL Server reads a renewed certificate when it starts, and the operator restarts it 7 days " +
					"before the expiry. To choose the time: kubectl mssql restart NAME",
				"A certificate of your own: put a renewed one into the Secret in spec.tls.secretName.",
				"Endpoint: bring back the replica that the rotation is waiting for.",
				"PreviousCA: give clients the ca.crt in ConfigMap NAME-ca. Then end the warning: " +
					"kubectl annotate secret NAME-ca kubectl-mssql.io/previous-expiry-",
				"If the resource is paused: kubectl mssql resume NAME",
			},
		},
		{
			Code:  "MSSQL3171",
			Name:  "CertificateRotationFailed",
			Title: "An endpoint certificate was not replaced",
			Summary: "SQL Server refused a statement, or a replica did not connect with the new certificate and uses " +
				"the old one again. No data is at risk. The operator tries again every hour.",
			Look: []string{dates, "Look for failed handshakes: kubectl mssql logs NAME"},
			Do: []string{
				"Correct what the message names. A node whose clock is more than a day behind rejects a " +
					"new certificate.",
				"To try again at once: kubectl mssql rotate certificates NAME",
			},
		},
		{
			Code:  "MSSQL3172",
			Name:  "RotatingCertificates",
			Title: "Certificates are being rotated",
			Summary: "The operator replaces the certificates of the mirroring endpoints, one replica at a time. " +
				"It continues only while every replica follows the primary, or when a certificate has less " +
				"than 7 days left.",
			Look: []string{"kubectl mssql status NAME"},
			Do:   []string{"Wait, or bring back the replica that the message names."},
		},
		{
			Code:  "MSSQL3173",
			Name:  "CertificateRejected",
			Title: "A server's certificate cannot be verified",
			Summary: "The operator does not log in to a server whose TDS certificate has expired, has an expired or " +
				"unknown issuer, or lacks the replica's name. It cannot promote or repair that replica, and clients " +
				"that verify the certificate fail too. The replica's data is intact, so do not force a failover.",
			Look: []string{dates, "See whether SQL Server has loaded its certificate: kubectl mssql logs NAME"},
			Do: []string{
				"Put a valid certificate with its chain into the Secret that spec.tls names. " +
					"The operator then restarts the servers, also in a group that has no primary.",
				"A primary that the operator cannot observe may be taking writes, so it keeps its pod. " +
					"When the Secret is valid, delete that pod: kubectl delete pod REPLICA",
			},
			Meaning: Meaning{
				Explains: []string{"RolloutWaits", "AttemptsUsedUp", "PromotionRefused"},
			},
		},
	}
}
