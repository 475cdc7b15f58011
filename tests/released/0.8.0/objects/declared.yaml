apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"restore-9c435ce5","kind":"restore","replace":{"objectUID":"d17eaaaf-a5c1-4825-956b-266d09e5d73e","databaseGUID":"3EAA9780-65B9-4C75-A5C9-3DC8F639E2DE","inGroup":true,"notBefore":"2027-01-09T12:56:50.869Z","archive":"demo-k6ygrq"},"by":"kubectl-mssql:admin","at":"2027-01-09T12:56:50Z"}'
    kubectl-mssql.io/restore-at: ''
  creationTimestamp: '2027-01-09T12:50:03Z'
  generation: 1
  name: billing
  namespace: default
  resourceVersion: "15157"
  uid: d17eaaaf-a5c1-4825-956b-266d09e5d73e
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T13:08:39Z'
    message: database billing is in availability group demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-09T13:08:39Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  lastRequest:
    completedAt: '2027-01-09T12:57:08Z'
    id: restore-9c435ce5
    kind: restore
    message: replaced database billing with its state of 2027-01-09T12:56:52.112Z; the replaced database is billing_before_20270109_125650 on demo-0, read-only
    result: Done
  observedGeneration: 1
  replacement:
    id: restore-9c435ce5
    keptAs: billing_before_20270109_125650
    keptOn: demo-0
    phase: Done
    request:
      archive: demo-k6ygrq
      databaseGUID: 3EAA9780-65B9-4C75-A5C9-3DC8F639E2DE
      inGroup: true
      notBefore: '2027-01-09T12:56:50.869Z'
      objectUID: d17eaaaf-a5c1-4825-956b-266d09e5d73e
    requestedAt: '2027-01-09T12:56:50Z'
    restoredTo: '2027-01-09T12:56:52.112Z'
    stage: Open
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T12:50:03Z'
  generation: 1
  name: catalog
  namespace: default
  resourceVersion: "15165"
  uid: ae3890eb-752a-442f-a74b-afcc2f30b26c
spec:
  initScripts:
  - configMapKeyRef:
      key: schema.sql
      name: catalog-scripts
  - secretKeyRef:
      key: data.sql
      name: catalog-rows
  masterKeyPasswordSecretRef:
    name: catalog-key
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T13:08:41Z'
    message: database catalog is in availability group demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-09T13:08:41Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:55:38Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:55:45Z'
    message: the password opens the master key, and is stored on every server that has the database
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: MasterKeyReady
  found: true
  init:
    id: ae3890eb-752a-442f-a74b-afcc2f30b26c
    phase: Done
    replica: demo-0
  masterKeyChecked: 368bea860fa0af95
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T12:51:08Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: earlier
  namespace: default
  resourceVersion: "3530"
  uid: 8e94d004-3c7d-4ae5-b990-eaad133f7a39
spec:
  restoreFrom:
    archive: plain-k3v9x2
    database: orders
    notBefore: '2026-12-17T13:00:00Z'
    pointInTime: '2026-12-17T14:00:00Z'
  serverRef:
    name: plain
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:51:08Z'
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: '2027-01-09T12:51:08Z'
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:51:08Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:51:08Z'
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Reconciling
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T13:17:10Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: encrypted
  namespace: default
  resourceVersion: "16499"
  uid: b16d67f2-7360-4256-88ef-37090c6e06fc
spec:
  importFrom:
    additionalCertificateSecretRefs:
    - name: older-certificate
    certificateSecretRef:
      name: old-certificate
    database: Sales
    enableBroker: true
    path: sales/
    readAll: true
    source: blob
    trustNames: true
  serverRef:
    name: full
status:
  conditions:
  - lastTransitionTime: '2027-01-09T13:17:10Z'
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: '2027-01-09T13:17:10Z'
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T13:17:10Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T13:17:10Z'
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Reconciling
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T12:54:21Z'
  generation: 1
  name: journal
  namespace: default
  resourceVersion: "6979"
  uid: 345d91a1-15fd-448d-bdf2-23d9b94066c4
spec:
  serverRef:
    name: small-stored
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:54:24Z'
    message: database journal is in availability group small-stored
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:54:24Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:54:21Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T13:07:06Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: moved
  namespace: default
  resourceVersion: "14764"
  uid: b3dd28e8-1f34-49ff-8a5b-b8207eb1fdd6
