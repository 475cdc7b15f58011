package kube

import (
	"context"
	"errors"
	"fmt"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

const (
	// protectionMaxAge is how long all resources share one look at the admission policies.
	protectionMaxAge = time.Minute
	// protectionTimeout is short, because a pass that may have to fail over waits for it.
	protectionTimeout = 2 * time.Second
)

// ErrNoProtectionPolicy means that no admission policy enforces spec.deletionProtection.
var ErrNoProtectionPolicy = errors.New("no admission policy enforces deletion protection")

// protectionCheck is the result of one look at the admission policies.
type protectionCheck struct {
	at  time.Time
	err error
}

// CheckDeletionProtection returns nil if the API server enforces spec.deletionProtection, and ErrNoProtectionPolicy if
// it does not. After any other error that is unknown. The result can be a minute old.
func (c *Client) CheckDeletionProtection(ctx context.Context) error {
	now := c.Clock.Now()
	if last := c.lastProtectionCheck.Load(); last != nil && now.Sub(last.at) < protectionMaxAge {
		return last.err
	}

	err := c.findProtectionPolicy(ctx)
	if ctx.Err() == nil { // The end of one pass says nothing to the others.
		c.lastProtectionCheck.Store(&protectionCheck{at: now, err: err})
	}

	return err
}

// findProtectionPolicy reads the admission policies and bindings of all installations.
func (c *Client) findProtectionPolicy(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, protectionTimeout)
	defer cancel()

	var (
		policies admissionv1.ValidatingAdmissionPolicyList
		bindings admissionv1.ValidatingAdmissionPolicyBindingList
	)

	for _, list := range []client.ObjectList{&policies, &bindings} {
		err := c.Live.List(ctx, list, client.MatchingLabels{manifests.LabelPart: manifests.LabelPartValue})
		if meta.IsNoMatchError(err) {
			return ErrNoProtectionPolicy
		}

		if err != nil {
			return fmt.Errorf("list the admission policies: %w", err)
		}
	}

	if !manifests.EnforcesProtection(policies.Items, bindings.Items) {
		return ErrNoProtectionPolicy
	}

	return nil
}
