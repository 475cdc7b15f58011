package conditions

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

// onlyIfReason returns the cause if it has one of the reasons, or else the zero cause.
func (c cause) onlyIfReason(wanted ...string) cause {
	if slices.Contains(wanted, c.reason) {
		return c
	}

	return cause{}
}

// unlessReason returns the cause if it has none of the reasons, or else the zero cause.
func (c cause) unlessReason(unwanted ...string) cause {
	if c.onlyIfReason(unwanted...).isSet() {
		return cause{}
	}

	return c
}

// onlyIfGitOps returns the cause if its reason has one of these meanings for GitOps, or else the zero cause.
func (c cause) onlyIfGitOps(meanings ...reasons.GitOps) cause {
	if slices.Contains(meanings, reasons.Of(c.reason).GitOps) {
		return c
	}

	return cause{}
}

// unlessGitOps returns the cause if its reason has none of these meanings for GitOps, or else the zero cause.
func (c cause) unlessGitOps(meanings ...reasons.GitOps) cause {
	if c.onlyIfGitOps(meanings...).isSet() {
		return cause{}
	}

	return c
}

// onlyIfPermanent returns the cause if waiting does not end it, or else the zero cause.
func (c cause) onlyIfPermanent() cause { return c.onlyIfGitOps(reasons.StallsAtOnce) }