spec:
  importFrom:
    follow: true
    path: demo-k6ygrq/data/catalog-652f5501-cb72b7c9/
    readAll: true
    source: old
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2027-01-09T13:07:06Z'
    message: 'database moved on single-0 has the backups up to 202701/20270109T125927.334Z_kthx2g4r_3.trn, which demo-0 finished at 2027-01-09 12:59:27 by its own clock; to open it: kubectl mssql database cutover single moved -n default'
    observedGeneration: 1
    reason: Following
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T13:07:06Z'
    message: 'database moved on single-0 has the backups up to 202701/20270109T125927.334Z_kthx2g4r_3.trn, which demo-0 finished at 2027-01-09 12:59:27 by its own clock; to open it: kubectl mssql database cutover single moved -n default'
    observedGeneration: 1
    reason: Following
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T13:07:06Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T13:07:06Z'
    message: 'database moved on single-0 has the backups up to 202701/20270109T125927.334Z_kthx2g4r_3.trn, which demo-0 finished at 2027-01-09 12:59:27 by its own clock; to open it: kubectl mssql database cutover single moved -n default'
    observedGeneration: 1
    reason: Following
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    bytes: 25302
    database: catalog
    id: b3dd28e8-1f34-49ff-8a5b-b8207eb1fdd6-1
    import:
      lastBackup:
        file: 202701/20270109T125927.334Z_kthx2g4r_3.trn
        finishedAt: '2027-01-09 12:59:27'
        lsn: "37000000002600001"
      request:
        follow: true
        path: demo-k6ygrq/data/catalog-652f5501-cb72b7c9/
        readAll: true
        source: old
      server: demo-0
      stage: Following
    phase: Running
    replica: single-0
    startedAt: '2027-01-09T13:07:06Z'
    totalBytes: 25302
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T12:50:03Z'
  generation: 1
  name: orders
  namespace: default
  resourceVersion: "15164"
  uid: 0c3e562d-abc5-43f7-9038-7a1b82bbd168
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T13:08:41Z'
    message: database orders is in availability group demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-09T13:08:41Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/restore-at: backup:before-rotation
  creationTimestamp: '2027-01-09T13:01:25Z'
  generation: 1
  name: orders-named
  namespace: default
  resourceVersion: "12550"
  uid: 391a8320-45fc-44fe-bfe5-71ca83e1f959
spec:
  joinMode: Manual
  name: orders_named
  restoreFrom:
    database: orders
    notBefore: '2027-01-09T12:56:42.49Z'
    pointInTime: backup:before-rotation
  serverRef:
    name: ledger
status:
  conditions:
  - lastTransitionTime: '2027-01-09T13:01:30Z'
    message: database orders_named is a copy of orders as of 2027-01-09T12:56:42.49Z, on ledger-1 only and without backups
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-09T13:01:30Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T13:01:25Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  observedGeneration: 1
  restore:
    archive: ledger-y2fbua
    beside: true
    bytes: 9967
    completedAt: '2027-01-09T13:01:27Z'
    database: orders
    id: 391a8320-45fc-44fe-bfe5-71ca83e1f959-1
    phase: Done
    replica: ledger-1
    request:
      database: orders
      notBefore: '2027-01-09T12:56:42.49Z'
      pointInTime: backup:before-rotation
    restoredTo: '2027-01-09T12:56:42.49Z'
    startedAt: '2027-01-09T13:01:25Z'
    totalBytes: 9967
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/restore-at: latest
  creationTimestamp: '2027-01-09T12:56:43Z'
  generation: 1
  name: orders-old
  namespace: default
  resourceVersion: "15125"
  uid: 8dd90003-f04e-4aa2-a36f-ab5182b15292
spec:
  joinMode: Manual
  name: orders_old
  restoreFrom:
    database: orders
    notBefore: '2027-01-09T12:56:43.066Z'
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T13:08:37Z'
    message: 'database orders_old was restored on demo-0, which is no longer the primary. It stays there, unless that replica is rebuilt, and is not restored again. To query it: kubectl mssql sql demo --replica demo-0 -n default. To add it to the group, first switch over: kubectl mssql failover demo --to demo-0 -n default'
    observedGeneration: 1
    reason: OnAnotherReplica
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T13:08:37Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T13:08:37Z'
    message: 'database orders_old was restored on demo-0, which is no longer the primary. It stays there, unless that replica is rebuilt, and is not restored again. To query it: kubectl mssql sql demo --replica demo-0 -n default. To add it to the group, first switch over: kubectl mssql failover demo --to demo-0 -n default'
    observedGeneration: 1
    reason: OnAnotherReplica
    status: 'True'
    type: Degraded
  - lastTransitionTime: '2027-01-09T13:08:35Z'
    message: 'database orders_old was restored on demo-0, which is no longer the primary. It stays there, unless that replica is rebuilt, and is not restored again. To query it: kubectl mssql sql demo --replica demo-0 -n default. To add it to the group, first switch over: kubectl mssql failover demo --to demo-0 -n default'
    observedGeneration: 1
    reason: OnAnotherReplica
    status: 'True'
    type: Reconciling
  diagnosis:
    findings:
    - reason: OnAnotherReplica
      sentence: database orders_old was restored on demo-0, which is no longer the primary. It stays there, unless that replica is rebuilt, and is not restored again
      sources:
      - Condition/Ready
      steps:
      - action: To query it
        command: kubectl mssql sql demo --replica demo-0 -n default
        onlyLooks: true
      - action: To add it to the group, first switch over
        command: kubectl mssql failover demo --to demo-0 -n default
      textDigest: 30802c23
  found: true
  observedGeneration: 1
  restore:
    archive: demo-k6ygrq
    beside: true
    bytes: 15073
    completedAt: '2027-01-09T12:56:45Z'
    database: orders
    id: 8dd90003-f04e-4aa2-a36f-ab5182b15292-1
    phase: Done
    replica: demo-0
    request:
      database: orders
      notBefore: '2027-01-09T12:56:43.066Z'
    restoredTo: '2027-01-09T12:56:43.991Z'
    startedAt: '2027-01-09T12:56:43Z'
    totalBytes: 15073
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T12:50:03Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: sales-eu
  namespace: default
  resourceVersion: "16712"
  uid: a3b199c1-d4c0-45e3-bf44-b75b3dd9a4f5
