apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"restore-66e9a2ec","kind":"restore","replace":{"objectUID":"63dacf71-2c8e-40eb-913e-8f9fd78cd3ce","databaseGUID":"AD8A9005-DC7B-4737-9640-DD73363E0119","inGroup":true,"notBefore":"2027-01-04T21:31:47.463Z","archive":"demo-pxibtk"},"by":"kubectl-mssql:admin","at":"2027-01-04T21:31:47Z"}'
    kubectl-mssql.io/restore-at: ''
  creationTimestamp: "2027-01-04T21:29:53Z"
  generation: 1
  name: billing
  namespace: default
  resourceVersion: "11629"
  uid: "63dacf71-2c8e-40eb-913e-8f9fd78cd3ce"
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:40:22Z"
    message: database billing is in availability group demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:40:22Z"
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:29:53Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  lastRequest:
    completedAt: "2027-01-04T21:32:01Z"
    id: restore-66e9a2ec
    kind: restore
    message: replaced database billing with its state of 2027-01-04T21:31:47.649Z; the replaced database is billing_before_20270104_213147 on demo-1, read-only
    result: Done
  observedGeneration: 1
  replacement:
    id: restore-66e9a2ec
    keptAs: billing_before_20270104_213147
    keptOn: demo-1
    phase: Done
    request:
      archive: demo-pxibtk
      databaseGUID: AD8A9005-DC7B-4737-9640-DD73363E0119
      inGroup: true
      notBefore: "2027-01-04T21:31:47.463Z"
      objectUID: "63dacf71-2c8e-40eb-913e-8f9fd78cd3ce"
    requestedAt: "2027-01-04T21:31:47Z"
    restoredTo: "2027-01-04T21:31:47.649Z"
    stage: Open
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: "2027-01-04T21:29:54Z"
  generation: 1
  name: catalog
  namespace: default
  resourceVersion: "11633"
  uid: ff4a3fbb-c4c9-4653-9216-f740776d2130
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
  - lastTransitionTime: "2027-01-04T21:40:22Z"
    message: database catalog is in availability group demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:40:22Z"
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:29:54Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:32:20Z"
    message: the password opens the master key, and is stored on every server that has the database
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: MasterKeyReady
  found: true
  init:
    id: ff4a3fbb-c4c9-4653-9216-f740776d2130
    phase: Done
    replica: demo-0
  masterKeyChecked: "8685931f452c3441"
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: "2027-01-04T21:30:32Z"
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: earlier
  namespace: default
  resourceVersion: "3308"
  uid: "5dd296f7-62ed-4e87-ac2d-99d133697fc3"
spec:
  restoreFrom:
    archive: plain-k3v9x2
    database: orders
    notBefore: "2026-12-17T13:00:00Z"
    pointInTime: "2026-12-17T14:00:00Z"
  serverRef:
    name: plain
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:30:32Z"
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: "2027-01-04T21:30:32Z"
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:30:32Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:30:32Z"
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
  creationTimestamp: "2027-01-04T21:30:32Z"
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: encrypted
  namespace: default
  resourceVersion: "3341"
  uid: e54f781a-a280-4e6d-b782-6add496f592c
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
  - lastTransitionTime: "2027-01-04T21:30:32Z"
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: "2027-01-04T21:30:32Z"
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:30:32Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:30:32Z"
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
  annotations:
    kubectl-mssql.io/import-reason: ''
  creationTimestamp: "2027-01-04T21:32:04Z"
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: moved
  namespace: default
  resourceVersion: "12481"
  uid: bb327ac0-e726-4ef4-82cc-976563049c4b
