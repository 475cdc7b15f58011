package controller

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
)

// growingAPI knows a kind from the third question on.
type growingAPI struct {
	ctrl.Manager
	meta.RESTMapper
	asked int
}

func (g *growingAPI) GetRESTMapper() meta.RESTMapper { return g }

func (*growingAPI) GetLogger() logr.Logger { return logr.Discard() }

func (g *growingAPI) RESTMapping(gk schema.GroupKind, _ ...string) (*meta.RESTMapping, error) {
	if g.asked++; g.asked < 3 {
		return nil, &meta.NoKindMatchError{GroupKind: gk}
	}

	return &meta.RESTMapping{}, nil
}

// Helm installs no CRDs with an upgrade. When a person has done it, databases and logins are taken up
// without a restart.
func TestAKindWhoseDefinitionComesLaterIsTakenUp(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		api := &growingAPI{}
		began := time.Now()

		calls := 0
		setup := func(ctrl.Manager) error { calls++; return nil }
		if err := setupWhenCRDExists(t.Context(), api, clock.RealClock{}, "SQLServerLogin", setup); err != nil ||
			calls != 1 ||
			time.Since(began) != 3*crdRecheck {
			t.Errorf("%v after %s, set up %d times", err, time.Since(began), calls)
		}

		ended, cancel := context.WithCancel(t.Context())
		cancel()

		if err := setupWhenCRDExists(ended, &growingAPI{}, clock.RealClock{}, "SQLServerLogin", setup); err != nil ||
			calls != 1 {
			t.Errorf("at the end of the operator: %v, set up %d times", err, calls)
		}
	})
}