spec:
  collation: Latin1_General_CI_AS
  deletionPolicy: Delete
  joinMode: Manual
  name: Sales EU
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T13:08:37Z'
    message: 'database Sales EU existed, and is no longer on the server. Bring it back from the backups: kubectl mssql restore demo --database ''Sales EU'' -n default. If its data is not needed, create an empty one: kubectl mssql database add demo ''Sales EU'' -n default'
    observedGeneration: 1
    reason: Dropped
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T13:17:24Z'
    message: 'the operator cannot continue: see the condition Degraded'
    observedGeneration: 1
    reason: Dropped
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T13:17:24Z'
    message: 'database Sales EU existed, and is no longer on the server. Bring it back from the backups: kubectl mssql restore demo --database ''Sales EU'' -n default. If its data is not needed, create an empty one: kubectl mssql database add demo ''Sales EU'' -n default'
    observedGeneration: 1
    reason: Dropped
    status: 'True'
    type: Degraded
  - lastTransitionTime: '2027-01-09T13:17:24Z'
    message: 'database Sales EU existed, and is no longer on the server. Bring it back from the backups: kubectl mssql restore demo --database ''Sales EU'' -n default. If its data is not needed, create an empty one: kubectl mssql database add demo ''Sales EU'' -n default'
    observedGeneration: 1
    reason: Dropped
    status: 'True'
    type: Stalled
  diagnosis:
    findings:
    - reason: Dropped
      sentence: database Sales EU existed, and is no longer on the server
      sources:
      - Condition/Ready
      steps:
      - action: Bring it back from the backups
        command: kubectl mssql restore demo --database 'Sales EU' -n default
      - action: If its data is not needed, create an empty one
        command: kubectl mssql database add demo 'Sales EU' -n default
      textDigest: 3ef1b5f7
  found: true
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T13:05:40Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: shelf
  namespace: default
  resourceVersion: "14099"
  uid: 46fab54d-f042-4f16-a145-d3f8e3d9db41
spec:
  importFrom:
    upload: {}
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2027-01-09T13:05:40Z'
    message: 'single-0 waits for the backup files of database shelf; to send them: kubectl mssql database import single FILE -n default'
    observedGeneration: 1
    reason: WaitingForUpload
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T13:05:40Z'
    message: 'single-0 waits for the backup files of database shelf; to send them: kubectl mssql database import single FILE -n default'
    observedGeneration: 1
    reason: WaitingForUpload
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T13:05:40Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T13:05:40Z'
    message: 'single-0 waits for the backup files of database shelf; to send them: kubectl mssql database import single FILE -n default'
    observedGeneration: 1
    reason: WaitingForUpload
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    id: 46fab54d-f042-4f16-a145-d3f8e3d9db41-1
    import:
      request:
        upload: {}
      stage: WaitingForFiles
    phase: Running
    replica: single-0
    startedAt: '2027-01-09T13:05:40Z'
  step: waiting for the files
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: ''
    kubectl-mssql.io/import-upload: 0db76babcd4e677dca18c61d7f63a90a
  creationTimestamp: '2027-01-09T13:05:28Z'
  generation: 1
  name: shop
  namespace: default
  resourceVersion: "14043"
  uid: 971eae34-948d-4098-80e7-3f50e92702ed
spec:
  importFrom:
    upload: {}
  name: Shop
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2027-01-09T13:05:33Z'
    message: database Shop is on single-0
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-09T13:05:33Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T13:05:28Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  observedGeneration: 1
  restore:
    bytes: 9066
    completedAt: '2027-01-09T13:05:31Z'
    database: Shop
    id: 971eae34-948d-4098-80e7-3f50e92702ed-1
    import:
      lastBackup:
        file: Shop.bak
        finishedAt: '2027-01-09 13:05:27'
        lsn: "37000000001000001"
      request:
        upload: {}
      server: single-0
    notes:
    - 'Service Broker was not turned on in database Shop: it was imported without --enable-broker (importFrom.enableBroker); if queues or query notifications need it, set ENABLE_BROKER while the database is in no group'
    phase: Done
    replica: single-0
    startedAt: '2027-01-09T13:05:28Z'
    totalBytes: 9066
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T12:51:18Z'
  generation: 1
  name: stock
  namespace: default
  resourceVersion: "3917"
  uid: 4070642d-4b22-42c1-ab11-58ef085f8fb4
spec:
  serverRef:
    name: small
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:51:25Z'
    message: database stock is in availability group small
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:51:25Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:51:18Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: ''
    kubectl-mssql.io/import-upload: d684ffae12c096de7610cfacbc9021dd
  creationTimestamp: '2027-01-09T13:05:34Z'
  generation: 1
  name: uploaded
  namespace: default
  resourceVersion: "14088"
  uid: 7adb1cfd-c75c-467b-b01f-01b6fbf821da