spec:
  importFrom:
    follow: true
    path: demo-pxibtk/data/catalog-652f5501-4414d2d0/
    readAll: true
    source: old
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:32:04Z"
    message: 'database moved on single-0 has the backups up to 202701/20270104T214023.691Z_x4hmikbf_4.trn, which demo-1 finished at 2027-01-04 21:40:23 by its own clock; to open it: kubectl mssql database cutover single moved -n default'
    observedGeneration: 1
    reason: Following
    status: 'False'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:41:50Z"
    message: 'database moved on single-0 has the backups up to 202701/20270104T214023.691Z_x4hmikbf_4.trn, which demo-1 finished at 2027-01-04 21:40:23 by its own clock; to open it: kubectl mssql database cutover single moved -n default'
    observedGeneration: 1
    reason: Following
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:41:50Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:32:04Z"
    message: 'database moved on single-0 has the backups up to 202701/20270104T214023.691Z_x4hmikbf_4.trn, which demo-1 finished at 2027-01-04 21:40:23 by its own clock; to open it: kubectl mssql database cutover single moved -n default'
    observedGeneration: 1
    reason: Following
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    bytes: 14140
    database: catalog
    id: bb327ac0-e726-4ef4-82cc-976563049c4b-1
    import:
      lastBackup:
        file: "202701/20270104T214023.691Z_x4hmikbf_4.trn"
        finishedAt: "2027-01-04 21:40:23"
        lsn: "37000000002500001"
      request:
        follow: true
        path: demo-pxibtk/data/catalog-652f5501-4414d2d0/
        readAll: true
        source: old
      server: demo-1
      stage: Following
    phase: Running
    replica: single-0
    startedAt: "2027-01-04T21:32:04Z"
    totalBytes: 14140
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: "2027-01-04T21:29:55Z"
  generation: 1
  name: orders
  namespace: default
  resourceVersion: "11570"
  uid: "7435e0af-62e5-4f70-aa42-4159bd8f9357"
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:40:20Z"
    message: database orders is in availability group demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:40:20Z"
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:29:55Z"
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
  creationTimestamp: "2027-01-04T21:38:19Z"
  generation: 1
  name: orders-named
  namespace: default
  resourceVersion: "10632"
  uid: b09a67a2-6a2f-4f7d-9a5b-9f8b678f635f
spec:
  joinMode: Manual
  name: orders_named
  restoreFrom:
    database: orders
    notBefore: "2027-01-04T21:33:22.5Z"
    pointInTime: backup:before-rotation
  serverRef:
    name: ledger
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:38:23Z"
    message: database orders_named is a copy of orders as of 2027-01-04T21:33:22.5Z, on ledger-1 only and without backups
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:38:23Z"
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:38:19Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  observedGeneration: 1
  restore:
    archive: ledger-pfatft
    beside: true
    bytes: 10045
    completedAt: "2027-01-04T21:38:21Z"
    database: orders
    id: b09a67a2-6a2f-4f7d-9a5b-9f8b678f635f-1
    phase: Done
    replica: ledger-1
    request:
      database: orders
      notBefore: "2027-01-04T21:33:22.5Z"
      pointInTime: backup:before-rotation
    restoredTo: "2027-01-04T21:33:22.5Z"
    startedAt: "2027-01-04T21:38:19Z"
    totalBytes: 10045
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/restore-at: latest
  creationTimestamp: "2027-01-04T21:31:42Z"
  generation: 1
  name: orders-old
  namespace: default
  resourceVersion: "11569"
  uid: "046c67e9-d0fb-4f5c-92a0-45fd07f6f47f"
spec:
  joinMode: Manual
  name: orders_old
  restoreFrom:
    database: orders
    notBefore: "2027-01-04T21:31:42.848Z"
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:40:20Z"
    message: database orders_old is a copy of orders as of 2027-01-04T21:31:42.951Z, on demo-1 only and without backups
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:40:20Z"
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:40:17Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  observedGeneration: 1
  restore:
    archive: demo-pxibtk
    beside: true
    bytes: 34228
    completedAt: "2027-01-04T21:31:44Z"
    database: orders
    id: "046c67e9-d0fb-4f5c-92a0-45fd07f6f47f-1"
    phase: Done
    replica: demo-1
    request:
      database: orders
      notBefore: "2027-01-04T21:31:42.848Z"
    restoredTo: "2027-01-04T21:31:42.951Z"
    startedAt: "2027-01-04T21:31:42Z"
    totalBytes: 34228
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: "2027-01-04T21:29:55Z"
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: sales-eu
  namespace: default
  resourceVersion: "11650"
  uid: "70dbae2c-6964-4113-89d8-0dc5b523d6cd"
