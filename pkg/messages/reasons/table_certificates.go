package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// certificateEntries explains the expiry and rotation of certificates. Codes from 3170 to 3179.
func certificateEntries() []Entry {
	dates := "See all dates: kubectl mssql status NAME -v"

	return []Entry{
		{
			Code:  "MSSQL3170",
			Name:  "CertificateExpires",
			Title: "A certificate expires within 30 days",
			Summary: "The message names the certificate that expires first. Once it has expired, open connections " +
				"stay, but new ones fail. If it is the server's TLS (TDS) certificate or its CA, clients cannot " +
				"connect. If it is an endpoint certificate, replicas cannot connect to each other. If it is an " +
				"instance manager's certificate, the operator cannot reach that pod. The operator renews its own " +
				"certificates in time, unless it is paused.",
			Steps: []Step{
				byHand("If the certificate or its CA is your own, put a renewed one into the Secret that spec.tls "+
					"names",
					inOwnSystems),
				do("If the operator has issued it, have it replaced now", plugin("rotate", "certificates", atServer)),
				do("For a TDS certificate, restart the servers so that they load the renewed one",
					plugin("restart", atServer)).then().interrupting("the primary's sessions are closed"),
			},
			Look: []string{dates},
			Do: []string{
				"If a renewed TDS certificate is not loaded 7 days before the expiry, the operator restarts the " +
					"servers by itself.",
				"If an endpoint certificate expires, its renewal may be waiting for a replica. Bring that replica " +
					"back.",
				"If the previous CA expires, clients that still trust only that CA will fail. Give all clients the " +
					"new ca.crt in ConfigMap NAME-ca. Then end the warning: kubectl annotate secret NAME-ca " +
					"kubectl-mssql.io/previous-expiry-",
				"If the resource is paused: kubectl mssql resume NAME",
			},
			Meaning: Meaning{
				Standing: Warning,
				EndedBy:  v1alpha1.WaitsForRepair,
			},
		},
		{
			Code:  "MSSQL3171",
			Name:  "CertificateRotationFailed",
			Title: "An endpoint certificate was not replaced",
			Summary: "The operator could not replace the certificate of a mirroring endpoint, through which the " +
				"replicas connect to each other. Either SQL Server refused a statement, or a replica could not " +
				"connect with the new certificate and went back to the old one. No data is at risk. The operator " +
				"tries again every hour.",
			Steps: []Step{
				look("Look for refused statements and failed handshakes", plugin("logs", atServer)),
				do("Remove the cause, and try again", plugin("rotate", "certificates", atServer)),
			},
			Look: []string{dates},
			Do: []string{
				"Check the clocks of the nodes. One that is more than a day behind rejects a new certificate.",
			},
			Meaning: Meaning{
				Standing: Warning,
				EndedBy:  v1alpha1.WaitsForRepair,
			},
		},
		{
			Code:  "MSSQL3172",
			Name:  "RotatingCertificates",
			Title: "Certificates are being rotated",
			Summary: "The operator replaces the certificates with which the replicas connect to each other, one " +
				"replica at a time. It pauses while a replica does not replicate from the primary, unless a " +
				"certificate has less than 7 days left.",
			Look: []string{"kubectl mssql status NAME"},
			Do: []string{
				"No action needed, unless the message names a replica that is down. Then bring that replica back.",
			},
			Meaning: Meaning{
				Standing: NoFinding,
			},
		},
		{
			Code:  "MSSQL3173",
			Name:  "CertificateRejected",
			Title: "A server's certificate cannot be verified",
			Summary: "The operator cannot verify the TLS (TDS) certificate of a server, and so does not log in. The " +
				"certificate has expired, has an expired or unknown issuer, or lacks the replica's name. The " +
				"operator cannot promote or repair that replica, and clients that verify the certificate fail too. " +
				"The replica's data is intact, so do not force a failover.",
			Steps: []Step{
				look("See whether SQL Server has loaded its certificate",
					plugin("logs", atServer, atReplica, "--errorlog")),
				byHand("Put a valid certificate with its chain into the Secret that spec.tls names. "+
					"The operator then restarts the servers, even if the group has no primary",
					inOwnSystems),
			},
			Look: []string{dates},
			Do: []string{
				"The operator does not restart a primary that it cannot log in to, because that server may be taking " +
					"writes. Once the Secret has a valid certificate, delete the primary's pod yourself: kubectl " +
					"delete pod REPLICA",
			},
			Meaning: Meaning{
				Impact:   ReplicaOut,
				EndedBy:  v1alpha1.WaitsForUser,
				Explains: []string{"RolloutWaits", "AttemptsUsedUp", "PromotionRefused"},
			},
		},
	}
}