spec:
  importFrom:
    enableBroker: true
    upload: {}
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2027-01-09T13:05:40Z'
    message: database uploaded is on single-0
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-09T13:05:40Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T13:05:34Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  observedGeneration: 1
  restore:
    bytes: 9066
    completedAt: '2027-01-09T13:05:38Z'
    database: Shop
    id: 7adb1cfd-c75c-467b-b01f-01b6fbf821da-1
    import:
      lastBackup:
        file: Shop.bak
        finishedAt: '2027-01-09 13:05:27'
        lsn: "37000000001000001"
      request:
        enableBroker: true
        upload: {}
      server: single-0
    phase: Done
    replica: single-0
    startedAt: '2027-01-09T13:05:34Z'
    totalBytes: 9066
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T12:51:08Z'
  generation: 1
  name: waiting
  namespace: default
  resourceVersion: "3527"
  uid: 80e3c71a-96e7-4430-8f52-93e161a6d508
spec:
  serverRef:
    name: plain
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:51:08Z'
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: '2027-01-09T12:51:08Z'
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:51:08Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:51:08Z'
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Reconciling
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2027-01-09T13:17:10Z'
  generation: 1
  name: ann
  namespace: default
  resourceVersion: "16505"
  uid: 5f8613df-7708-4eb5-91de-dc595fa530f1
spec:
  connection: {}
  databases:
  - grants:
    - permissions:
      - SELECT
    name: orders
  name: CORP\ann
  serverRef:
    name: full
  type: Windows
status:
  conditions:
  - lastTransitionTime: '2027-01-09T13:17:10Z'
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: '2027-01-09T13:17:10Z'
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T13:17:10Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T13:17:10Z'
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Reconciling
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2027-01-09T12:50:03Z'
  finalizers:
  - kubectl-mssql.io/login
  generation: 2
  name: books
  namespace: default
  resourceVersion: "16512"
  uid: cb708df0-b04d-4f64-ba06-b2c78c6b1267
spec:
  connection:
    annotations:
      example.com/note: captured
    database: catalog
    labels:
      team: sales
    secretName: books-db
  databases:
  - name: orders
    roles:
    - db_owner
  - grants:
    - permissions:
      - SELECT
      - INSERT
      - UPDATE
      - DELETE
      - EXECUTE
      - REFERENCES
      - VIEW DEFINITION
    - permissions:
      - SELECT
      schema: dbo
    name: catalog
  deletionPolicy: Delete
  name: Books App
  passwordSecretRef:
    key: PASS
    name: books-own
  rights: Exact
  serverRef:
    name: demo
  type: SQL
status:
  appliedGeneration: 2
  binding:
    name: books-db
  conditions:
  - lastTransitionTime: '2027-01-09T13:17:11Z'
    message: login Books App can be used on demo
    observedGeneration: 2
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-09T13:17:11Z'
    message: no change is in progress
    observedGeneration: 2
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:50:04Z'
    message: no failure is known
    observedGeneration: 2
    reason: AsExpected
    status: 'False'
    type: Degraded
  observedGeneration: 2
  rights:
    databases:
    - name: orders
      roles:
      - db_owner
    - grants:
      - permissions:
        - DELETE
        - EXECUTE
        - INSERT
        - REFERENCES
        - SELECT
        - UPDATE
        - VIEW DEFINITION
      - permissions:
        - SELECT
        schema: dbo
      name: catalog
    granted:
    - database: orders
      roles:
      - db_owner
      user: true
    - database: catalog
      grants:
      - permissions:
        - DELETE
        - EXECUTE
        - INSERT
        - REFERENCES
        - SELECT
        - UPDATE
        - VIEW DEFINITION
      - permissions:
        - SELECT
        schema: dbo
      user: true
    grantsSupported: true
    known: true
  sid: CF314FCBD9FBB6077472574F67CD5512
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2027-01-09T12:51:26Z'
  generation: 2
  name: packer
  namespace: default
  resourceVersion: "4027"
  uid: d6f5d8e9-39f8-4024-8b9c-82e5db2fb524
spec:
  connection: {}
  databases:
  - name: stock
    roles:
    - db_datareader
  serverRef:
    name: small
status:
  appliedGeneration: 2
  binding:
    name: packer-connection
  conditions:
  - lastTransitionTime: '2027-01-09T12:51:34Z'
    message: login packer can be used on small
    observedGeneration: 2
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:51:34Z'
    message: no change is in progress
    observedGeneration: 2
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:51:27Z'
    message: no failure is known
    observedGeneration: 2
    reason: AsExpected
    status: 'False'
    type: Degraded
  differences:
  - user packer is also in role db_datawriter of database stock
  observedGeneration: 2
  rights:
    databases:
    - name: stock
      roles:
      - db_datareader
      - db_datawriter
    granted:
    - database: stock
      roles:
      - db_datareader
      - db_datawriter
      user: true
    known: true
  sid: 97123AC8C3BFCB65019F42B7A535A55F
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2027-01-09T12:54:52Z'
  generation: 1
  name: teller
  namespace: default
  resourceVersion: "7464"
  uid: 73abc5a2-3699-49ac-893c-75697d7eddf1
spec:
  connection: {}
  databases:
  - name: orders
    roles:
    - db_datareader
  rights: Exact
  serverRef:
    name: vault