spec:
  collation: Latin1_General_CI_AS
  deletionPolicy: Delete
  joinMode: Manual
  name: Sales EU
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:40:19Z"
    message: 'database Sales EU is not on the primary, but demo-0 has a database of that name. It can be older than the backups, so compare it with a copy from them: kubectl mssql restore demo --database ''Sales EU'' -n default --new-name from_backups. To use it, make that replica the primary: kubectl mssql failover demo --to demo-0 -n default. If its data is not needed, create an empty one: kubectl mssql database add demo ''Sales EU'' -n default'
    observedGeneration: 1
    reason: Dropped
    status: 'False'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:40:24Z"
    message: 'the operator cannot continue: see the condition Degraded'
    observedGeneration: 1
    reason: Dropped
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:40:24Z"
    message: 'database Sales EU is not on the primary, but demo-0 has a database of that name. It can be older than the backups, so compare it with a copy from them: kubectl mssql restore demo --database ''Sales EU'' -n default --new-name from_backups. To use it, make that replica the primary: kubectl mssql failover demo --to demo-0 -n default. If its data is not needed, create an empty one: kubectl mssql database add demo ''Sales EU'' -n default'
    observedGeneration: 1
    reason: Dropped
    status: 'True'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:40:24Z"
    message: 'database Sales EU is not on the primary, but demo-0 has a database of that name. It can be older than the backups, so compare it with a copy from them: kubectl mssql restore demo --database ''Sales EU'' -n default --new-name from_backups. To use it, make that replica the primary: kubectl mssql failover demo --to demo-0 -n default. If its data is not needed, create an empty one: kubectl mssql database add demo ''Sales EU'' -n default'
    observedGeneration: 1
    reason: Dropped
    status: 'True'
    type: Stalled
  diagnosis:
    findings:
    - reason: Dropped
      sentence: database Sales EU is not on the primary, but demo-0 has a database of that name
      steps:
      - action: It can be older than the backups, so compare it with a copy from them
        command: kubectl mssql restore demo --database 'Sales EU' -n default --new-name from_backups
      - action: To use it, make that replica the primary
        command: kubectl mssql failover demo --to demo-0 -n default
      - action: If its data is not needed, create an empty one
        command: kubectl mssql database add demo 'Sales EU' -n default
      textDigest: c8cb0fe6
  found: true
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: "2027-01-04T21:30:18Z"
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: shelf
  namespace: default
  resourceVersion: "2255"
  uid: b4869f66-661b-4493-bcec-1624a4899cdf
spec:
  importFrom:
    upload: {}
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:30:18Z"
    message: 'single-0 waits for the backup files of database shelf; to send them: kubectl mssql database import single FILE -n default'
    observedGeneration: 1
    reason: WaitingForUpload
    status: 'False'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:30:18Z"
    message: 'single-0 waits for the backup files of database shelf; to send them: kubectl mssql database import single FILE -n default'
    observedGeneration: 1
    reason: WaitingForUpload
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:30:18Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:30:18Z"
    message: 'single-0 waits for the backup files of database shelf; to send them: kubectl mssql database import single FILE -n default'
    observedGeneration: 1
    reason: WaitingForUpload
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    id: b4869f66-661b-4493-bcec-1624a4899cdf-1
    import:
      request:
        upload: {}
      stage: WaitingForFiles
    phase: Running
    replica: single-0
    startedAt: "2027-01-04T21:30:18Z"
  step: waiting for the files
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: ''
    kubectl-mssql.io/import-upload: f80c2360c504b72b9134f8973b0f79e0
  creationTimestamp: "2027-01-04T21:30:05Z"
  generation: 1
  name: shop
  namespace: default
  resourceVersion: "2070"
  uid: "3828a520-afa9-47bf-bc47-0954a148f347"
