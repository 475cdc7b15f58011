# Health checks of Argo CD for the four kinds of kubectl-mssql. This is a patch for the ConfigMap argocd-cm:
#
#   kubectl patch configmap argocd-cm -n argocd --type merge --patch-file deploy/argocd/health.yaml
#
# Do not use kubectl apply, which would remove your other settings. docs/tasks/gitops.md explains the results.
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
data:
  resource.customizations.health.kubectl-mssql.io_SQLServerAvailabilityGroup: &health |
    local status = obj.status or {}
    if status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "waiting for the operator to process the spec" }
    end

    local conditions = {}
    for _, c in ipairs(status.conditions or {}) do
      conditions[c.type] = c
    end

    -- A fault during planned work, or a step that takes too long, would otherwise be Progressing without end.
    local degraded = conditions["Degraded"] or {}
    if status.plannedWork ~= nil and not status.plannedWork.asPlanned and degraded.status == "True" then
      return { status = "Degraded", message = degraded.reason .. ": " .. degraded.message }
    end

    -- Nothing progresses until a person wakes the server. A database or a login that was ready stays Healthy.
    local ready = conditions["Ready"] or {}
    local waitsForWaking = ready.reason == "Hibernated" and ready.status ~= "True"
    if (status.phase == "Hibernated" or waitsForWaking) and degraded.status ~= "True" then
      return { status = "Suspended", message = status.reason or ready.message }
    end

    -- The first condition that is True decides. A rollout restarts replicas, so Progressing comes before Degraded.
    for _, rule in ipairs({ { "Stalled", "Degraded" }, { "Progressing", "Progressing" }, { "Degraded", "Degraded" } }) do
      local c = conditions[rule[1]]
      if c ~= nil and c.status == "True" then
        return { status = rule[2], message = c.reason .. ": " .. c.message }
      end
    end

    if status.phase == "Paused" or status.phase == "Closed" then
      return { status = "Suspended", message = status.reason }
    end
    -- Any other status would block later sync waves and hooks until the restart window.
    local rolling = conditions["RollingChange"] or {}
    if ready.status == "True" and rolling.reason == "RestartScheduled" then
      return { status = "Healthy", message = rolling.message }
    end
    if ready.status == "True" then
      return { status = "Healthy", message = ready.message }
    end
    return { status = "Progressing", message = ready.message }
  resource.customizations.health.kubectl-mssql.io_SQLServerInstance: *health
  resource.customizations.health.kubectl-mssql.io_SQLServerDatabase: *health
  resource.customizations.health.kubectl-mssql.io_SQLServerLogin: *health