status:
  appliedGeneration: 1
  binding:
    name: teller-connection
  conditions:
  - lastTransitionTime: '2027-01-09T12:54:53Z'
    message: login teller can be used on vault
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:54:53Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:54:52Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  observedGeneration: 1
  rights:
    databases:
    - name: orders
      roles:
      - db_datareader
    granted:
    - database: orders
      roles:
      - db_datareader
      user: true
    known: true
  sid: 773057846F117DD56261EBE87D4FEA33
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"rotate-6efc5949","kind":"rotate","by":"kubectl-mssql:admin","at":"2027-01-09T12:55:51Z"}'
  creationTimestamp: '2027-01-09T12:50:03Z'
  generation: 1
  name: web
  namespace: default
  resourceVersion: "15159"
  uid: afec88d7-db5c-4f99-890c-8d6191673e53
spec:
  connection:
    trustStore: true
  databases:
  - grants:
    - permissions:
      - EXECUTE
    - permissions:
      - SELECT
      - UPDATE
      schema: app
    name: orders
    roles:
    - db_datareader
    - db_datawriter
  serverRef:
    name: demo
status:
  appliedGeneration: 1
  binding:
    name: web-connection
  conditions:
  - lastTransitionTime: '2027-01-09T13:08:39Z'
    message: login web can be used on demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-09T13:08:39Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:50:04Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  lastRequest:
    completedAt: '2027-01-09T12:55:59Z'
    id: rotate-6efc5949
    kind: rotate
    message: the login and its Secrets have the new password
    result: Done
  observedGeneration: 1
  rights:
    databases:
    - grants:
      - permissions:
        - EXECUTE
      - permissions:
        - SELECT
        - UPDATE
        schema: app
      name: orders
      roles:
      - db_datareader
      - db_datawriter
    granted:
    - database: orders
      grants:
      - permissions:
        - EXECUTE
      - permissions:
        - SELECT
        - UPDATE
        schema: app
      roles:
      - db_datareader
      - db_datawriter
      user: true
    grantsSupported: true
    known: true
  sid: F93D2702DA3F3CB6076A302D9F31BD10
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"restore-9c435ce5","kind":"restore","replace":{"objectUID":"d17eaaaf-a5c1-4825-956b-266d09e5d73e","databaseGUID":"3EAA9780-65B9-4C75-A5C9-3DC8F639E2DE","inGroup":true,"notBefore":"2027-01-09T12:56:50.869Z","archive":"demo-k6ygrq"},"by":"kubectl-mssql:admin","at":"2027-01-09T12:56:50Z"}'
    kubectl-mssql.io/restore-at: ''
  creationTimestamp: '2027-01-09T12:50:03Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: billing
  namespace: default
  resourceVersion: "9213"
  uid: d17eaaaf-a5c1-4825-956b-266d09e5d73e
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Reconciling
  found: true
  lastRequest:
    id: restore-9c435ce5
    kind: restore
    message: the replacement is starting on demo-0
    result: Running
  observedGeneration: 1
  replacement:
    id: restore-9c435ce5
    phase: Running
    request:
      archive: demo-k6ygrq
      databaseGUID: 3EAA9780-65B9-4C75-A5C9-3DC8F639E2DE
      inGroup: true
      notBefore: '2027-01-09T12:56:50.869Z'
      objectUID: d17eaaaf-a5c1-4825-956b-266d09e5d73e
    requestedAt: '2027-01-09T12:56:50Z'
    restoredTo: '2027-01-09T12:56:52.112Z'
    stage: Swap
  step: waiting for the operator to record the next step
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"rotate-6efc5949","kind":"rotate","by":"kubectl-mssql:admin","at":"2027-01-09T12:55:51Z"}'
  creationTimestamp: '2027-01-09T12:50:03Z'
  generation: 1
  name: web
  namespace: default
  resourceVersion: "8308"
  uid: afec88d7-db5c-4f99-890c-8d6191673e53
spec:
  connection:
    trustStore: true
  databases:
  - grants:
    - permissions:
      - EXECUTE
    - permissions:
      - SELECT
      - UPDATE
      schema: app
    name: orders
    roles:
    - db_datareader
    - db_datawriter
  serverRef:
    name: demo
status:
  appliedGeneration: 1
  binding:
    name: web-connection
  conditions:
  - lastTransitionTime: '2027-01-09T12:55:52Z'
    message: waiting for demo-1, demo-2 to copy the login
    observedGeneration: 1
    reason: LoginInProgress
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:55:52Z'
    message: waiting for demo-1, demo-2 to copy the login
    observedGeneration: 1
    reason: LoginInProgress
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:50:04Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:55:52Z'
    message: waiting for demo-1, demo-2 to copy the login
    observedGeneration: 1
    reason: LoginInProgress
    status: 'True'
    type: Reconciling
  lastRequest:
    id: rotate-6efc5949
    kind: rotate
    message: waiting for demo-1, demo-2 to copy the login
    result: Running
  observedGeneration: 1
  rights:
    databases:
    - grants:
      - permissions:
        - EXECUTE
      - permissions:
        - SELECT
        - UPDATE
        schema: app
      name: orders
      roles:
      - db_datareader
      - db_datawriter
    granted:
    - database: orders
      grants:
      - permissions:
        - EXECUTE
      - permissions:
        - SELECT
        - UPDATE
        schema: app
      roles:
      - db_datareader
      - db_datawriter
      user: true
    grantsSupported: true
    known: true
  sid: F93D2702DA3F3CB6076A302D9F31BD10
  step: beginning
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T12:50:03Z'
  generation: 1
  name: catalog
  namespace: default
  resourceVersion: "2265"
  uid: ae3890eb-752a-442f-a74b-afcc2f30b26c
