// Package expiry follows when the certificates of a group or an instance expire. It computes status.certificates, the
// condition CertificatesCurrent and the result of the request rotate-certificates, and finds the servers that must
// restart to serve a renewed TDS certificate. It makes no calls.
package expiry
