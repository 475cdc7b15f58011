// Package dashboard tests the verb dashboard in Chromium, against a fake API server.
package dashboard
