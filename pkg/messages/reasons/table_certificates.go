package reasons

// certificates: expiry and rotation. Codes from 3170 to 3179.
func certificates() []Entry {
	dates := "See all dates: kubectl mssql status NAME -v"
	return []Entry{
		{
			"MSSQL3170", "CertificateExpires", "A certificate expires within 30 days",
			"The message names the certificate that expires first. Open connections stay after that day, but new ones fail: of clients for a TDS certificate or a CA, of replicas for an endpoint certificate, and of the operator for an instance manager's. The operator renews its own certificates earlier, unless the resource is paused.",
			[]string{dates},
			[]string{
				"TDS: SQL Server reads a renewed certificate when it starts, and the operator restarts it 7 days before the expiry. To choose the time: kubectl mssql restart NAME",
				"A certificate of your own: put a renewed one into the Secret in spec.tls.secretName.",
				"Endpoint: bring back the replica that the rotation is waiting for.",
				"PreviousCA: give clients the ca.crt in ConfigMap NAME-ca. Then end the warning: kubectl annotate secret NAME-ca kubectl-mssql.io/previous-expiry-",
				"If the resource is paused: kubectl mssql resume NAME",
			},
		},
		{
			"MSSQL3171", "CertificateRotationFailed", "An endpoint certificate was not replaced",
			"SQL Server refused a statement, or a replica did not connect with the new certificate and uses the old one again. No data is at risk. The operator tries again every hour.",
			[]string{dates, "Look for failed handshakes: kubectl mssql logs NAME"},
			[]string{
				"Correct what the message names. A node whose clock is more than a day behind rejects a new certificate.",
				"To try again at once: kubectl mssql rotate certificates NAME",
			},
		},
		{
			"MSSQL3172", "RotatingCertificates", "Certificates are being rotated",
			"The operator replaces the certificates of the mirroring endpoints, one replica at a time. It continues only while every replica follows the primary, or when a certificate has less than 7 days left.",
			[]string{"kubectl mssql status NAME"},
			[]string{"Wait, or bring back the replica that the message names."},
		},
	}
}
