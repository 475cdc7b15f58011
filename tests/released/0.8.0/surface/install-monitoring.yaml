---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: kubectl-mssql
    app.kubernetes.io/part-of: kubectl-mssql
    kubectl-mssql.io/installation: mssql-system
  name: kubectl-mssql-controller
  namespace: mssql-system
spec:
  ingress:
  - ports:
    - port: health
      protocol: TCP
    - port: metrics
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: controller
      app.kubernetes.io/name: kubectl-mssql
  policyTypes:
  - Ingress
---
apiVersion: v1
data:
  kubectl-mssql-groups.json: |
    {
      "uid": "kubectl-mssql-groups",
      "title": "SQL Server / Groups",
      "description": "Availability groups: primaries, failover, replication, certificates and volumes.",
      "tags": [
        "kubectl-mssql"
      ],
      "timezone": "browser",
      "editable": true,
      "graphTooltip": 1,
      "time": {
        "from": "now-3h",
        "to": "now"
      },
      "fiscalYearStartMonth": 0,
      "refresh": "1m",
      "schemaVersion": 42,
      "panels": [
        {
          "type": "row",
          "collapsed": false,
          "title": "Overview",
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 0
          },
          "id": 1,
          "panels": []
        },
        {
          "type": "stat",
          "id": 2,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "count(max by (namespace, group) (kubectl_mssql_controller_group_phase{namespace=~\"$namespace\", group=~\"$group\"}))",
              "instant": true,
              "legendFormat": "Groups",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Groups",
          "description": "Availability groups that the operator reports. Unknown while no controller is the leader.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 0,
            "y": 1
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "value",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  }
                ]
              },
              "noValue": "unknown"
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 3,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "count(max by (namespace, group) (kubectl_mssql_controller_group_condition{namespace=~\"$namespace\", group=~\"$group\", condition=\"Available\", reason!~\"Standby.*|SourceSilent|Hibernating|Hibernated|Waking\"}) == 0) or 0 * count(max by (namespace, group) (kubectl_mssql_controller_group_phase{namespace=~\"$namespace\", group=~\"$group\"}))",
              "instant": true,
              "legendFormat": "Not available",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Not available",
          "description": "Groups that take no writes, without standbys and hibernated ones.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 4,
            "y": 1
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "value",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  },
                  {
                    "value": 0,
                    "color": "green"
                  },
                  {
                    "value": 1,
                    "color": "red"
                  }
                ]
              },
              "noValue": "unknown"
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 4,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "count(max by (namespace, group) (kubectl_mssql_controller_group_phase{namespace=~\"$namespace\", group=~\"$group\", phase!~\"Healthy|Standby|Progressing|SwitchingOver|Hibernating|Hibernated|Waking\"})) or 0 * count(max by (namespace, group) (kubectl_mssql_controller_group_phase{namespace=~\"$namespace\", group=~\"$group\"}))",
              "instant": true,
              "legendFormat": "Not healthy",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Not healthy",
          "description": "Groups that are not healthy, without standbys, hibernations and planned work.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 8,
            "y": 1
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "value",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  },
                  {
                    "value": 0,
                    "color": "green"
                  },
                  {
                    "value": 1,
                    "color": "orange"
                  }
                ]
              },
              "noValue": "unknown"
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 5,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "count(max by (namespace, group) (kubectl_mssql_controller_group_safe_targets{namespace=~\"$namespace\", group=~\"$group\"}) == 0 unless max by (namespace, group) (kubectl_mssql_controller_group_phase{namespace=~\"$namespace\", group=~\"$group\", phase=~\"Hibernating|Hibernated|Waking\"})) or 0 * count(max by (namespace, group) (kubectl_mssql_controller_group_phase{namespace=~\"$namespace\", group=~\"$group\"}))",
              "instant": true,
              "legendFormat": "Without a safe target",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Without a safe target",
          "description": "Running groups in which no replica can take over without data loss.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 12,
            "y": 1
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "value",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  },
                  {
                    "value": 0,
                    "color": "green"
                  },
                  {
                    "value": 1,
                    "color": "orange"
                  }
                ]
              },
              "noValue": "unknown"
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 6,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max((mssql_database_lag_seconds{namespace=~\"$namespace\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))))",
              "instant": true,
              "legendFormat": "Longest lag",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Longest lag",
          "description": "How far the slowest connected replica is behind its primary.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 16,
            "y": 1
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "value",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  },
                  {
                    "value": 0,
                    "color": "green"
                  },
                  {
                    "value": 60,
                    "color": "orange"
                  },
                  {
                    "value": 300,
                    "color": "red"
                  }
                ]
              },
              "noValue": "unknown"
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 7,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max(max by (namespace, group) ((1 - (mssql_volume_available_bytes{namespace=~\"$namespace\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) / (mssql_volume_size_bytes{namespace=~\"$namespace\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\")))) * on (namespace, pod) group_left (group) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) and on (namespace, group) max by (namespace, group) (kubectl_mssql_controller_group_phase{namespace=~\"$namespace\", group=~\"$group\"}))",
              "instant": true,
              "legendFormat": "Fullest volume",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Fullest volume",
          "description": "The fullest volume of any replica.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 20,
            "y": 1
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "value",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  },
                  {
                    "value": 0,
                    "color": "green"
                  },
                  {
                    "value": 0.85,
                    "color": "orange"
                  },
                  {
                    "value": 0.95,
                    "color": "red"
                  }
                ]
              },
              "noValue": "unknown"
            },
            "overrides": []
          }
        },
        {
          "type": "table",
          "id": 8,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (namespace, group, phase) (kubectl_mssql_controller_group_phase{namespace=~\"$namespace\", group=~\"$group\"})",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "A"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (namespace, group, primary, prefix) (label_replace(label_replace(max by (namespace, group, replica) (kubectl_mssql_controller_group_primary{namespace=~\"$namespace\", group=~\"$group\"}), \"primary\", \"$1\", \"replica\", \"(.+)\"), \"prefix\", \"$1\", \"replica\", \"(.+)-[0-9]+\"))",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "B"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (namespace, group) (kubectl_mssql_controller_group_ready_replicas{namespace=~\"$namespace\", group=~\"$group\"})",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "C"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (namespace, group) (kubectl_mssql_controller_group_safe_targets{namespace=~\"$namespace\", group=~\"$group\"})",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "D"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (namespace, group) (((mssql_required_synchronized_secondaries{namespace=~\"$namespace\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) and on (namespace, pod) max by (namespace, pod) ((mssql_replica_role{namespace=~\"$namespace\", role=~\"primary\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) == 1)) * on (namespace, pod) group_left (group) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) and on (namespace, group) max by (namespace, group) (kubectl_mssql_controller_group_phase{namespace=~\"$namespace\", group=~\"$group\"})",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "E"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (namespace, group) (((mssql_database_lag_seconds{namespace=~\"$namespace\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\")))) * on (namespace, pod) group_left (group) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) and on (namespace, group) max by (namespace, group) (kubectl_mssql_controller_group_phase{namespace=~\"$namespace\", group=~\"$group\"})",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "F"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (namespace, group) ((1 - (mssql_volume_available_bytes{namespace=~\"$namespace\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) / (mssql_volume_size_bytes{namespace=~\"$namespace\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\")))) * on (namespace, pod) group_left (group) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) and on (namespace, group) max by (namespace, group) (kubectl_mssql_controller_group_phase{namespace=~\"$namespace\", group=~\"$group\"})",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "G"
            }
          ],
          "title": "Groups",
          "description": "Each group now. The name of the primary opens its server. The operator checks a healthy group once a minute.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 24,
            "x": 0,
            "y": 5
          },
          "repeatDirection": "h",
          "transformations": [
            {
              "id": "merge",
              "options": {}
            },
            {
              "id": "organize",
              "options": {
                "excludeByName": {
                  "Time": true,
                  "Value #A": true,
                  "Value #B": true
                },
                "renameByName": {
                  "Value #C": "ready replicas",
                  "Value #D": "safe targets",
                  "Value #E": "required secondaries",
                  "Value #F": "lag",
                  "Value #G": "fullest volume"
                }
              }
            }
          ],
          "options": {
            "frameIndex": 0,
            "showHeader": true,
            "showTypeIcons": false,
            "sortBy": [
              {
                "displayName": "safe targets",
                "desc": false
              }
            ],
            "footer": {
              "show": false,
              "reducer": null,
              "countRows": false
            },
            "cellHeight": "sm"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  }
                ]
              },
              "custom": {
                "align": "auto",
                "inspect": false,
                "filterable": true
              }
            },
            "overrides": [
              {
                "matcher": {
                  "id": "byName",
                  "options": "ready replicas"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "none"
                  }
                ]
              },
              {
                "matcher": {
                  "id": "byName",
                  "options": "safe targets"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "none"
                  }
                ]
              },
              {
                "matcher": {
                  "id": "byName",
                  "options": "required secondaries"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "none"
                  }
                ]
              },
              {
                "matcher": {
                  "id": "byName",
                  "options": "lag"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "s"
                  }
                ]
              },
              {
                "matcher": {
                  "id": "byName",
                  "options": "fullest volume"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "percentunit"
                  }
                ]
              },
              {
                "matcher": {
                  "id": "byName",
                  "options": "phase"
                },
                "properties": [
                  {
                    "id": "mappings",
                    "value": [
                      {
                        "type": "value",
                        "options": {
                          "Blocked": {
                            "text": "Blocked",
                            "color": "red",
                            "index": 15
                          },
                          "Bootstrapping": {
                            "text": "Bootstrapping",
                            "color": "blue",
                            "index": 5
                          },
                          "Closed": {
                            "text": "Closed",
                            "color": "orange",
                            "index": 13
                          },
                          "Degraded": {
                            "text": "Degraded",
                            "color": "orange",
                            "index": 10
                          },
                          "Failed": {
                            "text": "Failed",
                            "color": "red",
                            "index": 16
                          },
                          "FailingOver": {
                            "text": "FailingOver",
                            "color": "red",
                            "index": 14
                          },
                          "Healthy": {
                            "text": "Healthy",
                            "color": "green",
                            "index": 0
                          },
                          "Hibernated": {
                            "text": "Hibernated",
                            "color": "blue",
                            "index": 8
                          },
                          "Hibernating": {
                            "text": "Hibernating",
                            "color": "blue",
                            "index": 7
                          },
                          "Paused": {
                            "text": "Paused",
                            "color": "orange",
                            "index": 11
                          },
                          "Pending": {
                            "text": "Pending",
                            "color": "orange",
                            "index": 12
                          },
                          "Progressing": {
                            "text": "Progressing",
                            "color": "blue",
                            "index": 2
                          },
                          "Restoring": {
                            "text": "Restoring",
                            "color": "blue",
                            "index": 6
                          },
                          "Standby": {
                            "text": "Standby",
                            "color": "green",
                            "index": 1
                          },
                          "Starting": {
                            "text": "Starting",
                            "color": "blue",
                            "index": 4
                          },
                          "SwitchingOver": {
                            "text": "SwitchingOver",
                            "color": "blue",
                            "index": 3
                          },
                          "Waking": {
                            "text": "Waking",
                            "color": "blue",
                            "index": 9
                          }
                        }
                      }
                    ]
                  },
                  {
                    "id": "custom.cellOptions",
                    "value": {
                      "type": "color-text"
                    }
                  }
                ]
              },
              {
                "matcher": {
                  "id": "byName",
                  "options": "prefix"
                },
                "properties": [
                  {
                    "id": "custom.hidden",
                    "value": true
                  }
                ]
              },
              {
                "matcher": {
                  "id": "byName",
                  "options": "primary"
                },
                "properties": [
                  {
                    "id": "links",
                    "value": [
                      {
                        "title": "Open the server",
                        "url": "/d/kubectl-mssql-server?${datasource:queryparam}\u0026${__url_time_range}\u0026var-namespace=${__data.fields.namespace}\u0026var-group=${__data.fields.prefix}\u0026var-pod=${__value.raw}"
                      }
                    ]
                  }
                ]
              }
            ]
          }
        },
        {
          "type": "row",
          "collapsed": false,
          "title": "Failover",
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 13
          },
          "id": 9,
          "panels": []
        },
        {
          "type": "state-timeline",
          "id": 10,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (namespace, pod) ((mssql_replica_role{namespace=~\"$namespace\", role=~\"primary\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) == 1) or 2 * max by (namespace, pod) ((mssql_replica_role{namespace=~\"$namespace\", role=~\"secondary\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) == 1) or 3 * max by (namespace, pod) ((mssql_replica_role{namespace=~\"$namespace\", role=~\"resolving\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) == 1)",
              "instant": false,
              "legendFormat": "{{namespace}}/{{pod}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Roles",
          "description": "The role that each server reports. A gap is a pod that did not respond.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 7,
            "w": 24,
            "x": 0,
            "y": 14
          },
          "repeatDirection": "h",
          "options": {
            "showValue": "auto",
            "rowHeight": 0.9,
            "mergeValues": true,
            "alignValue": "left",
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "single",
              "sort": "desc"
            },
            "perPage": 20
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "mappings": [
                {
                  "type": "value",
                  "options": {
                    "1": {
                      "text": "primary",
                      "color": "green",
                      "index": 0
                    },
                    "2": {
                      "text": "secondary",
                      "color": "blue",
                      "index": 1
                    },
                    "3": {
                      "text": "resolving",
                      "color": "red",
                      "index": 2
                    }
                  }
                }
              ],
              "color": {
                "mode": "palette-classic"
              },
              "custom": {
                "lineWidth": 0,
                "fillOpacity": 80
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 11,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (namespace, group) (kubectl_mssql_controller_group_safe_targets{namespace=~\"$namespace\", group=~\"$group\"})",
              "instant": false,
              "legendFormat": "{{namespace}}/{{group}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Safe targets",
          "description": "Replicas that can be promoted without data loss. At 0, writes stop if the primary fails.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 6,
            "x": 0,
            "y": 21
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "decimals": 0,
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "lineInterpolation": "stepAfter",
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 12,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (namespace, group) (((mssql_required_synchronized_secondaries{namespace=~\"$namespace\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) and on (namespace, pod) max by (namespace, pod) ((mssql_replica_role{namespace=~\"$namespace\", role=~\"primary\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) == 1)) * on (namespace, pod) group_left (group) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) and on (namespace, group) max by (namespace, group) (kubectl_mssql_controller_group_phase{namespace=~\"$namespace\", group=~\"$group\"})",
              "instant": false,
              "legendFormat": "{{namespace}}/{{group}} required",
              "range": true,
              "refId": "A",
              "interval": "30s"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (namespace, group) (((mssql_synchronized_secondaries{namespace=~\"$namespace\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) and on (namespace, pod) max by (namespace, pod) ((mssql_replica_role{namespace=~\"$namespace\", role=~\"primary\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) == 1)) * on (namespace, pod) group_left (group) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) and on (namespace, group) max by (namespace, group) (kubectl_mssql_controller_group_phase{namespace=~\"$namespace\", group=~\"$group\"})",
              "instant": false,
              "legendFormat": "{{namespace}}/{{group}} synchronized",
              "range": true,
              "refId": "B",
              "interval": "30s"
            }
          ],
          "title": "Required secondaries",
          "description": "Secondaries that each commit waits for, and those that are synchronized. Commits are blocked while fewer are synchronized than required.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 6,
            "x": 6,
            "y": 21
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "decimals": 0,
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "lineInterpolation": "stepAfter",
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "table",
          "id": 13,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "1000 * max by (namespace, group, kind, result) (kubectl_mssql_controller_role_change_timestamp_seconds{namespace=~\"$namespace\", group=~\"$group\"})",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Last failovers",
          "description": "The newest role change of each kind and result. kubectl mssql history has the causes and the steps.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 21
          },
          "repeatDirection": "h",
          "transformations": [
            {
              "id": "organize",
              "options": {
                "excludeByName": {
                  "Time": true
                },
                "renameByName": {
                  "Value": "ended"
                }
              }
            }
          ],
          "options": {
            "frameIndex": 0,
            "showHeader": true,
            "showTypeIcons": false,
            "sortBy": [
              {
                "displayName": "ended",
                "desc": true
              }
            ],
            "footer": {
              "show": false,
              "reducer": null,
              "countRows": false
            },
            "cellHeight": "sm"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  }
                ]
              },
              "custom": {
                "align": "auto",
                "inspect": false,
                "filterable": true
              }
            },
            "overrides": [
              {
                "matcher": {
                  "id": "byName",
                  "options": "ended"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "dateTimeAsIso"
                  }
                ]
              }
            ]
          }
        },
        {
          "type": "row",
          "collapsed": false,
          "title": "Replication",
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 29
          },
          "id": 14,
          "panels": []
        },
        {
          "type": "timeseries",
          "id": 15,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (namespace, target) ((mssql_database_lag_seconds{namespace=~\"$namespace\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))))",
              "instant": false,
              "legendFormat": "{{namespace}}/{{target}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Lag",
          "description": "How far the slowest database of each replica is behind the primary. A replica that is disconnected or suspended has no value.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 30
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 16,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (namespace, target) (max by (namespace, target, database) ((mssql_database_send_queue_bytes{namespace=~\"$namespace\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\")))))",
              "instant": false,
              "legendFormat": "{{namespace}}/{{target}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Send queue",
          "description": "Transaction log that the replica has not received. A forced failover to it loses this.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 30
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 17,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (namespace, target) (max by (namespace, target, database) ((mssql_database_redo_queue_bytes{namespace=~\"$namespace\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\")))))",
              "instant": false,
              "legendFormat": "{{namespace}}/{{target}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Redo queue",
          "description": "Transaction log that the replica has received and not applied. A failover to it waits for this.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 30
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "row",
          "collapsed": false,
          "title": "Certificates and volumes",
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 38
          },
          "id": 18,
          "panels": []
        },
        {
          "type": "table",
          "id": 19,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "min by (namespace, server, kind) (kubectl_mssql_controller_certificate_expiry_timestamp_seconds{namespace=~\"$namespace\", server=~\"$group\"}) - time()",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Certificates",
          "description": "Time until the first certificate of each kind expires.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 39
          },
          "repeatDirection": "h",
          "transformations": [
            {
              "id": "organize",
              "options": {
                "excludeByName": {
                  "Time": true
                },
                "renameByName": {
                  "Value": "expires in"
                }
              }
            }
          ],
          "options": {
            "frameIndex": 0,
            "showHeader": true,
            "showTypeIcons": false,
            "sortBy": [
              {
                "displayName": "expires in",
                "desc": false
              }
            ],
            "footer": {
              "show": false,
              "reducer": null,
              "countRows": false
            },
            "cellHeight": "sm"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  }
                ]
              },
              "custom": {
                "align": "auto",
                "inspect": false,
                "filterable": true
              }
            },
            "overrides": [
              {
                "matcher": {
                  "id": "byName",
                  "options": "expires in"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "dtdurations"
                  }
                ]
              }
            ]
          }
        },
        {
          "type": "timeseries",
          "id": 20,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (namespace, group, volume) ((1 - (mssql_volume_available_bytes{namespace=~\"$namespace\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\"))) / (mssql_volume_size_bytes{namespace=~\"$namespace\"} and on (namespace, pod) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\")))) * on (namespace, pod) group_left (group) max by (namespace, pod, group) (label_replace(mssql_instance_info{namespace=~\"$namespace\", name=~\"$group\"}, \"group\", \"$1\", \"name\", \"(.+)\") or on (namespace, pod) label_replace(mssql_instance_phase{namespace=~\"$namespace\", pod=~\"($group)-[0-9]+\"}, \"group\", \"$1\", \"pod\", \"(.+)-[0-9]+\")))",
              "instant": false,
              "legendFormat": "{{namespace}}/{{group}} {{volume}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Volumes",
          "description": "The part in use of the fullest volume of each kind.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 39
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0,
              "max": 1,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        }
      ],
      "templating": {
        "list": [
          {
            "type": "datasource",
            "name": "datasource",
            "label": "Data source",
            "skipUrlSync": false,
            "query": "prometheus",
            "multi": false,
            "allowCustomValue": true,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          },
          {
            "type": "query",
            "name": "namespace",
            "label": "Namespace",
            "skipUrlSync": false,
            "query": "label_values(kubectl_mssql_controller_group_phase, namespace)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "current": {
              "text": "All",
              "value": "$__all"
            },
            "multi": true,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": true,
            "allValue": ".+",
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30,
            "definition": "label_values(kubectl_mssql_controller_group_phase, namespace)"
          },
          {
            "type": "query",
            "name": "group",
            "label": "Group",
            "skipUrlSync": false,
            "query": "label_values(kubectl_mssql_controller_group_phase{namespace=~\"$namespace\"}, group)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "current": {
              "text": "All",
              "value": "$__all"
            },
            "multi": true,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": true,
            "allValue": ".+",
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30,
            "definition": "label_values(kubectl_mssql_controller_group_phase{namespace=~\"$namespace\"}, group)"
          }
        ]
      },
      "annotations": {},
      "links": [
        {
          "title": "SQL Server",
          "type": "dashboards",
          "icon": "",
          "tooltip": "",
          "tags": [
            "kubectl-mssql"
          ],
          "asDropdown": false,
          "targetBlank": false,
          "includeVars": false,
          "keepTime": true
        }
      ]
    }
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: kubectl-mssql
    app.kubernetes.io/part-of: kubectl-mssql
    grafana_dashboard: "1"
    kubectl-mssql.io/installation: mssql-system
  name: kubectl-mssql-dashboard-groups
  namespace: mssql-system
---
apiVersion: v1
data:
  kubectl-mssql-server.json: |
    {
      "uid": "kubectl-mssql-server",
      "title": "SQL Server / Server",
      "description": "One SQL Server, of a group or a standalone instance: load, memory, I/O, transaction log and backups.",
      "tags": [
        "kubectl-mssql"
      ],
      "timezone": "browser",
      "editable": true,
      "graphTooltip": 1,
      "time": {
        "from": "now-3h",
        "to": "now"
      },
      "fiscalYearStartMonth": 0,
      "refresh": "1m",
      "schemaVersion": 42,
      "panels": [
        {
          "type": "row",
          "collapsed": false,
          "title": "Overview",
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 0
          },
          "id": 1,
          "panels": []
        },
        {
          "type": "stat",
          "id": 2,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by () (mssql_up{namespace=\"$namespace\", pod=\"$pod\"})",
              "instant": true,
              "legendFormat": "Server",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Server",
          "description": "Whether the instance manager's last login and query succeeded.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 0,
            "y": 1
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "value",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "mappings": [
                {
                  "type": "value",
                  "options": {
                    "0": {
                      "text": "down",
                      "color": "red",
                      "index": 1
                    },
                    "1": {
                      "text": "up",
                      "color": "green",
                      "index": 0
                    }
                  }
                }
              ],
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  }
                ]
              },
              "noValue": "unknown"
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 3,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (role) (mssql_replica_role{namespace=\"$namespace\", pod=\"$pod\"}) == 1",
              "instant": true,
              "legendFormat": "{{role}}",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Role",
          "description": "The role that the server reports. A standalone instance has none.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 4,
            "y": 1
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "name",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  }
                ]
              },
              "noValue": "unknown"
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 4,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (version, edition) (mssql_info{namespace=\"$namespace\", pod=\"$pod\"})",
              "instant": true,
              "legendFormat": "{{version}} {{edition}}",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Version",
          "description": "Version and edition of SQL Server.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 8,
            "y": 1
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "name",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  }
                ]
              },
              "noValue": "unknown"
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 5,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(max by (db) (mssql_connections{namespace=\"$namespace\", pod=\"$pod\"}))",
              "instant": true,
              "legendFormat": "Connections",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Connections",
          "description": "User sessions, including those of the operator.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 12,
            "y": 1
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "value",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  }
                ]
              },
              "noValue": "unknown"
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 6,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(max by (database, state) (mssql_database_state{namespace=\"$namespace\", pod=\"$pod\", state!=\"ONLINE\"})) or 0 * sum(max by (database, state) (mssql_database_state{namespace=\"$namespace\", pod=\"$pod\"}))",
              "instant": true,
              "legendFormat": "Databases not online",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Databases not online",
          "description": "Databases in another state than ONLINE, such as RESTORING or SUSPECT.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 16,
            "y": 1
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "value",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  },
                  {
                    "value": 0,
                    "color": "green"
                  },
                  {
                    "value": 1,
                    "color": "orange"
                  }
                ]
              },
              "noValue": "unknown"
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 7,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by () (1 - mssql_volume_available_bytes{namespace=\"$namespace\", pod=\"$pod\"} / mssql_volume_size_bytes{namespace=\"$namespace\", pod=\"$pod\"})",
              "instant": true,
              "legendFormat": "Fullest volume",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Fullest volume",
          "description": "The part in use of the server's fullest volume.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 20,
            "y": 1
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "value",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  },
                  {
                    "value": 0,
                    "color": "green"
                  },
                  {
                    "value": 0.85,
                    "color": "orange"
                  },
                  {
                    "value": 0.95,
                    "color": "red"
                  }
                ]
              },
              "noValue": "unknown"
            },
            "overrides": []
          }
        },
        {
          "type": "row",
          "collapsed": false,
          "title": "Load",
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 5
          },
          "id": 8,
          "panels": []
        },
        {
          "type": "timeseries",
          "id": 9,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by () (rate(mssql_batch_requests{namespace=\"$namespace\", pod=\"$pod\"}[$__rate_interval]))",
              "instant": false,
              "legendFormat": "batches",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Batch requests",
          "description": "Batches per second, including those of the operator.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 6
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 10,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (db) (mssql_connections{namespace=\"$namespace\", pod=\"$pod\"})",
              "instant": false,
              "legendFormat": "{{db}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Connections",
          "description": "User sessions by their current database.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 6
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "decimals": 0,
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "lineInterpolation": "stepAfter",
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 11,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by () (rate(mssql_user_errors{namespace=\"$namespace\", pod=\"$pod\"}[$__rate_interval]))",
              "instant": false,
              "legendFormat": "user errors",
              "range": true,
              "refId": "A",
              "interval": "30s"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by () (rate(mssql_kill_connection_errors{namespace=\"$namespace\", pod=\"$pod\"}[$__rate_interval]))",
              "instant": false,
              "legendFormat": "ended connections",
              "range": true,
              "refId": "B",
              "interval": "30s"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by () (rate(mssql_deadlocks{namespace=\"$namespace\", pod=\"$pod\"}[$__rate_interval]))",
              "instant": false,
              "legendFormat": "deadlocks",
              "range": true,
              "refId": "C",
              "interval": "30s"
            }
          ],
          "title": "Errors and deadlocks",
          "description": "Errors of users, errors that ended a connection, and deadlocks, per second.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 6
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "row",
          "collapsed": false,
          "title": "Waits",
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 14
          },
          "id": 12,
          "panels": []
        },
        {
          "type": "timeseries",
          "id": 13,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (type) (rate(mssql_wait_seconds_total{namespace=\"$namespace\", pod=\"$pod\"}[$__rate_interval]))",
              "instant": false,
              "legendFormat": "{{type}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Waits by type",
          "description": "Seconds waited per second, by all sessions together.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 15
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 14,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (type) (rate(mssql_wait_seconds_total{namespace=\"$namespace\", pod=\"$pod\"}[$__rate_interval])) / (max by (type) (rate(mssql_waits_total{namespace=\"$namespace\", pod=\"$pod\"}[$__rate_interval])) \u003e 0)",
              "instant": false,
              "legendFormat": "{{type}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Average wait",
          "description": "HADR_SYNC_COMMIT is what the secondaries add to a commit, and WRITELOG what the local disk adds.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 15
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 15,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by () (mssql_blocked_sessions{namespace=\"$namespace\", pod=\"$pod\"})",
              "instant": false,
              "legendFormat": "blocked",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Blocked sessions",
          "description": "Requests that another session blocks.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 15
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "decimals": 0,
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "lineInterpolation": "stepAfter",
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 16,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by () (mssql_blocked_longest_seconds{namespace=\"$namespace\", pod=\"$pod\"})",
              "instant": false,
              "legendFormat": "longest",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Longest block",
          "description": "The longest wait among the blocked requests.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 23
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "row",
          "collapsed": false,
          "title": "Memory",
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 31
          },
          "id": 17,
          "panels": []
        },
        {
          "type": "timeseries",
          "id": 18,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by () (mssql_resident_memory_bytes{namespace=\"$namespace\", pod=\"$pod\"})",
              "instant": false,
              "legendFormat": "resident",
              "range": true,
              "refId": "A",
              "interval": "30s"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by () (mssql_virtual_memory_bytes{namespace=\"$namespace\", pod=\"$pod\"})",
              "instant": false,
              "legendFormat": "committed",
              "range": true,
              "refId": "B",
              "interval": "30s"
            }
          ],
          "title": "Memory",
          "description": "Memory of SQL Server. It is normal for it to grow to its limit and stay there.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 32
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 19,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by () (mssql_page_life_expectancy_seconds{namespace=\"$namespace\", pod=\"$pod\"})",
              "instant": false,
              "legendFormat": "page life expectancy",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Page life expectancy",
          "description": "How long an unused page stays in the buffer pool. It starts at 0 with the server; repeated drops mean too little memory.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 32
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 20,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by () (mssql_buffer_cache_hit_ratio{namespace=\"$namespace\", pod=\"$pod\"})",
              "instant": false,
              "legendFormat": "hit ratio",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Buffer cache hit ratio",
          "description": "Pages that were found in memory.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 32
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percent",
              "min": 0,
              "max": 100,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "row",
          "collapsed": false,
          "title": "I/O",
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 40
          },
          "id": 21,
          "panels": []
        },
        {
          "type": "timeseries",
          "id": 22,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (db, operation) (rate(mssql_io_stall_seconds{namespace=\"$namespace\", pod=\"$pod\"}[$__rate_interval])) / (max by (db, operation) (rate(mssql_io_operations_total{namespace=\"$namespace\", pod=\"$pod\"}[$__rate_interval])) \u003e 0)",
              "instant": false,
              "legendFormat": "{{db}} {{operation}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "I/O latency",
          "description": "Average time of a read or write of each database's files. There is no value without I/O.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 41
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 23,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (db, operation) (rate(mssql_io_operations_total{namespace=\"$namespace\", pod=\"$pod\"}[$__rate_interval]))",
              "instant": false,
              "legendFormat": "{{db}} {{operation}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "I/O operations",
          "description": "Reads and writes of each database's files per second.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 41
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "iops",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 24,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (volume) (1 - mssql_volume_available_bytes{namespace=\"$namespace\", pod=\"$pod\"} / mssql_volume_size_bytes{namespace=\"$namespace\", pod=\"$pod\"})",
              "instant": false,
              "legendFormat": "{{volume}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Volumes",
          "description": "The part in use of each volume.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 41
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0,
              "max": 1,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "row",
          "collapsed": false,
          "title": "Transaction log",
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 49
          },
          "id": 25,
          "panels": []
        },
        {
          "type": "timeseries",
          "id": 26,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (database) (mssql_log_used_bytes{namespace=\"$namespace\", pod=\"$pod\"})",
              "instant": false,
              "legendFormat": "{{database}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Log in use",
          "description": "The part of each transaction log that cannot be reused yet. It falls with each log backup.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 6,
            "x": 0,
            "y": 50
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 27,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (db) (rate(mssql_log_growths{namespace=\"$namespace\", pod=\"$pod\"}[$__rate_interval]))",
              "instant": false,
              "legendFormat": "{{db}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            }
          ],
          "title": "Log growths",
          "description": "How often the log files grew, per second. Commits wait while a file grows.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 6,
            "x": 6,
            "y": 50
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "table",
          "id": 28,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (database, reason) (mssql_log_reuse_wait{namespace=\"$namespace\", pod=\"$pod\"})",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "A"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (database) (mssql_log_size_bytes{namespace=\"$namespace\", pod=\"$pod\"})",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "B"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (database) (mssql_log_used_ratio{namespace=\"$namespace\", pod=\"$pod\"})",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "C"
            }
          ],
          "title": "Logs",
          "description": "What each transaction log waits for before it can be reused. LOG_BACKUP is normal between two log backups.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 50
          },
          "repeatDirection": "h",
          "transformations": [
            {
              "id": "merge",
              "options": {}
            },
            {
              "id": "organize",
              "options": {
                "excludeByName": {
                  "Time": true,
                  "Value #A": true
                },
                "renameByName": {
                  "Value #B": "size",
                  "Value #C": "in use"
                }
              }
            }
          ],
          "options": {
            "frameIndex": 0,
            "showHeader": true,
            "showTypeIcons": false,
            "sortBy": [
              {
                "displayName": "size",
                "desc": true
              }
            ],
            "footer": {
              "show": false,
              "reducer": null,
              "countRows": false
            },
            "cellHeight": "sm"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  }
                ]
              },
              "custom": {
                "align": "auto",
                "inspect": false,
                "filterable": true
              }
            },
            "overrides": [
              {
                "matcher": {
                  "id": "byName",
                  "options": "size"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "bytes"
                  }
                ]
              },
              {
                "matcher": {
                  "id": "byName",
                  "options": "in use"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "percentunit"
                  }
                ]
              }
            ]
          }
        },
        {
          "type": "row",
          "collapsed": false,
          "title": "Backups of the group or instance",
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 58
          },
          "id": 29,
          "panels": []
        },
        {
          "type": "timeseries",
          "id": 30,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "time() - (max by (database) (mssql_backup_restorable_timestamp_seconds{namespace=\"$namespace\", pod=~\"$group-[0-9]+\"}) \u003e 0)",
              "instant": false,
              "legendFormat": "{{database}}",
              "range": true,
              "refId": "A",
              "interval": "30s"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max(mssql_backup_tolerance_seconds{namespace=\"$namespace\", pod=~\"$group-[0-9]+\"})",
              "instant": false,
              "legendFormat": "tolerance",
              "range": true,
              "refId": "B",
              "interval": "30s"
            }
          ],
          "title": "Not in the store",
          "description": "Age of the newest moment to which each database can be restored. Above the tolerance, backups count as failing.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 59
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "noValue": "no backups by the operator",
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never"
              }
            },
            "overrides": []
          }
        },
        {
          "type": "table",
          "id": 31,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "1000 * max by (database) (mssql_backup_timestamp_seconds{namespace=\"$namespace\", pod=~\"$group-[0-9]+\", type=\"full\"})",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "A"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "1000 * max by (database) (mssql_backup_timestamp_seconds{namespace=\"$namespace\", pod=~\"$group-[0-9]+\", type=\"differential\"})",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "B"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "1000 * max by (database) (mssql_backup_timestamp_seconds{namespace=\"$namespace\", pod=~\"$group-[0-9]+\", type=\"log\"})",
              "format": "table",
              "instant": true,
              "range": false,
              "refId": "C"
            }
          ],
          "title": "Newest backups",
          "description": "When the newest backup of each type in the store finished.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 59
          },
          "repeatDirection": "h",
          "transformations": [
            {
              "id": "merge",
              "options": {}
            },
            {
              "id": "organize",
              "options": {
                "excludeByName": {
                  "Time": true
                },
                "renameByName": {
                  "Value #A": "full",
                  "Value #B": "differential",
                  "Value #C": "log"
                }
              }
            }
          ],
          "options": {
            "frameIndex": 0,
            "showHeader": true,
            "showTypeIcons": false,
            "footer": {
              "show": false,
              "reducer": null,
              "countRows": false
            },
            "cellHeight": "sm"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  }
                ]
              },
              "custom": {
                "align": "auto",
                "inspect": false,
                "filterable": true
              }
            },
            "overrides": [
              {
                "matcher": {
                  "id": "byName",
                  "options": "full"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "dateTimeFromNow"
                  }
                ]
              },
              {
                "matcher": {
                  "id": "byName",
                  "options": "differential"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "dateTimeFromNow"
                  }
                ]
              },
              {
                "matcher": {
                  "id": "byName",
                  "options": "log"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "dateTimeFromNow"
                  }
                ]
              },
              {
                "matcher": {
                  "id": "byRegexp",
                  "options": "/^(full|log)$/"
                },
                "properties": [
                  {
                    "id": "mappings",
                    "value": [
                      {
                        "type": "value",
                        "options": {
                          "0": {
                            "text": "none",
                            "color": "red",
                            "index": 0
                          }
                        }
                      }
                    ]
                  },
                  {
                    "id": "custom.cellOptions",
                    "value": {
                      "type": "color-text"
                    }
                  }
                ]
              },
              {
                "matcher": {
                  "id": "byName",
                  "options": "differential"
                },
                "properties": [
                  {
                    "id": "mappings",
                    "value": [
                      {
                        "type": "value",
                        "options": {
                          "0": {
                            "text": "none",
                            "color": "text",
                            "index": 0
                          }
                        }
                      }
                    ]
                  },
                  {
                    "id": "custom.cellOptions",
                    "value": {
                      "type": "color-text"
                    }
                  }
                ]
              }
            ]
          }
        },
        {
          "type": "stat",
          "id": 32,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(max by (pod) (mssql_backup_spool_bytes{namespace=\"$namespace\", pod=~\"$group-[0-9]+\"}))",
              "instant": true,
              "legendFormat": "Waiting for upload",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Waiting for upload",
          "description": "Backups on the servers' volumes that are not in the store yet.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 8,
            "x": 0,
            "y": 67
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "value",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  }
                ]
              },
              "noValue": "unknown"
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 33,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(max by (pod, type, reason) (mssql_backup_failures_total{namespace=\"$namespace\", pod=~\"$group-[0-9]+\"})) or 0 * max(mssql_backup_spool_bytes{namespace=\"$namespace\", pod=~\"$group-[0-9]+\"})",
              "instant": true,
              "legendFormat": "Failures",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Failures",
          "description": "Failed backups and requests to the store since the instance managers started.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 8,
            "x": 8,
            "y": 67
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "value",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  }
                ]
              },
              "noValue": "unknown"
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 34,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "1000 * max(mssql_restore_test_timestamp_seconds{namespace=\"$namespace\", name=\"$group\", result=\"Succeeded\"} or mssql_restore_test_timestamp_seconds{namespace=\"$namespace\", result=\"Succeeded\"} and on (namespace, name) mssql_instance_info{namespace=\"$namespace\", pod=\"$pod\"})",
              "instant": true,
              "legendFormat": "Last successful restore test",
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Last successful restore test",
          "description": "When a restore test last proved the backups.",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 8,
            "x": 16,
            "y": 67
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "none",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "value",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": "auto"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "dateTimeFromNow",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "text"
                  }
                ]
              },
              "noValue": "none"
            },
            "overrides": []
          }
        }
      ],
      "templating": {
        "list": [
          {
            "type": "datasource",
            "name": "datasource",
            "label": "Data source",
            "skipUrlSync": false,
            "query": "prometheus",
            "multi": false,
            "allowCustomValue": true,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          },
          {
            "type": "query",
            "name": "namespace",
            "label": "Namespace",
            "skipUrlSync": false,
            "query": "label_values(mssql_instance_phase, namespace)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": false,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30,
            "definition": "label_values(mssql_instance_phase, namespace)"
          },
          {
            "type": "query",
            "name": "group",
            "label": "Group or instance",
            "skipUrlSync": false,
            "query": "label_values(mssql_instance_phase{namespace=\"$namespace\"}, pod)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": false,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": false,
            "regex": "/^(.+)-[0-9]+$/",
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30,
            "definition": "label_values(mssql_instance_phase{namespace=\"$namespace\"}, pod)"
          },
          {
            "type": "query",
            "name": "pod",
            "label": "Pod",
            "skipUrlSync": false,
            "query": "label_values(mssql_instance_phase{namespace=\"$namespace\", pod=~\"$group-[0-9]+\"}, pod)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": false,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30,
            "definition": "label_values(mssql_instance_phase{namespace=\"$namespace\", pod=~\"$group-[0-9]+\"}, pod)"
          }
        ]
      },
      "annotations": {},
      "links": [
        {
          "title": "SQL Server",
          "type": "dashboards",
          "icon": "",
          "tooltip": "",
          "tags": [
            "kubectl-mssql"
          ],
          "asDropdown": false,
          "targetBlank": false,
          "includeVars": false,
          "keepTime": true
        }
      ]
    }
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: kubectl-mssql
    app.kubernetes.io/part-of: kubectl-mssql
    grafana_dashboard: "1"
    kubectl-mssql.io/installation: mssql-system
  name: kubectl-mssql-dashboard-server
  namespace: mssql-system
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: kubectl-mssql
    app.kubernetes.io/part-of: kubectl-mssql
    kubectl-mssql.io/installation: mssql-system
  name: kubectl-mssql-controller
  namespace: mssql-system
spec:
  podMetricsEndpoints:
  - honorLabels: true
    interval: 15s
    path: /metrics
    port: metrics
  selector:
    matchLabels:
      app.kubernetes.io/component: controller
      app.kubernetes.io/name: kubectl-mssql
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: kubectl-mssql
    app.kubernetes.io/part-of: kubectl-mssql
    kubectl-mssql.io/installation: mssql-system
  name: kubectl-mssql-controller-instances
  namespace: mssql-system
spec:
  namespaceSelector:
    any: true
  podMetricsEndpoints:
  - interval: 15s
    path: /metrics
    port: tds
    relabelings:
    - action: replace
      regex: ([^:]+)
      replacement: ${1}:8080
      sourceLabels:
      - __meta_kubernetes_pod_ip
      targetLabel: __address__
    - action: replace
      regex: (.*:.*)
      replacement: '[${1}]:8080'
      sourceLabels:
      - __meta_kubernetes_pod_ip
      targetLabel: __address__
  selector:
    matchExpressions:
    - key: kubectl-mssql.io/replica
      operator: Exists
    - key: kubectl-mssql.io/restore-test-of
      operator: DoesNotExist
    matchLabels:
      app.kubernetes.io/name: mssql
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: kubectl-mssql
    app.kubernetes.io/part-of: kubectl-mssql
    kubectl-mssql.io/installation: mssql-system
  name: kubectl-mssql-controller
  namespace: mssql-system
spec:
  groups:
  - name: kubectl-mssql
    rules:
    - alert: MSSQLFailoverBlocked
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.group
          }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLFailoverBlocked.md
        summary: clients cannot write to {{ $labels.namespace }}/{{ $labels.group
          }}, and no replica can be promoted
      expr: (max without (container, endpoint, instance, job, pod) (kubectl_mssql_controller_group_failover_blocked)
        == 1) unless on (namespace, group) label_replace(max by (namespace, name)
        (kubectl_mssql_controller_hibernated) == 1, "group", "$1", "name", "(.+)")
      for: 1m
      labels:
        severity: critical
    - alert: MSSQLWritesDown
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.group
          }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLWritesDown.md
        summary: clients cannot write to {{ $labels.namespace }}/{{ $labels.group
          }}
      expr: max without (container, endpoint, instance, job, pod) (kubectl_mssql_controller_group_condition{condition="Available",reason=~"NoPrimary|CommitsBlocked|ServiceLeadsElsewhere"})
        == 0
      for: 3m
      labels:
        severity: critical
    - alert: MSSQLInstanceDown
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.name }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLInstanceDown.md
        summary: the standalone instance {{ $labels.namespace }}/{{ $labels.name }}
          is not available
      expr: max without (container, endpoint, instance, job, pod, reason) (kubectl_mssql_controller_instance_condition{condition="Available",reason!~"Standby|StandbyBehind|SourceSilent|ClosedForCutover|Hibernating|Hibernated|Waking|VolumeFull"})
        == 0 unless on (namespace, name) label_replace(mssql_instance_phase{phase="fenced"}
        == 1, "name", "$1", "pod", "(.+)-0")
      for: 10m
      labels:
        severity: critical
    - alert: MSSQLNotRestorable
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.name }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLNotRestorable.md
        summary: recent changes in {{ $labels.namespace }}/{{ $labels.name }} are
          not in the backup store, or that cannot be checked
      expr: (max without (container, endpoint, instance, job, pod, kind) (kubectl_mssql_controller_backups_failing)
        == 1 unless on (namespace, name) (label_replace(mssql_instance_phase{phase="fenced"}
        == 1, "name", "$1", "pod", "(.+)-0") and on (namespace, name) kubectl_mssql_controller_backups_failing{kind="SQLServerInstance"})
        or max by (namespace, name) (((time() - mssql_backup_restorable_timestamp_seconds
        > on (namespace, pod) group_left () max by (namespace, pod) (mssql_backup_tolerance_seconds))
        * on (namespace, pod) group_left (name) topk by (namespace, pod) (1, max by
        (namespace, pod, name) (last_over_time(mssql_instance_info{name=~".{14,}"}[1d])))
        or on (namespace, pod) label_replace(time() - mssql_backup_restorable_timestamp_seconds
        > on (namespace, pod) group_left () max by (namespace, pod) (mssql_backup_tolerance_seconds),
        "name", "$1", "pod", "(.+)-[0-9]+")))) unless on (namespace, name) max by
        (namespace, name) (kubectl_mssql_controller_hibernated) == 1
      for: 10m
      labels:
        severity: critical
    - alert: MSSQLStartedEmpty
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.name }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLStartedEmpty.md
        summary: '{{ $labels.namespace }}/{{ $labels.name }} runs without databases
          that an earlier server of its name has backed up'
      expr: (max without (container, endpoint, instance, job, pod, condition, reason,
        group) (label_replace(kubectl_mssql_controller_group_condition{condition="StartedEmpty"},
        "name", "$1", "group", "(.+)") or kubectl_mssql_controller_instance_condition{condition="StartedEmpty"})
        == 1) unless on (namespace, name) max by (namespace, name) (kubectl_mssql_controller_hibernated)
        == 1
      for: 2m
      labels:
        severity: critical
    - alert: MSSQLStandbyBehind
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.name }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLStandbyBehind.md
        summary: the standby {{ $labels.namespace }}/{{ $labels.name }} lacks backups
          of its source, or the source writes none
      expr: (time() - max by (namespace, name) (((mssql_standby_synced_timestamp_seconds)
        * on (namespace, pod) group_left (name) topk by (namespace, pod) (1, max by
        (namespace, pod, name) (last_over_time(mssql_instance_info{name=~".{14,}"}[1d])))
        or on (namespace, pod) label_replace(mssql_standby_synced_timestamp_seconds,
        "name", "$1", "pod", "(.+)-[0-9]+"))) > 300 or time() - max by (namespace,
        name) (((max_over_time(mssql_standby_synced_timestamp_seconds[1d])) * on (namespace,
        pod) group_left (name) topk by (namespace, pod) (1, max by (namespace, pod,
        name) (last_over_time(mssql_instance_info{name=~".{14,}"}[1d]))) or on (namespace,
        pod) label_replace(max_over_time(mssql_standby_synced_timestamp_seconds[1d]),
        "name", "$1", "pod", "(.+)-[0-9]+"))) > 300 and on (namespace, name) (label_replace(kubectl_mssql_controller_group_condition{condition="Restored",reason!="CuttingOver"},
        "name", "$1", "group", "(.+)") == 0 or kubectl_mssql_controller_instance_condition{condition="Restored",reason!="CuttingOver"}
        == 0)) unless on (namespace, name) max by (namespace, name) (kubectl_mssql_controller_hibernated)
        == 1
      for: 10m
      labels:
        severity: warning
    - alert: MSSQLRestoreUnproven
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.name }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLRestoreUnproven.md
        summary: no recent restore test of {{ $labels.namespace }}/{{ $labels.name
          }} has succeeded
      expr: (max without (container, endpoint, instance, job, pod, kind, result, condition,
        reason, group) (time() - mssql_restore_test_timestamp_seconds{result="Succeeded"}
        > on (namespace, name) group_left () 2 * max by (namespace, name) (mssql_restore_test_period_seconds)
        or (mssql_restore_test_timestamp_seconds unless on (namespace, name) mssql_restore_test_timestamp_seconds{result="Succeeded"})
        or label_replace(kubectl_mssql_controller_group_condition{condition="BackupsHealthy",reason=~"RestoreUnproven"},
        "name", "$1", "group", "(.+)") or kubectl_mssql_controller_instance_condition{condition="BackupsHealthy",reason=~"RestoreUnproven"}))
        unless on (namespace, name) max by (namespace, name) (kubectl_mssql_controller_hibernated)
        == 1
      for: 1h
      labels:
        severity: warning
    - alert: MSSQLNoSafeTarget
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.group
          }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLNoSafeTarget.md
        summary: no replica of {{ $labels.namespace }}/{{ $labels.group }} can take
          over without data loss
      expr: max without (container, endpoint, instance, job, pod) (kubectl_mssql_controller_group_safe_targets)
        == 0 and max without (container, endpoint, instance, job, pod) (kubectl_mssql_controller_group_ready_replicas)
        > 1 unless max without (container, endpoint, instance, job, phase, pod) (kubectl_mssql_controller_group_phase{phase=~"Healthy|Progressing|Paused|Starting|Bootstrapping|Restoring|Standby|Closed|Hibernating|Hibernated|Waking"})
        == 1
      for: 10m
      labels:
        severity: warning
    - alert: MSSQLRepeatedFailovers
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.group
          }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLRepeatedFailovers.md
        summary: '{{ $labels.namespace }}/{{ $labels.group }} keeps failing over'
      expr: max without (container, endpoint, instance, job, pod) (kubectl_mssql_controller_group_condition{condition="RepeatedFailovers"})
        == 1
      for: 1m
      labels:
        severity: warning
    - alert: MSSQLGroupDegraded
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.group
          }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLGroupDegraded.md
        summary: '{{ $labels.namespace }}/{{ $labels.group }} is degraded'
      expr: max without (container, endpoint, instance, job, pod) (kubectl_mssql_controller_group_phase{phase="Degraded"})
        == 1
      for: 15m
      labels:
        severity: warning
    - alert: MSSQLActionNeeded
      annotations:
        command: kubectl mssql explain {{ $labels.reason }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLActionNeeded.md
        summary: '{{ $labels.namespace }}/{{ $labels.group }}{{ $labels.name }} needs
          action: {{ $labels.condition }}, {{ $labels.reason }}'
      expr: max without (container, endpoint, instance, job, pod) (kubectl_mssql_controller_group_condition{condition="Configured"}
        == 0 or kubectl_mssql_controller_group_condition{condition=~"BootstrapFailed|CutoverUnfinished|DefinitionOutdated|RecoveryBlocked"}
        == 1 or kubectl_mssql_controller_group_condition{condition="Restored",reason=~"ArchiveExists|ArchiveInUse|SeveralArchives|ServerRestoreBlocked|NewerArchive|RestoreIncomplete"}
        == 0 or kubectl_mssql_controller_instance_condition{condition="CutoverUnfinished"}
        == 1 or (kubectl_mssql_controller_group_condition{condition=~"DatabasesJoined|LogsBackedUp|ServerObjectsInSync",reason!="Joining"}
        == 0 or kubectl_mssql_controller_group_condition{condition="StoragePressure"}
        == 1 or kubectl_mssql_controller_group_condition{condition="BackupsHealthy",reason=~"BackupsMissing|BackupConflict|ManagerTooOld"}
        == 0) unless on (namespace, group) label_replace(max by (namespace, name)
        (kubectl_mssql_controller_hibernated) == 1, "group", "$1", "name", "(.+)")
        or (kubectl_mssql_controller_instance_condition{condition="LogsBackedUp"}
        == 0 or kubectl_mssql_controller_instance_condition{condition="StoragePressure"}
        == 1 or kubectl_mssql_controller_instance_condition{condition="BackupsHealthy",reason=~"BackupsMissing|BackupConflict|ManagerTooOld"}
        == 0) unless on (namespace, name) max by (namespace, name) (kubectl_mssql_controller_hibernated)
        == 1) or max without (container, endpoint, instance, job, pod) (kubectl_mssql_controller_group_condition{condition="Hibernated",reason="Hibernating"}
        or kubectl_mssql_controller_instance_condition{condition="Hibernated",reason="Hibernating"})
        == 0 or max without (container, endpoint, instance, job, pod) (kubectl_mssql_controller_group_condition{condition="Hibernated",reason="HibernationWaits"}
        or kubectl_mssql_controller_instance_condition{condition="Hibernated",reason="HibernationWaits"})
        == 0 and max without (container, endpoint, instance, job, pod) (kubectl_mssql_controller_group_condition{condition="Hibernated",reason="HibernationWaits"}
        offset 45m or kubectl_mssql_controller_instance_condition{condition="Hibernated",reason="HibernationWaits"}
        offset 45m) == 0
      for: 15m
      labels:
        severity: warning
    - alert: MSSQLMaintenanceForgotten
      annotations:
        command: kubectl mssql resume -n {{ $labels.namespace }} {{ $labels.group
          }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLMaintenanceForgotten.md
        summary: '{{ $labels.namespace }}/{{ $labels.group }} is paused: there is
          no failover and no repair'
      expr: max without (container, endpoint, instance, job, pod) (max_over_time(kubectl_mssql_controller_group_phase{phase="Paused"}[10m]))
        == 1
      for: 12h
      labels:
        severity: warning
    - alert: MSSQLServerDown
      annotations:
        command: kubectl logs -n {{ $labels.namespace }} {{ $labels.pod }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLServerDown.md
        summary: the server of {{ $labels.namespace }}/{{ $labels.pod }} does not
          respond
      expr: (mssql_up == 0 unless on (namespace, pod) mssql_instance_phase{phase="fenced"}
        == 1 or up{job="mssql-system/kubectl-mssql-controller-instances"} == 0) unless
        on (namespace, pod) (((up{job="mssql-system/kubectl-mssql-controller-instances"})
        * on (namespace, pod) group_left (name) topk by (namespace, pod) (1, max by
        (namespace, pod, name) (last_over_time(mssql_instance_info{name=~".{14,}"}[1d])))
        or on (namespace, pod) label_replace(up{job="mssql-system/kubectl-mssql-controller-instances"},
        "name", "$1", "pod", "(.+)-[0-9]+")) and on (namespace, name) max by (namespace,
        name) (kubectl_mssql_controller_hibernated) == 1)
      for: 5m
      labels:
        severity: warning
    - alert: MSSQLDatabaseUnusable
      annotations:
        command: kubectl logs -n {{ $labels.namespace }} {{ $labels.pod }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLDatabaseUnusable.md
        summary: '{{ $value }} databases of {{ $labels.namespace }}/{{ $labels.pod
          }} cannot be used'
      expr: (mssql_databases_unusable > 0) unless on (namespace, pod) (((up{job="mssql-system/kubectl-mssql-controller-instances"})
        * on (namespace, pod) group_left (name) topk by (namespace, pod) (1, max by
        (namespace, pod, name) (last_over_time(mssql_instance_info{name=~".{14,}"}[1d])))
        or on (namespace, pod) label_replace(up{job="mssql-system/kubectl-mssql-controller-instances"},
        "name", "$1", "pod", "(.+)-[0-9]+")) and on (namespace, name) max by (namespace,
        name) (kubectl_mssql_controller_hibernated) == 1)
      for: 5m
      labels:
        severity: critical
    - alert: MSSQLVolumeFills
      annotations:
        command: kubectl mssql check -n {{ $labels.namespace }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLVolumeFills.md
        summary: 'the volume {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim
          }} is almost full: SQL Server then stops accepting writes'
      expr: (kubelet_volume_stats_available_bytes / kubelet_volume_stats_capacity_bytes
        < 0.05 or kubelet_volume_stats_available_bytes / kubelet_volume_stats_capacity_bytes
        < 0.25 and predict_linear(kubelet_volume_stats_available_bytes[1h], 4 * 3600)
        < 0) and on (namespace, persistentvolumeclaim) label_replace(mssql_up, "persistentvolumeclaim",
        "data-$1", "pod", "(.+)")
      for: 5m
      labels:
        severity: critical
    - alert: MSSQLVolumeFull
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.name }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLVolumeFull.md
        summary: 'the volume {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim
          }} is {{ $value | humanizePercentage }} full: writes may fail'
      expr: ((label_join((max by (namespace, pod, volume) (mssql_volume_size_bytes)
        - max by (namespace, pod, volume) (mssql_volume_available_bytes)) / max by
        (namespace, pod, volume) (mssql_volume_size_bytes) > 0.95, "persistentvolumeclaim",
        "-", "volume", "pod")) * on (namespace, pod) group_left (name) topk by (namespace,
        pod) (1, max by (namespace, pod, name) (last_over_time(mssql_instance_info{name=~".{14,}"}[1d])))
        or on (namespace, pod) label_replace(label_join((max by (namespace, pod, volume)
        (mssql_volume_size_bytes) - max by (namespace, pod, volume) (mssql_volume_available_bytes))
        / max by (namespace, pod, volume) (mssql_volume_size_bytes) > 0.95, "persistentvolumeclaim",
        "-", "volume", "pod"), "name", "$1", "pod", "(.+)-[0-9]+"))
      for: 2m
      labels:
        severity: critical
    - alert: MSSQLVolumeFilling
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.name }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLVolumeFilling.md
        summary: the volume {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim
          }} is {{ $value | humanizePercentage }} full, and full within 24 hours at
          the rate of the last 6
      expr: ((label_join((max by (namespace, pod, volume) (mssql_volume_size_bytes)
        - max by (namespace, pod, volume) (mssql_volume_available_bytes)) / max by
        (namespace, pod, volume) (mssql_volume_size_bytes) > 0.5 and predict_linear((max
        by (namespace, pod, volume) (mssql_volume_size_bytes) - max by (namespace,
        pod, volume) (mssql_volume_available_bytes))[6h:5m], 24 * 3600) > max by (namespace,
        pod, volume) (mssql_volume_size_bytes), "persistentvolumeclaim", "-", "volume",
        "pod")) * on (namespace, pod) group_left (name) topk by (namespace, pod) (1,
        max by (namespace, pod, name) (last_over_time(mssql_instance_info{name=~".{14,}"}[1d])))
        or on (namespace, pod) label_replace(label_join((max by (namespace, pod, volume)
        (mssql_volume_size_bytes) - max by (namespace, pod, volume) (mssql_volume_available_bytes))
        / max by (namespace, pod, volume) (mssql_volume_size_bytes) > 0.5 and predict_linear((max
        by (namespace, pod, volume) (mssql_volume_size_bytes) - max by (namespace,
        pod, volume) (mssql_volume_available_bytes))[6h:5m], 24 * 3600) > max by (namespace,
        pod, volume) (mssql_volume_size_bytes), "persistentvolumeclaim", "-", "volume",
        "pod"), "name", "$1", "pod", "(.+)-[0-9]+"))
      for: 1h
      labels:
        severity: warning
    - alert: MSSQLLogHeld
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.name }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLLogHeld.md
        summary: transaction logs of {{ $labels.namespace }}/{{ $labels.name }} wait
          for a replica, a log backup or change data capture, and take {{ $value |
          humanizePercentage }} of their volume
      expr: max by (namespace, name) (((sum by (namespace, pod) (max by (namespace,
        pod, database) (mssql_log_used_bytes) and on (namespace, pod, database) max_over_time(mssql_log_reuse_wait{reason=~"AVAILABILITY_REPLICA|LOG_BACKUP|REPLICATION"}[5m])
        > 0) / (max by (namespace, pod) (mssql_volume_size_bytes{volume="log"}) or
        max by (namespace, pod) (mssql_volume_size_bytes{volume="data"}))) * on (namespace,
        pod) group_left (name) topk by (namespace, pod) (1, max by (namespace, pod,
        name) (last_over_time(mssql_instance_info{name=~".{14,}"}[1d]))) or on (namespace,
        pod) label_replace(sum by (namespace, pod) (max by (namespace, pod, database)
        (mssql_log_used_bytes) and on (namespace, pod, database) max_over_time(mssql_log_reuse_wait{reason=~"AVAILABILITY_REPLICA|LOG_BACKUP|REPLICATION"}[5m])
        > 0) / (max by (namespace, pod) (mssql_volume_size_bytes{volume="log"}) or
        max by (namespace, pod) (mssql_volume_size_bytes{volume="data"})), "name",
        "$1", "pod", "(.+)-[0-9]+"))) > 0.5
      for: 15m
      labels:
        severity: warning
    - alert: MSSQLAgentJobFailed
      annotations:
        command: kubectl mssql check -n {{ $labels.namespace }} {{ $labels.name }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLAgentJobFailed.md
        summary: the last run of the Agent job {{ $labels.job_name }} of {{ $labels.namespace
          }}/{{ $labels.name }} failed
      expr: (max by (namespace, name, job_name, scope) (((max_over_time(mssql_agent_job_last_run_timestamp_seconds{outcome="failed"}[1d]))
        * on (namespace, pod) group_left (name) topk by (namespace, pod) (1, max by
        (namespace, pod, name) (last_over_time(mssql_instance_info{name=~".{14,}"}[1d])))
        or on (namespace, pod) label_replace(max_over_time(mssql_agent_job_last_run_timestamp_seconds{outcome="failed"}[1d]),
        "name", "$1", "pod", "(.+)-[0-9]+"))) unless (max by (namespace, name, job_name,
        scope) (((max_over_time(mssql_agent_job_last_run_timestamp_seconds{outcome="succeeded"}[1d]))
        * on (namespace, pod) group_left (name) topk by (namespace, pod) (1, max by
        (namespace, pod, name) (last_over_time(mssql_instance_info{name=~".{14,}"}[1d])))
        or on (namespace, pod) label_replace(max_over_time(mssql_agent_job_last_run_timestamp_seconds{outcome="succeeded"}[1d]),
        "name", "$1", "pod", "(.+)-[0-9]+"))) > max by (namespace, name, job_name,
        scope) (((max_over_time(mssql_agent_job_last_run_timestamp_seconds{outcome="failed"}[1d]))
        * on (namespace, pod) group_left (name) topk by (namespace, pod) (1, max by
        (namespace, pod, name) (last_over_time(mssql_instance_info{name=~".{14,}"}[1d])))
        or on (namespace, pod) label_replace(max_over_time(mssql_agent_job_last_run_timestamp_seconds{outcome="failed"}[1d]),
        "name", "$1", "pod", "(.+)-[0-9]+"))))) and max by (namespace, name, job_name,
        scope) (((max_over_time(mssql_agent_job_enabled[10m])) * on (namespace, pod)
        group_left (name) topk by (namespace, pod) (1, max by (namespace, pod, name)
        (last_over_time(mssql_instance_info{name=~".{14,}"}[1d]))) or on (namespace,
        pod) label_replace(max_over_time(mssql_agent_job_enabled[10m]), "name", "$1",
        "pod", "(.+)-[0-9]+")))
      for: 5m
      labels:
        severity: warning
    - alert: MSSQLReplicaBehind
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.name }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLReplicaBehind.md
        summary: the replica {{ $labels.namespace }}/{{ $labels.target }} is {{ $value
          | humanizeDuration }} behind its primary
      expr: (max by (namespace, name, target) (((last_over_time(mssql_database_lag_seconds[2m]))
        * on (namespace, pod) group_left (name) topk by (namespace, pod) (1, max by
        (namespace, pod, name) (last_over_time(mssql_instance_info{name=~".{14,}"}[1d])))
        or on (namespace, pod) label_replace(last_over_time(mssql_database_lag_seconds[2m]),
        "name", "$1", "pod", "(.+)-[0-9]+"))) > 60) unless on (namespace, name) max
        by (namespace, name) (kubectl_mssql_controller_hibernated) == 1
      for: 5m
      labels:
        severity: warning
    - alert: MSSQLReplicaBehind
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.name }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLReplicaBehind.md
        summary: the replica {{ $labels.namespace }}/{{ $labels.target }} is {{ $value
          | humanizeDuration }} behind its primary
      expr: (max by (namespace, name, target) (((last_over_time(mssql_database_lag_seconds[2m]))
        * on (namespace, pod) group_left (name) topk by (namespace, pod) (1, max by
        (namespace, pod, name) (last_over_time(mssql_instance_info{name=~".{14,}"}[1d])))
        or on (namespace, pod) label_replace(last_over_time(mssql_database_lag_seconds[2m]),
        "name", "$1", "pod", "(.+)-[0-9]+"))) > 300) unless on (namespace, name) max
        by (namespace, name) (kubectl_mssql_controller_hibernated) == 1
      for: 5m
      labels:
        severity: critical
    - alert: MSSQLQueueGrows
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ or $labels.name
          (reReplaceAll "-[0-9]+$" "" $labels.target) }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLQueueGrows.md
        summary: '{{ $labels.database }} on {{ $labels.namespace }}/{{ $labels.target
          }} falls behind: {{ $value | humanize1024 }}B of log are not sent or not
          redone'
      expr: (max without (container, endpoint, instance, job, pod) ((mssql_database_send_queue_bytes
        > 2 ^ 30 and deriv(mssql_database_send_queue_bytes[30m]) > 0) or (mssql_database_redo_queue_bytes
        > 2 ^ 30 and deriv(mssql_database_redo_queue_bytes[30m]) > 0))) * on (namespace,
        target) group_left (name) label_replace(topk by (namespace, pod) (1, max by
        (namespace, pod, name) (last_over_time(mssql_instance_info{name=~".{14,}"}[1d]))),
        "target", "$1", "pod", "(.+)") or on (namespace, target) (max without (container,
        endpoint, instance, job, pod) ((mssql_database_send_queue_bytes > 2 ^ 30 and
        deriv(mssql_database_send_queue_bytes[30m]) > 0) or (mssql_database_redo_queue_bytes
        > 2 ^ 30 and deriv(mssql_database_redo_queue_bytes[30m]) > 0)))
      for: 30m
      labels:
        severity: warning
    - alert: MSSQLWriteLeaseMissing
      annotations:
        command: kubectl mssql explain NoWriteLease
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLWriteLeaseMissing.md
        summary: 'the group of {{ $labels.namespace }}/{{ $labels.pod }} has no write
          lease: if its primary is lost, a failover needs proof that the server stopped'
      expr: mssql_write_lease_missing == 1
      for: 10m
      labels:
        severity: warning
    - alert: MSSQLEndpointCertificateExpires
      annotations:
        command: kubectl mssql check -n {{ $labels.namespace }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLEndpointCertificateExpires.md
        summary: the endpoint certificate of {{ $labels.namespace }}/{{ $labels.pod
          }} expires within 14 days
      expr: (mssql_endpoint_certificate_expiry_timestamp_seconds or on (namespace,
        pod) max by (namespace, pod) (label_replace(kubectl_mssql_controller_certificate_expiry_timestamp_seconds{kind="Endpoint"}
        and on (namespace, server) label_replace(max by (namespace, name) (kubectl_mssql_controller_hibernated)
        == 1, "server", "$1", "name", "(.+)"), "pod", "$1", "name", "(.+)"))) - time()
        < 14 * 24 * 3600
      for: 1h
      labels:
        severity: warning
    - alert: MSSQLCertificateExpires
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.server
          }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLCertificateExpires.md
        summary: the {{ $labels.kind }} certificate of {{ $labels.namespace }}/{{
          $labels.name }} expires within 30 days
      expr: max without (container, endpoint, instance, job, pod) (last_over_time(kubectl_mssql_controller_certificate_expiry_timestamp_seconds{kind!="Endpoint"}[5m]))
        - time() < 30 * 24 * 3600 unless on (namespace, server, kind) (kubectl_mssql_controller_certificate_expiry_timestamp_seconds{kind=~"TDS|Manager"}
        and on (namespace, server) label_replace(max by (namespace, name) (kubectl_mssql_controller_hibernated)
        == 1, "server", "$1", "name", "(.+)"))
      for: 1h
      labels:
        severity: warning
    - alert: MSSQLCertificateExpires
      annotations:
        command: kubectl mssql status -n {{ $labels.namespace }} {{ $labels.server
          }}
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLCertificateExpires.md
        summary: the {{ $labels.kind }} certificate of {{ $labels.namespace }}/{{
          $labels.name }} expires within 7 days
      expr: max without (container, endpoint, instance, job, pod) (last_over_time(kubectl_mssql_controller_certificate_expiry_timestamp_seconds{kind!="Endpoint"}[5m]))
        - time() < 7 * 24 * 3600 unless on (namespace, server, kind) (kubectl_mssql_controller_certificate_expiry_timestamp_seconds{kind=~"TDS|Manager"}
        and on (namespace, server) label_replace(max by (namespace, name) (kubectl_mssql_controller_hibernated)
        == 1, "server", "$1", "name", "(.+)"))
      for: 1h
      labels:
        severity: critical
    - alert: MSSQLOperatorGone
      annotations:
        command: kubectl -n mssql-system get pods
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLOperatorGone.md
        summary: 'no controller responds: there is no automatic failover'
      expr: absent(leader_election_master_status{job="mssql-system/kubectl-mssql-controller"}
        == 1 and on (namespace, pod) time() - process_start_time_seconds{job="mssql-system/kubectl-mssql-controller"}
        > 120)
      for: 5m
      labels:
        severity: critical
