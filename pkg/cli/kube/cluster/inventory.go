package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

// inventoryTimeout limits the request for one inventory, including the fallback to a port-forward. It is longer than
// ManagerTimeout, because the instance manager queries SQL Server before it answers.
const inventoryTimeout = 9 * time.Second

// InventoryQuery names the pods whose databases are asked for.
type InventoryQuery struct {
	Namespace string
	Pods      []string
	// WithHistory also asks for the last backups that msdb records.
	WithHistory bool
}

// InventoryAnswer holds the databases of one pod, or the error that prevented the list.
type InventoryAnswer struct {
	managerapi.Inventory
	Err error
}

// AskInventories asks the instance managers for their databases in parallel. It returns one answer for each pod.
func (m *Managers) AskInventories(ctx context.Context, query InventoryQuery) map[string]InventoryAnswer {
	ctx, cancel := context.WithTimeout(ctx, inventoryTimeout)
	defer cancel()

	answers := make([]InventoryAnswer, len(query.Pods))
	var wg sync.WaitGroup
	for i, pod := range query.Pods {
		wg.Go(func() { answers[i].Inventory, answers[i].Err = m.fetchInventory(ctx, query, pod) })
	}

	wg.Wait()

	byPod := make(map[string]InventoryAnswer, len(answers))
	for i, pod := range query.Pods {
		byPod[pod] = answers[i]
	}

	return byPod
}

// fetchInventory fetches the inventory of a pod's instance manager, and checks that it is about that pod.
func (m *Managers) fetchInventory(ctx context.Context, query InventoryQuery, pod string) (managerapi.Inventory, error) {
	request := managerRequest{
		namespace: query.Namespace,
		pod:       pod,
		path:      managerapi.PathInventory,
		timeout:   inventoryTimeout,
	}
	if query.WithHistory {
		request.path += "?" + managerapi.ParameterHistory + "=true"
	}

	text, err := m.fetchFromManager(ctx, request)
	if errors.As(err, new(unknownPathError)) {
		return managerapi.Inventory{}, errors.New("its instance manager is of an older release")
	} else if err != nil {
		return managerapi.Inventory{}, err
	}

	var inventory managerapi.Inventory
	if err := json.Unmarshal(text, &inventory); err != nil {
		return managerapi.Inventory{}, fmt.Errorf("read the answer of the manager of %s: %w", pod, err)
	}

	if inventory.Replica != pod {
		return managerapi.Inventory{}, fmt.Errorf("the instance manager of %q responded for %s", inventory.Replica, pod)
	}

	return inventory, nil
}
