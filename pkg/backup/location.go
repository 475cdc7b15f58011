package backup

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"log/slog"
	"net/url"
	"strings"
)

// Location is a place in an object store. Exactly one member is set. It holds no secret.
type Location struct {
	S3    *S3    `json:"s3,omitempty"`
	Azure *Azure `json:"azure,omitempty"`
}

// S3 is a prefix in a bucket of Amazon S3 or of a compatible store.
type S3 struct {
	Bucket string `json:"bucket"`
	// Endpoint is a URL. Empty means AWS.
	Endpoint string `json:"endpoint,omitempty"`
	Region   string `json:"region,omitempty"`
	Prefix   string `json:"prefix,omitempty"`
	// AddressingStyle is Auto, Path or VirtualHost. Empty means Auto.
	AddressingStyle string `json:"addressingStyle,omitempty"`
}

// Azure is a prefix in a container of Azure Blob Storage.
type Azure struct {
	ContainerURL string `json:"containerURL"`
	Prefix       string `json:"prefix,omitempty"`
}

// Host returns the name of the store for messages: the host of its URL, or else a general description.
func (l Location) Host() string {
	var address string
	switch {
	case l.S3 != nil && l.S3.Endpoint == "":
		return "Amazon S3"
	case l.S3 != nil:
		address = l.S3.Endpoint
	case l.Azure != nil:
		address = l.Azure.ContainerURL
	}

	if u, err := url.Parse(address); err == nil && u.Host != "" {
		return u.Host
	}

	return "the backup store"
}

// URL returns the bucket or container with the prefix, or "" for the zero value.
func (l Location) URL() string {
	var base, prefix string
	switch {
	case l.S3 != nil:
		base, prefix = "s3://"+l.S3.Bucket, l.S3.Prefix
	case l.Azure != nil:
		base, prefix = l.Azure.ContainerURL, l.Azure.Prefix
	}

	return strings.TrimRight(strings.TrimRight(base, "/")+"/"+strings.Trim(prefix, "/"), "/")
}

// Digest returns a short hash that tells locations apart without naming their buckets.
func (l Location) Digest() string {
	text, _ := json.Marshal(l) // a struct of strings always marshals
	sum := sha256.Sum256(text)

	return hex.EncodeToString(sum[:6])
}

// Keys of the Secret that a user names in credentialsSecretRef.
const (
	KeyAccessKeyID     = "AWS_ACCESS_KEY_ID"
	KeySecretAccessKey = "AWS_SECRET_ACCESS_KEY"
	KeySessionToken    = "AWS_SESSION_TOKEN"
	KeySASToken        = "AZURE_STORAGE_SAS_TOKEN"
)

// CredentialsFile is the key of the Secret <name>-backup that holds [Credentials] as JSON, and the file's
// name in the pod.
const CredentialsFile = "store.json"

// Credentials give access to a store. Without keys and token, the cloud identity of the pod is used.
type Credentials struct {
	AccessKeyID     string `json:"accessKeyID,omitempty"`
	SecretAccessKey string `json:"secretAccessKey,omitempty"`
	SessionToken    string `json:"sessionToken,omitempty"`
	SASToken        string `json:"sasToken,omitempty"`
	// CA holds PEM certificates that are trusted in addition to those of the system.
	CA string `json:"ca,omitempty"`
	// Origin names the Secret that the keys come from, such as "Secret s3-keys", so that a message can
	// say what to correct.
	Origin string `json:"origin,omitempty"`
	// For is the place that these credentials belong to. The kubelet delivers the policy and the credentials at
	// different times, and the token of one store must never be sent to another.
	For Location `json:"for"`
	// ManifestKey gives no access to a store, and is set only in the Secret <name>-backup. It is in this file because
	// pods mount no other entry of that Secret.
	ManifestKey ManifestKey `json:"manifestKey,omitempty"`
}

// String keeps the keys out of messages.
func (c Credentials) String() string { return "credentials for " + c.For.Host() }

// GoString keeps the keys out of messages that use %#v.
func (c Credentials) GoString() string { return c.String() }

// LogValue keeps the keys out of logs.
func (c Credentials) LogValue() slog.Value { return slog.StringValue(c.String()) }