spec:
  importFrom:
    upload: {}
  name: Shop
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:30:11Z"
    message: database Shop is on single-0
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:30:11Z"
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:30:05Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  observedGeneration: 1
  restore:
    bytes: 9915
    completedAt: "2027-01-04T21:30:09Z"
    database: orders
    id: "3828a520-afa9-47bf-bc47-0954a148f347-1"
    import:
      lastBackup:
        file: Shop.bak
        finishedAt: "2027-01-04 21:29:02"
        lsn: "37000000001800001"
      request:
        upload: {}
      server: demo-0
    notes:
    - 'Service Broker was not turned on in database Shop: it was imported without --enable-broker (importFrom.enableBroker); if queues or query notifications need it, set ENABLE_BROKER while the database is in no group'
    phase: Done
    replica: single-0
    startedAt: "2027-01-04T21:30:05Z"
    totalBytes: 9915
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: ''
    kubectl-mssql.io/import-upload: "2371485d751805bbc32fdd518e674cd1"
  creationTimestamp: "2027-01-04T21:30:12Z"
  generation: 1
  name: uploaded
  namespace: default
  resourceVersion: "2237"
  uid: aa9ab65c-d1c7-4af6-bf12-9bb1f89f3e81
spec:
  importFrom:
    enableBroker: true
    upload: {}
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:30:18Z"
    message: database uploaded is on single-0
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:30:18Z"
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:30:12Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  observedGeneration: 1
  restore:
    bytes: 9915
    completedAt: "2027-01-04T21:30:16Z"
    database: orders
    id: aa9ab65c-d1c7-4af6-bf12-9bb1f89f3e81-1
    import:
      lastBackup:
        file: Shop.bak
        finishedAt: "2027-01-04 21:29:02"
        lsn: "37000000001800001"
      request:
        enableBroker: true
        upload: {}
      server: demo-0
    phase: Done
    replica: single-0
    startedAt: "2027-01-04T21:30:12Z"
    totalBytes: 9915
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: "2027-01-04T21:30:32Z"
  generation: 1
  name: waiting
  namespace: default
  resourceVersion: "3351"
  uid: d0cc9f71-77fd-4be8-80a3-f0b664d6eb97
spec:
  serverRef:
    name: plain
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:30:32Z"
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: "2027-01-04T21:30:32Z"
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:30:32Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:30:32Z"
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
  creationTimestamp: "2027-01-04T21:30:32Z"
  generation: 1
  name: ann
  namespace: default
  resourceVersion: "3293"
  uid: "8ccdacbb-78ff-48be-831b-410841d0fb87"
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
  - lastTransitionTime: "2027-01-04T21:30:32Z"
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: "2027-01-04T21:30:32Z"
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:30:32Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:30:32Z"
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
  creationTimestamp: "2027-01-04T21:30:16Z"
  finalizers:
  - kubectl-mssql.io/login
  generation: 1
  name: books
  namespace: default
  resourceVersion: "11571"
  uid: e434ec7c-9b42-4e83-89cd-8a667031b31a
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
  - lastTransitionTime: "2027-01-04T21:40:20Z"
    message: login Books App can be used on demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:40:20Z"
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:30:16Z"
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
      name: billing
    granted:
    - database: orders
      roles:
      - db_owner
      user: true
    - database: billing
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
  sid: "59848DA4A5671D84A73D522597FD3FCB"
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: "2027-01-04T21:31:01Z"
  generation: 1
  name: teller
  namespace: default
  resourceVersion: "4630"
  uid: "013c5ae8-2088-47ff-8f3f-5b93c17d99a7"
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
  - lastTransitionTime: "2027-01-04T21:31:01Z"
    message: login teller can be used on vault
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:31:01Z"
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:31:01Z"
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
  sid: "7598EFE7629733EA4E445F2391331B06"
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"rotate-67edc5ae","kind":"rotate","by":"kubectl-mssql:admin","at":"2027-01-04T21:30:48Z"}'
  creationTimestamp: "2027-01-04T21:30:16Z"
  generation: 1
  name: web
  namespace: default
  resourceVersion: "11596"
  uid: d44100b4-1905-4c85-b98b-343ec4e92b96
