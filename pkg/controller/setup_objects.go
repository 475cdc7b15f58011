package controller

import (
	"context"
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/database"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/journaling"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/login"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/secrets"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// crdRecheck is how often the operator checks whether a missing CRD has been installed.
const crdRecheck = 15 * time.Second

// setupDatabasesAndLogins registers the controllers of databases and logins. A controller whose CRD is missing starts
// when that CRD is installed.
func setupDatabasesAndLogins(mgr ctrl.Manager, tasks agops.Tasks, clk clock.Clock, areGroupsWaiting func() bool,
	changes *declared.ServerWatch,
) error {
	recorder := mgr.GetEventRecorder(eventSource)
	// After a start of the operator, groups get their first pass before databases and logins that need nothing.
	start := &declared.Start{Clock: clk, AreGroupsWaiting: areGroupsWaiting}

	reconcilers := map[string]interface{ SetupWithManager(ctrl.Manager) error }{
		"SQLServerDatabase": &database.Reconciler{
			Client:   mgr.GetClient(),
			Live:     mgr.GetAPIReader(),
			Tasks:    tasks,
			Clock:    clk,
			Recorder: recorder,
			Start:    start,
			Changes:  changes,
		},
		"SQLServerLogin": &login.Reconciler{
			Client:      mgr.GetClient(),
			Live:        mgr.GetAPIReader(),
			Tasks:       tasks,
			Clock:       clk,
			Recorder:    recorder,
			Start:       start,
			Changes:     changes,
			NewPassword: secrets.NewPassword,
		},
	}
	emptyObjects := map[string]declared.Object{
		"SQLServerDatabase": &v1alpha1.SQLServerDatabase{},
		"SQLServerLogin":    &v1alpha1.SQLServerLogin{},
	}

	problems := &declared.ProblemReporter{Client: mgr.GetClient(), Clock: clk}
	if err := problems.SetupWithManager(mgr); err != nil {
		return err
	}

	journals := &journaling.Reconciler{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Clock: clk}
	if err := journals.SetupWithManager(mgr); err != nil {
		return err
	}

	for kind, reconciler := range reconcilers {
		setup := func(mgr ctrl.Manager) error {
			if err := reconciler.SetupWithManager(mgr); err != nil {
				return err
			}

			return errors.Join(problems.WatchKind(mgr, emptyObjects[kind]), journals.WatchKind(mgr, emptyObjects[kind]))
		}

		err := setupIfCRDExists(mgr, kind, setup)
		if meta.IsNoMatchError(err) {
			mgr.GetLogger().Info("Objects of this kind wait for its CRD, which is missing: Helm does not update CRDs",
				"kind", kind)
			err = mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
				return setupWhenCRDExists(ctx, mgr, clk, kind, setup)
			}))
		}

		if err != nil {
			return err
		}
	}

	monitoring := &login.Monitoring{
		Client:  mgr.GetClient(),
		Live:    mgr.GetAPIReader(),
		Tasks:   tasks,
		Clock:   clk,
		Changes: changes,
	}

	return monitoring.SetupWithManager(mgr)
}

// setupIfCRDExists calls setup if the CRD of the kind is installed. Otherwise it returns the error of the lookup.
func setupIfCRDExists(mgr ctrl.Manager, kind string, setup func(ctrl.Manager) error) error {
	if err := checkCRDInstalled(mgr, kind); err != nil {
		return err
	}

	return setup(mgr)
}

// checkCRDInstalled returns an error unless the API server serves the kind. meta.IsNoMatchError recognizes the error
// for a missing CRD.
func checkCRDInstalled(mgr ctrl.Manager, kind string) error {
	groupKind := v1alpha1.GroupVersion.WithKind(kind).GroupKind()
	_, err := mgr.GetRESTMapper().RESTMapping(groupKind, v1alpha1.GroupVersion.Version)

	return err
}

// setupWhenCRDExists waits until the CRD of a kind is installed, then sets up its controller. Failover
// keeps working meanwhile.
func setupWhenCRDExists(
	ctx context.Context,
	mgr ctrl.Manager,
	clk clock.Clock,
	kind string,
	setup func(ctrl.Manager) error,
) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-clk.After(crdRecheck):
		}

		if err := checkCRDInstalled(mgr, kind); err != nil {
			continue // the CRD is still missing, or the API server does not respond
		}

		mgr.GetLogger().Info("The CRD is there", "kind", kind)

		return setup(mgr)
	}
}