spec:
  initScripts:
  - configMapKeyRef:
      key: schema.sql
      name: catalog-scripts
  - secretKeyRef:
      key: data.sql
      name: catalog-rows
  masterKeyPasswordSecretRef:
    name: catalog-key
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: Secret catalog-key must have the key masterKeyPassword, with one line of text; its value is empty
    observedGeneration: 1
    reason: InitBlocked
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:50:04Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:50:04Z'
    message: Secret catalog-key must have the key masterKeyPassword, with one line of text; its value is empty
    observedGeneration: 1
    reason: InitBlocked
    status: 'True'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: Secret catalog-key must have the key masterKeyPassword, with one line of text; its value is empty
    observedGeneration: 1
    reason: InitBlocked
    status: 'True'
    type: Reconciling
  diagnosis:
    findings:
    - reason: InitBlocked
      sentence: 'database catalog: Secret catalog-key must have the key masterKeyPassword, with one line of text; its value is empty'
      sources:
      - Condition/Ready
      textDigest: 7e3483e3
  init:
    id: ae3890eb-752a-442f-a74b-afcc2f30b26c
    phase: Running
    replica: demo-0
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: ''
    kubectl-mssql.io/import-upload: 0db76babcd4e677dca18c61d7f63a90a
  creationTimestamp: '2027-01-09T13:05:28Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: shop
  namespace: default
  resourceVersion: "14012"
  uid: 971eae34-948d-4098-80e7-3f50e92702ed
spec:
  importFrom:
    upload: {}
  name: Shop
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2027-01-09T13:05:28Z'
    message: importing database Shop on single-0
    observedGeneration: 1
    reason: Importing
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T13:05:28Z'
    message: importing database Shop on single-0
    observedGeneration: 1
    reason: Importing
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T13:05:28Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T13:05:28Z'
    message: importing database Shop on single-0
    observedGeneration: 1
    reason: Importing
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    id: 971eae34-948d-4098-80e7-3f50e92702ed-1
    import:
      request:
        upload: {}
      stage: Checking
    phase: Running
    replica: single-0
    startedAt: '2027-01-09T13:05:28Z'
  step: checking the backups
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T12:51:18Z'
  generation: 1
  name: stock
  namespace: default
  resourceVersion: "3847"
  uid: 4070642d-4b22-42c1-ab11-58ef085f8fb4
spec:
  serverRef:
    name: small
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:51:18Z'
    message: in progress on small-0
    observedGeneration: 1
    reason: Joining
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:51:18Z'
    message: in progress on small-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:51:18Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:51:18Z'
    message: in progress on small-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  progressPercent: 10
  step: copying database stock to the other replicas
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T12:50:03Z'
  generation: 1
  name: catalog
  namespace: default
  resourceVersion: "8117"
  uid: ae3890eb-752a-442f-a74b-afcc2f30b26c
spec:
  initScripts:
  - configMapKeyRef:
      key: schema.sql
      name: catalog-scripts
  - secretKeyRef:
      key: data.sql
      name: catalog-rows
  masterKeyPasswordSecretRef:
    name: catalog-key
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: running the init scripts on demo-0
    observedGeneration: 1
    reason: Initializing
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:55:38Z'
    message: running the init scripts on demo-0
    observedGeneration: 1
    reason: Initializing
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:55:38Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: running the init scripts on demo-0
    observedGeneration: 1
    reason: Initializing
    status: 'True'
    type: Reconciling
  init:
    id: ae3890eb-752a-442f-a74b-afcc2f30b26c
    phase: Running
    replica: demo-0
  observedGeneration: 1
  step: running init script 2 of 2
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/restore-at: latest
  creationTimestamp: '2027-01-09T12:56:43Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: orders-old
  namespace: default
  resourceVersion: "9106"
  uid: 8dd90003-f04e-4aa2-a36f-ab5182b15292
spec:
  joinMode: Manual
  name: orders_old
  restoreFrom:
    database: orders
    notBefore: '2027-01-09T12:56:43.066Z'
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:56:43Z'
    message: the restore is starting on demo-0
    observedGeneration: 1
    reason: Restoring
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:56:43Z'
    message: the restore is starting on demo-0
    observedGeneration: 1
    reason: Restoring
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:56:43Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:56:43Z'
    message: the restore is starting on demo-0
    observedGeneration: 1
    reason: Restoring
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    archive: demo-k6ygrq
    beside: true
    database: orders
    id: 8dd90003-f04e-4aa2-a36f-ab5182b15292-1
    phase: Running
    replica: demo-0
    request:
      database: orders
      notBefore: '2027-01-09T12:56:43.066Z'
    startedAt: '2027-01-09T12:56:43Z'
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2027-01-09T12:50:03Z'
  finalizers:
  - kubectl-mssql.io/login
  generation: 1
  name: books
  namespace: default
  resourceVersion: "9381"
  uid: cb708df0-b04d-4f64-ba06-b2c78c6b1267
