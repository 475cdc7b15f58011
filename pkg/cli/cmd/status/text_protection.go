package status

// printDeletionProtection prints a row for a server with spec.deletionProtection. It names only the spec, because the
// operator checks the effect, and reports a problem if there is none.
func (t *textPrinter) printDeletionProtection(isSet bool) {
	if isSet {
		t.printRow("Protection", "spec.deletionProtection is set")
	}
}