spec:
  connection: {}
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
  - lastTransitionTime: "2027-01-04T21:40:21Z"
    message: login web can be used on demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:40:21Z"
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:30:16Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  lastRequest:
    completedAt: "2027-01-04T21:30:56Z"
    id: rotate-67edc5ae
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
  sid: C7DD5197B3FDF95B25F5A467F922DFB8
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"rotate-67edc5ae","kind":"rotate","by":"kubectl-mssql:admin","at":"2027-01-04T21:30:48Z"}'
  creationTimestamp: "2027-01-04T21:30:16Z"
  generation: 1
  name: web
  namespace: default
  resourceVersion: "3984"
  uid: d44100b4-1905-4c85-b98b-343ec4e92b96
spec:
  connection: {}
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
  - lastTransitionTime: "2027-01-04T21:30:48Z"
    message: in progress on demo-1
    observedGeneration: 1
    reason: LoginInProgress
    status: 'False'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:30:48Z"
    message: in progress on demo-1
    observedGeneration: 1
    reason: LoginInProgress
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:30:16Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:30:48Z"
    message: in progress on demo-1
    observedGeneration: 1
    reason: LoginInProgress
    status: 'True'
    type: Reconciling
  lastRequest:
    id: rotate-67edc5ae
    kind: rotate
    message: in progress on demo-1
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
  sid: C7DD5197B3FDF95B25F5A467F922DFB8
  step: beginning
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"restore-66e9a2ec","kind":"restore","replace":{"objectUID":"63dacf71-2c8e-40eb-913e-8f9fd78cd3ce","databaseGUID":"AD8A9005-DC7B-4737-9640-DD73363E0119","inGroup":true,"notBefore":"2027-01-04T21:31:47.463Z","archive":"demo-pxibtk"},"by":"kubectl-mssql:admin","at":"2027-01-04T21:31:47Z"}'
    kubectl-mssql.io/restore-at: ''
  creationTimestamp: "2027-01-04T21:29:53Z"
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: billing
  namespace: default
  resourceVersion: "5550"
  uid: "63dacf71-2c8e-40eb-913e-8f9fd78cd3ce"
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:31:47Z"
    message: replacing database billing on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'False'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:31:47Z"
    message: replacing database billing on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:29:53Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:31:47Z"
    message: replacing database billing on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Reconciling
  found: true
  lastRequest:
    id: restore-66e9a2ec
    kind: restore
    message: the replacement is starting on demo-1
    result: Running
  observedGeneration: 1
  replacement:
    id: restore-66e9a2ec
    phase: Running
    request:
      archive: demo-pxibtk
      databaseGUID: AD8A9005-DC7B-4737-9640-DD73363E0119
      inGroup: true
      notBefore: "2027-01-04T21:31:47.463Z"
      objectUID: "63dacf71-2c8e-40eb-913e-8f9fd78cd3ce"
    requestedAt: "2027-01-04T21:31:47Z"
  step: checking the database
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/restore-at: latest
  creationTimestamp: "2027-01-04T21:31:42Z"
  generation: 1
  name: orders-old
  namespace: default
  resourceVersion: "6158"
  uid: "046c67e9-d0fb-4f5c-92a0-45fd07f6f47f"