spec:
  connection:
    annotations:
      example.com/note: captured
    database: billing
    labels:
      team: sales
    secretName: books-db
  databases:
  - name: orders
    roles:
    - db_owner
  - grants:
    - permissions:
      - SELECT
      - INSERT
      - UPDATE
      - DELETE
      - EXECUTE
      - REFERENCES
      - VIEW DEFINITION
    - permissions:
      - SELECT
      schema: dbo
    name: billing
  deletionPolicy: Delete
  name: Books App
  passwordSecretRef:
    key: PASS
    name: books-own
  rights: Exact
  serverRef:
    name: demo
  type: SQL
status:
  appliedGeneration: 1
  binding:
    name: books-db
  conditions:
  - lastTransitionTime: '2027-01-09T12:57:07Z'
    message: waiting for a database of the login to get a synchronized secondary
    observedGeneration: 1
    reason: WaitingForDatabase
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:57:07Z'
    message: waiting for a database of the login to get a synchronized secondary
    observedGeneration: 1
    reason: WaitingForDatabase
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:50:04Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:57:07Z'
    message: waiting for a database of the login to get a synchronized secondary
    observedGeneration: 1
    reason: WaitingForDatabase
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  rights:
    databases:
    - name: orders
      roles:
      - db_owner
    granted:
    - database: orders
      roles:
      - db_owner
      user: true
    grantsSupported: true
    known: true
  sid: CF314FCBD9FBB6077472574F67CD5512
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T12:54:21Z'
  generation: 1
  name: journal
  namespace: default
  resourceVersion: "6923"
  uid: 345d91a1-15fd-448d-bdf2-23d9b94066c4
spec:
  serverRef:
    name: small-stored
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:54:21Z'
    message: in progress on small-stored-0
    observedGeneration: 1
    reason: Joining
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:54:21Z'
    message: in progress on small-stored-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:54:21Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:54:21Z'
    message: in progress on small-stored-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  step: beginning
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T12:50:03Z'
  generation: 1
  name: billing
  namespace: default
  resourceVersion: "2274"
  uid: d17eaaaf-a5c1-4825-956b-266d09e5d73e
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  step: copying database billing to the other replicas
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T12:50:03Z'
  generation: 1
  name: catalog
  namespace: default
  resourceVersion: "8161"
  uid: ae3890eb-752a-442f-a74b-afcc2f30b26c