spec:
  joinMode: Manual
  name: orders_old
  restoreFrom:
    database: orders
    notBefore: "2027-01-04T21:31:42.848Z"
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:32:09Z"
    message: 'database orders_old was restored on demo-1, which is no longer the primary. It stays there, unless that replica is rebuilt, and is not restored again. To query it: kubectl mssql sql demo --replica demo-1 -n default. To add it to the group, first switch over: kubectl mssql failover demo --to demo-1 -n default'
    observedGeneration: 1
    reason: OnAnotherReplica
    status: 'False'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:32:09Z"
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:32:09Z"
    message: 'database orders_old was restored on demo-1, which is no longer the primary. It stays there, unless that replica is rebuilt, and is not restored again. To query it: kubectl mssql sql demo --replica demo-1 -n default. To add it to the group, first switch over: kubectl mssql failover demo --to demo-1 -n default'
    observedGeneration: 1
    reason: OnAnotherReplica
    status: 'True'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:32:07Z"
    message: 'database orders_old was restored on demo-1, which is no longer the primary. It stays there, unless that replica is rebuilt, and is not restored again. To query it: kubectl mssql sql demo --replica demo-1 -n default. To add it to the group, first switch over: kubectl mssql failover demo --to demo-1 -n default'
    observedGeneration: 1
    reason: OnAnotherReplica
    status: 'True'
    type: Reconciling
  diagnosis:
    findings:
    - reason: OnAnotherReplica
      sentence: database orders_old was restored on demo-1, which is no longer the primary. It stays there, unless that replica is rebuilt, and is not restored again
      steps:
      - action: To query it
        command: kubectl mssql sql demo --replica demo-1 -n default
        onlyLooks: true
      - action: To add it to the group, first switch over
        command: kubectl mssql failover demo --to demo-1 -n default
      textDigest: "00677aba"
  found: true
  observedGeneration: 1
  restore:
    archive: demo-pxibtk
    beside: true
    bytes: 34228
    completedAt: "2027-01-04T21:31:44Z"
    database: orders
    id: "046c67e9-d0fb-4f5c-92a0-45fd07f6f47f-1"
    phase: Done
    replica: demo-1
    request:
      database: orders
      notBefore: "2027-01-04T21:31:42.848Z"
    restoredTo: "2027-01-04T21:31:42.951Z"
    startedAt: "2027-01-04T21:31:42Z"
    totalBytes: 34228
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: ''
    kubectl-mssql.io/import-upload: f80c2360c504b72b9134f8973b0f79e0
  creationTimestamp: "2027-01-04T21:30:05Z"
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: shop
  namespace: default
  resourceVersion: "2006"
  uid: "3828a520-afa9-47bf-bc47-0954a148f347"
spec:
  importFrom:
    upload: {}
  name: Shop
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:30:05Z"
    message: importing database Shop on single-0
    observedGeneration: 1
    reason: Importing
    status: 'False'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:30:05Z"
    message: importing database Shop on single-0
    observedGeneration: 1
    reason: Importing
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:30:05Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:30:05Z"
    message: importing database Shop on single-0
    observedGeneration: 1
    reason: Importing
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    id: "3828a520-afa9-47bf-bc47-0954a148f347-1"
    import:
      request:
        upload: {}
      stage: Checking
    phase: Running
    replica: single-0
    startedAt: "2027-01-04T21:30:05Z"
  step: checking the backups
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: "2027-01-04T21:29:55Z"
  generation: 1
  name: orders
  namespace: default
  resourceVersion: "1528"
  uid: "7435e0af-62e5-4f70-aa42-4159bd8f9357"
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:29:55Z"
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'False'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:29:55Z"
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:29:55Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:29:55Z"
    message: in progress on demo-0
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
  creationTimestamp: "2027-01-04T21:29:54Z"
  generation: 1
  name: catalog
  namespace: default
  resourceVersion: "1438"
  uid: ff4a3fbb-c4c9-4653-9216-f740776d2130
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
  - lastTransitionTime: "2027-01-04T21:29:54Z"
    message: looking for database catalog on demo-0
    observedGeneration: 1
    reason: Initializing
    status: 'False'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:29:54Z"
    message: looking for database catalog on demo-0
    observedGeneration: 1
    reason: Initializing
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:29:54Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:29:54Z"
    message: looking for database catalog on demo-0
    observedGeneration: 1
    reason: Initializing
    status: 'True'
    type: Reconciling
  init:
    id: ff4a3fbb-c4c9-4653-9216-f740776d2130
    phase: Running
    replica: demo-0
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/restore-at: latest
  creationTimestamp: "2027-01-04T21:31:42Z"
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: orders-old
  namespace: default
  resourceVersion: "5492"
  uid: "046c67e9-d0fb-4f5c-92a0-45fd07f6f47f"
spec:
  joinMode: Manual
  name: orders_old
  restoreFrom:
    database: orders
    notBefore: "2027-01-04T21:31:42.848Z"
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:31:42Z"
    message: the restore is starting on demo-1
    observedGeneration: 1
    reason: Restoring
    status: 'False'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:31:42Z"
    message: the restore is starting on demo-1
    observedGeneration: 1
    reason: Restoring
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:31:42Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:31:42Z"
    message: the restore is starting on demo-1
    observedGeneration: 1
    reason: Restoring
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    archive: demo-pxibtk
    beside: true
    database: orders
    id: "046c67e9-d0fb-4f5c-92a0-45fd07f6f47f-1"
    phase: Running
    replica: demo-1
    request:
      database: orders
      notBefore: "2027-01-04T21:31:42.848Z"
    startedAt: "2027-01-04T21:31:42Z"
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: ''
  creationTimestamp: "2027-01-04T21:32:04Z"
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: moved
  namespace: default
  resourceVersion: "11246"
  uid: bb327ac0-e726-4ef4-82cc-976563049c4b
spec:
  importFrom:
    follow: true
    path: demo-pxibtk/data/catalog-652f5501-4414d2d0/
    readAll: true
    source: old
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:32:04Z"
    message: 'database moved on single-0 has the backups up to 202701/20270104T213225.430Z_4ti2qpa3_3.trn, which demo-0 finished at 2027-01-04 21:32:25 by its own clock, and cannot continue: s3.demo-store.svc:9000 refuses the connection; check that the store runs, and that store.s3.endpoint and the network policies lead to it'
    observedGeneration: 1
    reason: ImportGap
    status: 'False'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:39:40Z"
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:39:40Z"
    message: 'database moved on single-0 has the backups up to 202701/20270104T213225.430Z_4ti2qpa3_3.trn, which demo-0 finished at 2027-01-04 21:32:25 by its own clock, and cannot continue: s3.demo-store.svc:9000 refuses the connection; check that the store runs, and that store.s3.endpoint and the network policies lead to it'
    observedGeneration: 1
    reason: ImportGap
    status: 'True'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:32:04Z"
    message: 'database moved on single-0 has the backups up to 202701/20270104T213225.430Z_4ti2qpa3_3.trn, which demo-0 finished at 2027-01-04 21:32:25 by its own clock, and cannot continue: s3.demo-store.svc:9000 refuses the connection; check that the store runs, and that store.s3.endpoint and the network policies lead to it'
    observedGeneration: 1
    reason: ImportGap
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    bytes: 14140
    database: catalog
    id: bb327ac0-e726-4ef4-82cc-976563049c4b-1
    import:
      lastBackup:
        file: "202701/20270104T213225.430Z_4ti2qpa3_3.trn"
        finishedAt: "2027-01-04 21:32:25"
        lsn: "37000000002400001"
      request:
        follow: true
        path: demo-pxibtk/data/catalog-652f5501-4414d2d0/
        readAll: true
        source: old
      server: demo-0
      stage: Following
    phase: Running
    replica: single-0
    startedAt: "2027-01-04T21:32:04Z"
    totalBytes: 14140
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: "2027-01-04T21:29:54Z"
  generation: 1
  name: catalog
  namespace: default
  resourceVersion: "6296"
  uid: ff4a3fbb-c4c9-4653-9216-f740776d2130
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
  - lastTransitionTime: "2027-01-04T21:32:13Z"
    message: database catalog is in availability group demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:32:13Z"
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:29:54Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:32:13Z"
    message: 'cannot store the password of the master key on demo-1: demo-1 is not running'
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: MasterKeyReady
  found: true
  init:
    id: ff4a3fbb-c4c9-4653-9216-f740776d2130
    phase: Done
    replica: demo-0
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  annotations:
    kubectl-mssql.io/check: check-df0a10ac
    kubectl-mssql.io/checking: check-df0a10ac
  creationTimestamp: "2027-01-04T21:30:16Z"
  finalizers:
  - kubectl-mssql.io/login
  generation: 1
  name: books
  namespace: default
  resourceVersion: "5951"
  uid: e434ec7c-9b42-4e83-89cd-8a667031b31a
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
  - lastTransitionTime: "2027-01-04T21:31:38Z"
    message: login Books App can be used on demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:31:38Z"
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:30:16Z"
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
      name: billing
    granted:
    - database: orders
      roles:
      - db_owner
      user: true
    - database: billing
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
  sid: "59848DA4A5671D84A73D522597FD3FCB"
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: "2027-01-04T21:29:55Z"
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: sales-eu
  namespace: default
  resourceVersion: "11546"
  uid: "70dbae2c-6964-4113-89d8-0dc5b523d6cd"