spec:
  initScripts:
  - configMapKeyRef:
      key: schema.sql
      name: catalog-scripts
  - secretKeyRef:
      key: data.sql
      name: catalog-rows
  masterKeyPasswordSecretRef:
    name: catalog-key
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:55:38Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:55:38Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Reconciling
  found: true
  init:
    id: ae3890eb-752a-442f-a74b-afcc2f30b26c
    phase: Done
    replica: demo-0
  observedGeneration: 1
  step: copying database catalog to the other replicas
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"restore-9c435ce5","kind":"restore","replace":{"objectUID":"d17eaaaf-a5c1-4825-956b-266d09e5d73e","databaseGUID":"3EAA9780-65B9-4C75-A5C9-3DC8F639E2DE","inGroup":true,"notBefore":"2027-01-09T12:56:50.869Z","archive":"demo-k6ygrq"},"by":"kubectl-mssql:admin","at":"2027-01-09T12:56:50Z"}'
    kubectl-mssql.io/restore-at: ''
  creationTimestamp: '2027-01-09T12:50:03Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: billing
  namespace: default
  resourceVersion: "9180"
  uid: d17eaaaf-a5c1-4825-956b-266d09e5d73e
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Reconciling
  found: true
  lastRequest:
    id: restore-9c435ce5
    kind: restore
    message: the replacement is starting on demo-0
    result: Running
  observedGeneration: 1
  replacement:
    id: restore-9c435ce5
    phase: Running
    request:
      archive: demo-k6ygrq
      databaseGUID: 3EAA9780-65B9-4C75-A5C9-3DC8F639E2DE
      inGroup: true
      notBefore: '2027-01-09T12:56:50.869Z'
      objectUID: d17eaaaf-a5c1-4825-956b-266d09e5d73e
    requestedAt: '2027-01-09T12:56:50Z'
  step: checking the database
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"restore-9c435ce5","kind":"restore","replace":{"objectUID":"d17eaaaf-a5c1-4825-956b-266d09e5d73e","databaseGUID":"3EAA9780-65B9-4C75-A5C9-3DC8F639E2DE","inGroup":true,"notBefore":"2027-01-09T12:56:50.869Z","archive":"demo-k6ygrq"},"by":"kubectl-mssql:admin","at":"2027-01-09T12:56:50Z"}'
    kubectl-mssql.io/restore-at: ''
  creationTimestamp: '2027-01-09T12:50:03Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: billing
  namespace: default
  resourceVersion: "9230"
  uid: d17eaaaf-a5c1-4825-956b-266d09e5d73e
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Reconciling
  found: true
  lastRequest:
    id: restore-9c435ce5
    kind: restore
    message: the replacement is starting on demo-0
    result: Running
  observedGeneration: 1
  replacement:
    id: restore-9c435ce5
    phase: Running
    request:
      archive: demo-k6ygrq
      databaseGUID: 3EAA9780-65B9-4C75-A5C9-3DC8F639E2DE
      inGroup: true
      notBefore: '2027-01-09T12:56:50.869Z'
      objectUID: d17eaaaf-a5c1-4825-956b-266d09e5d73e
    requestedAt: '2027-01-09T12:56:50Z'
    restoredTo: '2027-01-09T12:56:52.112Z'
    stage: Swap
  step: backing up the transaction log of billing
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"restore-9c435ce5","kind":"restore","replace":{"objectUID":"d17eaaaf-a5c1-4825-956b-266d09e5d73e","databaseGUID":"3EAA9780-65B9-4C75-A5C9-3DC8F639E2DE","inGroup":true,"notBefore":"2027-01-09T12:56:50.869Z","archive":"demo-k6ygrq"},"by":"kubectl-mssql:admin","at":"2027-01-09T12:56:50Z"}'
    kubectl-mssql.io/restore-at: ''
  creationTimestamp: '2027-01-09T12:50:03Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: billing
  namespace: default
  resourceVersion: "9335"
  uid: d17eaaaf-a5c1-4825-956b-266d09e5d73e
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Reconciling
  found: true
  lastRequest:
    id: restore-9c435ce5
    kind: restore
    message: the replacement is starting on demo-0
    result: Running
  observedGeneration: 1
  replacement:
    id: restore-9c435ce5
    keptAs: billing_before_20270109_125650
    keptOn: demo-0
    phase: Running
    request:
      archive: demo-k6ygrq
      databaseGUID: 3EAA9780-65B9-4C75-A5C9-3DC8F639E2DE
      inGroup: true
      notBefore: '2027-01-09T12:56:50.869Z'
      objectUID: d17eaaaf-a5c1-4825-956b-266d09e5d73e
    requestedAt: '2027-01-09T12:56:50Z'
    restoredTo: '2027-01-09T12:56:52.112Z'
    stage: Open
  step: adding database billing to group demo
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"restore-9c435ce5","kind":"restore","replace":{"objectUID":"d17eaaaf-a5c1-4825-956b-266d09e5d73e","databaseGUID":"3EAA9780-65B9-4C75-A5C9-3DC8F639E2DE","inGroup":true,"notBefore":"2027-01-09T12:56:50.869Z","archive":"demo-k6ygrq"},"by":"kubectl-mssql:admin","at":"2027-01-09T12:56:50Z"}'
    kubectl-mssql.io/restore-at: ''
  creationTimestamp: '2027-01-09T12:50:03Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: billing
  namespace: default
  resourceVersion: "9374"
  uid: d17eaaaf-a5c1-4825-956b-266d09e5d73e
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:50:03Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:56:51Z'
    message: replacing database billing on demo-0
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Reconciling
  found: true
  lastRequest:
    id: restore-9c435ce5
    kind: restore
    message: the replacement is starting on demo-0
    result: Running
  observedGeneration: 1
  replacement:
    id: restore-9c435ce5
    keptAs: billing_before_20270109_125650
    keptOn: demo-0
    phase: Running
    request:
      archive: demo-k6ygrq
      databaseGUID: 3EAA9780-65B9-4C75-A5C9-3DC8F639E2DE
      inGroup: true
      notBefore: '2027-01-09T12:56:50.869Z'
      objectUID: d17eaaaf-a5c1-4825-956b-266d09e5d73e
    requestedAt: '2027-01-09T12:56:50Z'
    restoredTo: '2027-01-09T12:56:52.112Z'
    stage: Open
  step: database billing is open; taking its first full backup
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-09T12:50:03Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: sales-eu
  namespace: default
  resourceVersion: "11459"
  uid: a3b199c1-d4c0-45e3-bf44-b75b3dd9a4f5
spec:
  collation: Latin1_General_CI_AS
  deletionPolicy: Delete
  joinMode: Manual
  name: Sales EU
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:59:29Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:59:33Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:59:33Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:59:33Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Reconciling
  found: true
  observedGeneration: 1
  step: waiting for an earlier task
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2027-01-09T12:50:03Z'
  generation: 1
  name: web
  namespace: default
  resourceVersion: "2254"
  uid: afec88d7-db5c-4f99-890c-8d6191673e53
spec:
  connection:
    trustStore: true
  databases:
  - grants:
    - permissions:
      - EXECUTE
    - permissions:
      - SELECT
      - UPDATE
      schema: app
    name: orders
    roles:
    - db_datareader
    - db_datawriter
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:50:04Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: LoginInProgress
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:50:04Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: LoginInProgress
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:50:04Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:50:04Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: LoginInProgress
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  step: 'waiting for an earlier task: checking login monitoring'
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2027-01-09T12:54:52Z'
  generation: 1
  name: teller
  namespace: default
  resourceVersion: "7444"
  uid: 73abc5a2-3699-49ac-893c-75697d7eddf1
spec:
  connection: {}
  databases:
  - name: orders
    roles:
    - db_datareader
  rights: Exact
  serverRef:
    name: vault
status:
  conditions:
  - lastTransitionTime: '2027-01-09T12:54:52Z'
    message: in progress on vault-0
    observedGeneration: 1
    reason: LoginInProgress
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-09T12:54:52Z'
    message: in progress on vault-0
    observedGeneration: 1
    reason: LoginInProgress
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-09T12:54:52Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-09T12:54:52Z'
    message: in progress on vault-0
    observedGeneration: 1
    reason: LoginInProgress
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  step: checking login teller