spec:
  collation: Latin1_General_CI_AS
  deletionPolicy: Delete
  joinMode: Manual
  name: Sales EU
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:40:19Z"
    message: in progress on demo-1
    observedGeneration: 1
    reason: Joining
    status: 'False'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:40:17Z"
    message: in progress on demo-1
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:32:07Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:40:17Z"
    message: in progress on demo-1
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Reconciling
  found: true
  observedGeneration: 1
  step: waiting for an earlier task
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"restore-66e9a2ec","kind":"restore","replace":{"objectUID":"63dacf71-2c8e-40eb-913e-8f9fd78cd3ce","databaseGUID":"AD8A9005-DC7B-4737-9640-DD73363E0119","inGroup":true,"notBefore":"2027-01-04T21:31:47.463Z","archive":"demo-pxibtk"},"by":"kubectl-mssql:admin","at":"2027-01-04T21:31:47Z"}'
    kubectl-mssql.io/restore-at: ''
  creationTimestamp: "2027-01-04T21:29:53Z"
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: billing
  namespace: default
  resourceVersion: "5669"
  uid: "63dacf71-2c8e-40eb-913e-8f9fd78cd3ce"
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:31:47Z"
    message: replacing database billing on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'False'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:31:47Z"
    message: replacing database billing on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:29:53Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:31:47Z"
    message: replacing database billing on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Reconciling
  found: true
  lastRequest:
    id: restore-66e9a2ec
    kind: restore
    message: the replacement is starting on demo-1
    result: Running
  observedGeneration: 1
  replacement:
    id: restore-66e9a2ec
    phase: Running
    request:
      archive: demo-pxibtk
      databaseGUID: AD8A9005-DC7B-4737-9640-DD73363E0119
      inGroup: true
      notBefore: "2027-01-04T21:31:47.463Z"
      objectUID: "63dacf71-2c8e-40eb-913e-8f9fd78cd3ce"
    requestedAt: "2027-01-04T21:31:47Z"
    restoredTo: "2027-01-04T21:31:47.649Z"
    stage: Swap
  step: exchanging the names of billing and billing_restored_20270104_213147
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"restore-66e9a2ec","kind":"restore","replace":{"objectUID":"63dacf71-2c8e-40eb-913e-8f9fd78cd3ce","databaseGUID":"AD8A9005-DC7B-4737-9640-DD73363E0119","inGroup":true,"notBefore":"2027-01-04T21:31:47.463Z","archive":"demo-pxibtk"},"by":"kubectl-mssql:admin","at":"2027-01-04T21:31:47Z"}'
    kubectl-mssql.io/restore-at: ''
  creationTimestamp: "2027-01-04T21:29:53Z"
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: billing
  namespace: default
  resourceVersion: "5935"
  uid: "63dacf71-2c8e-40eb-913e-8f9fd78cd3ce"
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: "2027-01-04T21:31:47Z"
    message: replacing database billing on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'False'
    type: Ready
  - lastTransitionTime: "2027-01-04T21:31:47Z"
    message: replacing database billing on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Progressing
  - lastTransitionTime: "2027-01-04T21:29:53Z"
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: "2027-01-04T21:31:47Z"
    message: replacing database billing on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Reconciling
  found: true
  lastRequest:
    id: restore-66e9a2ec
    kind: restore
    message: the replacement is starting on demo-1
    result: Running
  observedGeneration: 1
  progressPercent: 50
  replacement:
    id: restore-66e9a2ec
    keptAs: billing_before_20270104_213147
    keptOn: demo-1
    phase: Running
    request:
      archive: demo-pxibtk
      databaseGUID: AD8A9005-DC7B-4737-9640-DD73363E0119
      inGroup: true
      notBefore: "2027-01-04T21:31:47.463Z"
      objectUID: "63dacf71-2c8e-40eb-913e-8f9fd78cd3ce"
    requestedAt: "2027-01-04T21:31:47Z"
    restoredTo: "2027-01-04T21:31:47.649Z"
    stage: Open
  step: copying database billing to the other replicas; the group cannot fail over until one has it
