apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2026-12-29T11:59:53Z'
  generation: 1
  name: billing
  namespace: default
  resourceVersion: "8316"
  uid: 963c6072-8937-45fe-af7a-fd1aa4cc5897
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:10:59Z'
    message: database billing is in availability group demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:10:59Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2026-12-29T11:59:53Z'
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
  creationTimestamp: '2026-12-29T11:59:53Z'
  generation: 1
  name: catalog
  namespace: default
  resourceVersion: "9023"
  uid: d21453bb-efe9-4d18-b817-4f37f1b13539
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
  - lastTransitionTime: '2026-12-29T12:11:00Z'
    message: database catalog is in availability group demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:11:00Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2026-12-29T11:59:53Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T12:11:02Z'
    message: the password opens the master key, and is stored on every server that has the database
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: MasterKeyReady
  found: true
  init:
    id: d21453bb-efe9-4d18-b817-4f37f1b13539
    phase: Done
    replica: demo-0
  masterKeyChecked: 3269d9bb9b206163
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2026-12-29T12:00:48Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: earlier
  namespace: default
  resourceVersion: "2099"
  uid: 8af66e15-a9b4-4d22-b78d-6530276f73e2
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
  - lastTransitionTime: '2026-12-29T12:00:48Z'
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: '2026-12-29T12:00:48Z'
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:00:48Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T12:00:48Z'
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
  creationTimestamp: '2026-12-29T12:00:48Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: encrypted
  namespace: default
  resourceVersion: "2100"
  uid: 1655a21d-6892-4afd-a136-b69ccfd01412
spec:
  importFrom:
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
  - lastTransitionTime: '2026-12-29T12:00:48Z'
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: '2026-12-29T12:00:48Z'
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:00:48Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T12:00:48Z'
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
    kubectl-mssql.io/request: '{"id":"cutover-3ec96b11","kind":"cutover","allowDataLoss":true,"by":"kubectl-mssql:admin","at":"2026-12-29T12:00:14Z"}'
  creationTimestamp: '2026-12-29T12:00:11Z'
  generation: 1
  name: moved
  namespace: default
  resourceVersion: "1750"
  uid: 89d49295-014c-4942-bf5f-a4d2eb84fc25
spec:
  importFrom:
    follow: true
    path: demo-p5o2j3/data/catalog-652f5501-44a1a524/
    readAll: true
    source: old
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:00:18Z'
    message: database moved is on single-0
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:00:18Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:00:11Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  lastRequest:
    completedAt: '2026-12-29T12:00:15Z'
    id: cutover-3ec96b11
    kind: cutover
    message: imported database moved on single-0, up to 202612/20261229T120005.946Z_de5wnz6f_2.trn, which demo-1 finished at 2026-12-29 12:00:05 by its own clock, without the last backup of its source
    result: Done
  observedGeneration: 1
  restore:
    bytes: 20921
    completedAt: '2026-12-29T12:00:15Z'
    database: catalog
    id: 89d49295-014c-4942-bf5f-a4d2eb84fc25-1
    import:
      cutover:
        backupName: cutover 48386b6309
        requestedAt: '2026-12-29T12:00:14Z'
        statement: USE [master]; ALTER DATABASE [catalog] SET SINGLE_USER WITH ROLLBACK IMMEDIATE; BACKUP LOG [catalog] TO DISK = N'cutover_48386b6309.trn' WITH NORECOVERY, CHECKSUM, NAME = N'cutover 48386b6309';
        undo: USE [master]; IF DATABASEPROPERTYEX(N'catalog', 'Status') = 'RESTORING' RESTORE DATABASE [catalog] WITH RECOVERY; ALTER DATABASE [catalog] SET MULTI_USER WITH ROLLBACK IMMEDIATE;
      lastBackup:
        file: 202612/20261229T120005.946Z_de5wnz6f_2.trn
        finishedAt: '2026-12-29 12:00:05'
        lsn: "37000000002200001"
      request:
        follow: true
        path: demo-p5o2j3/data/catalog-652f5501-44a1a524/
        readAll: true
        source: old
      server: demo-1
    notes:
    - the database was opened without the last backup of its source, so it lacks what was committed there after 202612/20261229T120005.946Z_de5wnz6f_2.trn, which demo-1 finished at 2026-12-29 12:00:05 by its own clock
    - 'Service Broker was not turned on in database moved: it was imported without --enable-broker (importFrom.enableBroker); if queues or query notifications need it, set ENABLE_BROKER while the database is in no group'
    phase: Done
    replica: single-0
    startedAt: '2026-12-29T12:00:11Z'
    totalBytes: 20921
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"restore-29005de9","kind":"restore","replace":{"objectUID":"616beb49-fcfe-4128-b029-60a10d51ee19","databaseGUID":"DE98F23A-5E1A-417C-98A2-A6FACB527D89","inGroup":true,"pointInTime":"2026-12-29T12:00:17.388Z","archive":"demo-p5o2j3"},"by":"kubectl-mssql:admin","at":"2026-12-29T12:00:37Z"}'
    kubectl-mssql.io/restore-at: 20s ago
  creationTimestamp: '2026-12-29T12:00:37Z'
  generation: 1
  name: orders
  namespace: default
  resourceVersion: "8317"
  uid: 616beb49-fcfe-4128-b029-60a10d51ee19
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:10:59Z'
    message: database orders is in availability group demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:10:59Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:00:37Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  lastRequest:
    completedAt: '2026-12-29T12:00:50Z'
    id: restore-29005de9
    kind: restore
    message: replaced database orders with its state of 2026-12-29T12:00:17.388Z; the replaced database is orders_before_20261229_120037 on demo-1, read-only
    result: Done
  observedGeneration: 1
  replacement:
    id: restore-29005de9
    keptAs: orders_before_20261229_120037
    keptOn: demo-1
    phase: Done
    request:
      archive: demo-p5o2j3
      databaseGUID: DE98F23A-5E1A-417C-98A2-A6FACB527D89
      inGroup: true
      objectUID: 616beb49-fcfe-4128-b029-60a10d51ee19
      pointInTime: '2026-12-29T12:00:17.388Z'
    requestedAt: '2026-12-29T12:00:37Z'
    restoredTo: '2026-12-29T12:00:17.388Z'
    stage: Open
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/restore-at: backup:before-rotation
  creationTimestamp: '2026-12-29T12:04:06Z'
  generation: 1
  name: orders-named
  namespace: default
  resourceVersion: "5598"
  uid: 92ce52a9-b79c-4e5b-874c-3b7903c376e4
spec:
  joinMode: Manual
  name: orders_named
  restoreFrom:
    database: orders
    notBefore: '2026-12-29T12:00:44.83Z'
    pointInTime: backup:before-rotation
  serverRef:
    name: ledger
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:04:10Z'
    message: database orders_named is a copy of orders as of 2026-12-29T12:00:44.83Z, on ledger-1 only and without backups
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:04:10Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:04:06Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  observedGeneration: 1
  restore:
    archive: ledger-srgnuw
    beside: true
    bytes: 9920
    completedAt: '2026-12-29T12:04:08Z'
    database: orders
    id: 92ce52a9-b79c-4e5b-874c-3b7903c376e4-1
    phase: Done
    replica: ledger-1
    request:
      database: orders
      notBefore: '2026-12-29T12:00:44.83Z'
      pointInTime: backup:before-rotation
    restoredTo: '2026-12-29T12:00:44.83Z'
    startedAt: '2026-12-29T12:04:06Z'
    totalBytes: 9920
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2026-12-29T11:59:53Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: sales-eu
  namespace: default
  resourceVersion: "9062"
  uid: c453afb0-e092-4de7-a9a5-3ac994c10fe7
spec:
  collation: Latin1_General_CI_AS
  deletionPolicy: Delete
  joinMode: Manual
  name: Sales EU
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:12:14Z'
    message: database Sales EU is on demo-0 only, as joinMode Manual says
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:12:14Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:04:47Z'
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
    kubectl-mssql.io/import-upload: 9fdee111d0e1fcc5ddc372da959f664b
  creationTimestamp: '2026-12-29T12:00:04Z'
  generation: 1
  name: uploaded
  namespace: default
  resourceVersion: "1650"
  uid: cab42f07-50c2-42c8-97ad-e804d74fcf06
spec:
  importFrom:
    enableBroker: true
    upload: {}
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:00:11Z'
    message: database uploaded is on single-0
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:00:11Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:00:04Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  observedGeneration: 1
  restore:
    bytes: 9507
    completedAt: '2026-12-29T12:00:08Z'
    database: Shop
    id: cab42f07-50c2-42c8-97ad-e804d74fcf06-1
    import:
      lastBackup:
        file: shop.bak
        finishedAt: '2026-12-29 12:00:02'
        lsn: "37000000001200001"
      request:
        enableBroker: true
        upload: {}
      server: single-0
    notes:
    - 'Service Broker was not turned on in database uploaded: another copy on this server has it on; if queues or query notifications need it, set NEW_BROKER while the database is in no group'
    phase: Done
    replica: single-0
    startedAt: '2026-12-29T12:00:04Z'
    totalBytes: 9507
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2026-12-29T12:00:48Z'
  generation: 1
  name: waiting
  namespace: default
  resourceVersion: "5860"
  uid: 90875494-0b62-469a-b4dc-18bfbfab4096
spec:
  serverRef:
    name: plain
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:00:48Z'
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: '2026-12-29T12:00:48Z'
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:00:48Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T12:00:48Z'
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
  creationTimestamp: '2026-12-29T12:00:48Z'
  generation: 1
  name: ann
  namespace: default
  resourceVersion: "5866"
  uid: 9d9d16e4-cea8-455c-a513-4034fb7e6c9f
spec:
  connection: {}
  databases:
  - name: orders
  name: CORP\ann
  serverRef:
    name: full
  type: Windows
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:00:48Z'
    message: there is no availability group or instance full
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: '2026-12-29T12:00:48Z'
    message: there is no availability group or instance full
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:00:48Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T12:00:48Z'
    message: there is no availability group or instance full
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Reconciling
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2026-12-29T11:59:53Z'
  finalizers:
  - kubectl-mssql.io/login
  generation: 1
  name: books
  namespace: default
  resourceVersion: "8564"
  uid: 7dda8049-508e-41a9-82b1-2d11a84abdc6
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
  - name: billing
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
  - lastTransitionTime: '2026-12-29T12:11:00Z'
    message: login Books App can be used on demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:11:00Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:02:12Z'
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
    - name: billing
    granted:
    - database: orders
      roles:
      - db_owner
      user: true
    - database: billing
      user: true
    known: true
  sid: 4E1A976DE126FE32192B426205A89F03
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2026-12-29T12:01:08Z'
  generation: 1
  name: teller
  namespace: default
  resourceVersion: "2784"
  uid: 2c2c6606-8759-4cdb-a376-d24bd224c52c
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
  - lastTransitionTime: '2026-12-29T12:01:08Z'
    message: login teller can be used on vault
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:01:08Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:01:08Z'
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
  sid: FB94A8B36156844301C099E085E81E82
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"rotate-1ef7c7e2","kind":"rotate","by":"kubectl-mssql:admin","at":"2026-12-29T12:00:30Z"}'
  creationTimestamp: '2026-12-29T11:59:54Z'
  generation: 1
  name: web
  namespace: default
  resourceVersion: "8555"
  uid: f9786760-ef55-4f56-a6cd-445a06beffb4
spec:
  connection: {}
  databases:
  - name: orders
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
  - lastTransitionTime: '2026-12-29T12:10:59Z'
    message: login web can be used on demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:10:59Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2026-12-29T11:59:54Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  lastRequest:
    completedAt: '2026-12-29T12:00:36Z'
    id: rotate-1ef7c7e2
    kind: rotate
    message: the login and its Secrets have the new password
    result: Done
  observedGeneration: 1
  rights:
    databases:
    - name: orders
      roles:
      - db_datareader
      - db_datawriter
    granted:
    - database: orders
      roles:
      - db_datareader
      - db_datawriter
      user: true
    known: true
  sid: EAC1AD0683C8F0B6D47E2280F6733F21
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: ''
    kubectl-mssql.io/request: '{"id":"cutover-3ec96b11","kind":"cutover","allowDataLoss":true,"by":"kubectl-mssql:admin","at":"2026-12-29T12:00:14Z"}'
  creationTimestamp: '2026-12-29T12:00:11Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: moved
  namespace: default
  resourceVersion: "1717"
  uid: 89d49295-014c-4942-bf5f-a4d2eb84fc25
spec:
  importFrom:
    follow: true
    path: demo-p5o2j3/data/catalog-652f5501-44a1a524/
    readAll: true
    source: old
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:00:11Z'
    message: the database is opened once it has the backups that it can reach
    observedGeneration: 1
    reason: WaitingForLastBackup
    status: 'False'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:00:11Z'
    message: the database is opened once it has the backups that it can reach
    observedGeneration: 1
    reason: WaitingForLastBackup
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:00:11Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T12:00:11Z'
    message: the database is opened once it has the backups that it can reach
    observedGeneration: 1
    reason: WaitingForLastBackup
    status: 'True'
    type: Reconciling
  lastRequest:
    id: cutover-3ec96b11
    kind: cutover
    message: the database is opened once it has the backups that it can reach
    reason: WaitingForLastBackup
    result: Running
  observedGeneration: 1
  restore:
    bytes: 20921
    database: catalog
    id: 89d49295-014c-4942-bf5f-a4d2eb84fc25-1
    import:
      cutover:
        backupName: cutover 48386b6309
        requestedAt: '2026-12-29T12:00:14Z'
        statement: USE [master]; ALTER DATABASE [catalog] SET SINGLE_USER WITH ROLLBACK IMMEDIATE; BACKUP LOG [catalog] TO DISK = N'cutover_48386b6309.trn' WITH NORECOVERY, CHECKSUM, NAME = N'cutover 48386b6309';
        undo: USE [master]; IF DATABASEPROPERTYEX(N'catalog', 'Status') = 'RESTORING' RESTORE DATABASE [catalog] WITH RECOVERY; ALTER DATABASE [catalog] SET MULTI_USER WITH ROLLBACK IMMEDIATE;
      lastBackup:
        file: 202612/20261229T120005.946Z_de5wnz6f_2.trn
        finishedAt: '2026-12-29 12:00:05'
        lsn: "37000000002200001"
      request:
        follow: true
        path: demo-p5o2j3/data/catalog-652f5501-44a1a524/
        readAll: true
        source: old
      server: demo-1
      stage: Following
    phase: Running
    replica: single-0
    startedAt: '2026-12-29T12:00:11Z'
    totalBytes: 20921
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"restore-29005de9","kind":"restore","replace":{"objectUID":"616beb49-fcfe-4128-b029-60a10d51ee19","databaseGUID":"DE98F23A-5E1A-417C-98A2-A6FACB527D89","inGroup":true,"pointInTime":"2026-12-29T12:00:17.388Z","archive":"demo-p5o2j3"},"by":"kubectl-mssql:admin","at":"2026-12-29T12:00:37Z"}'
    kubectl-mssql.io/restore-at: 20s ago
  creationTimestamp: '2026-12-29T12:00:37Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: orders
  namespace: default
  resourceVersion: "1969"
  uid: 616beb49-fcfe-4128-b029-60a10d51ee19
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:00:37Z'
    message: replacing database orders on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'False'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:00:37Z'
    message: replacing database orders on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:00:37Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T12:00:37Z'
    message: replacing database orders on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Reconciling
  found: true
  lastRequest:
    id: restore-29005de9
    kind: restore
    message: the replacement is starting on demo-1
    result: Running
  observedGeneration: 1
  replacement:
    id: restore-29005de9
    phase: Running
    request:
      archive: demo-p5o2j3
      databaseGUID: DE98F23A-5E1A-417C-98A2-A6FACB527D89
      inGroup: true
      objectUID: 616beb49-fcfe-4128-b029-60a10d51ee19
      pointInTime: '2026-12-29T12:00:17.388Z'
    requestedAt: '2026-12-29T12:00:37Z'
    restoredTo: '2026-12-29T12:00:17.388Z'
    stage: Swap
  step: waiting for the operator to record the next step
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2026-12-29T11:59:53Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: sales-eu
  namespace: default
  resourceVersion: "1621"
  uid: c453afb0-e092-4de7-a9a5-3ac994c10fe7
spec:
  collation: Latin1_General_CI_AS
  deletionPolicy: Delete
  joinMode: Manual
  name: Sales EU
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:00:05Z'
    message: 'database Sales EU existed and is not on this server: it was dropped, or was outside the group when the primary moved. To bring it back from the backups: kubectl mssql restore demo --database ''Sales EU'' -n default. No empty one takes its place until a person asks for it: kubectl mssql database add demo ''Sales EU'' -n default'
    observedGeneration: 1
    reason: Dropped
    status: 'False'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:00:08Z'
    message: 'the operator cannot continue: see the condition Degraded'
    observedGeneration: 1
    reason: Dropped
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:00:08Z'
    message: 'database Sales EU existed and is not on this server: it was dropped, or was outside the group when the primary moved. To bring it back from the backups: kubectl mssql restore demo --database ''Sales EU'' -n default. No empty one takes its place until a person asks for it: kubectl mssql database add demo ''Sales EU'' -n default'
    observedGeneration: 1
    reason: Dropped
    status: 'True'
    type: Degraded
  - lastTransitionTime: '2026-12-29T12:00:08Z'
    message: 'database Sales EU existed and is not on this server: it was dropped, or was outside the group when the primary moved. To bring it back from the backups: kubectl mssql restore demo --database ''Sales EU'' -n default. No empty one takes its place until a person asks for it: kubectl mssql database add demo ''Sales EU'' -n default'
    observedGeneration: 1
    reason: Dropped
    status: 'True'
    type: Stalled
  found: true
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2026-12-29T11:59:53Z'
  finalizers:
  - kubectl-mssql.io/login
  generation: 1
  name: books
  namespace: default
  resourceVersion: "1337"
  uid: 7dda8049-508e-41a9-82b1-2d11a84abdc6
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
  - name: billing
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
  conditions:
  - lastTransitionTime: '2026-12-29T11:59:54Z'
    message: 'the labels and annotations in spec.connection can make other programs copy the password in Secret books-own. To allow that: kubectl label secret books-own kubectl-mssql.io/usable=true -n default'
    observedGeneration: 1
    reason: SecretRefused
    status: 'False'
    type: Ready
  - lastTransitionTime: '2026-12-29T11:59:54Z'
    message: 'the operator cannot continue: see the condition Degraded'
    observedGeneration: 1
    reason: SecretRefused
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2026-12-29T11:59:54Z'
    message: 'the labels and annotations in spec.connection can make other programs copy the password in Secret books-own. To allow that: kubectl label secret books-own kubectl-mssql.io/usable=true -n default'
    observedGeneration: 1
    reason: SecretRefused
    status: 'True'
    type: Degraded
  - lastTransitionTime: '2026-12-29T11:59:54Z'
    message: 'the labels and annotations in spec.connection can make other programs copy the password in Secret books-own. To allow that: kubectl label secret books-own kubectl-mssql.io/usable=true -n default'
    observedGeneration: 1
    reason: SecretRefused
    status: 'True'
    type: Stalled
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2026-12-29T11:59:53Z'
  generation: 1
  name: catalog
  namespace: default
  resourceVersion: "1326"
  uid: d21453bb-efe9-4d18-b817-4f37f1b13539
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
  - lastTransitionTime: '2026-12-29T11:59:53Z'
    message: looking for database catalog on demo-0
    observedGeneration: 1
    reason: Initializing
    status: 'False'
    type: Ready
  - lastTransitionTime: '2026-12-29T11:59:53Z'
    message: looking for database catalog on demo-0
    observedGeneration: 1
    reason: Initializing
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-29T11:59:53Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T11:59:53Z'
    message: looking for database catalog on demo-0
    observedGeneration: 1
    reason: Initializing
    status: 'True'
    type: Reconciling
  init:
    id: d21453bb-efe9-4d18-b817-4f37f1b13539
    phase: Running
    replica: demo-0
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: ''
    kubectl-mssql.io/import-upload: 9fdee111d0e1fcc5ddc372da959f664b
  creationTimestamp: '2026-12-29T12:00:04Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: uploaded
  namespace: default
  resourceVersion: "1530"
  uid: cab42f07-50c2-42c8-97ad-e804d74fcf06
spec:
  importFrom:
    enableBroker: true
    upload: {}
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:00:04Z'
    message: 'single-0 waits for the backup files of database uploaded; to send them: kubectl mssql database import single FILE -n default'
    observedGeneration: 1
    reason: WaitingForUpload
    status: 'False'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:00:04Z'
    message: 'single-0 waits for the backup files of database uploaded; to send them: kubectl mssql database import single FILE -n default'
    observedGeneration: 1
    reason: WaitingForUpload
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:00:04Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T12:00:04Z'
    message: 'single-0 waits for the backup files of database uploaded; to send them: kubectl mssql database import single FILE -n default'
    observedGeneration: 1
    reason: WaitingForUpload
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    id: cab42f07-50c2-42c8-97ad-e804d74fcf06-1
    import:
      request:
        enableBroker: true
        upload: {}
      stage: WaitingForFiles
    phase: Running
    replica: single-0
    startedAt: '2026-12-29T12:00:04Z'
  step: waiting for the files
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: ''
    kubectl-mssql.io/import-upload: 9fdee111d0e1fcc5ddc372da959f664b
  creationTimestamp: '2026-12-29T12:00:04Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: uploaded
  namespace: default
  resourceVersion: "1587"
  uid: cab42f07-50c2-42c8-97ad-e804d74fcf06
spec:
  importFrom:
    enableBroker: true
    upload: {}
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:00:04Z'
    message: importing database uploaded on single-0
    observedGeneration: 1
    reason: Importing
    status: 'False'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:00:04Z'
    message: importing database uploaded on single-0
    observedGeneration: 1
    reason: Importing
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:00:04Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T12:00:04Z'
    message: importing database uploaded on single-0
    observedGeneration: 1
    reason: Importing
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    id: cab42f07-50c2-42c8-97ad-e804d74fcf06-1
    import:
      request:
        enableBroker: true
        upload: {}
      stage: Checking
    phase: Running
    replica: single-0
    startedAt: '2026-12-29T12:00:04Z'
  step: checking the backups
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2026-12-29T11:59:53Z'
  generation: 1
  name: catalog
  namespace: default
  resourceVersion: "2988"
  uid: d21453bb-efe9-4d18-b817-4f37f1b13539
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
  - lastTransitionTime: '2026-12-29T12:01:18Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'False'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:01:15Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-29T11:59:53Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T12:00:57Z'
    message: 'cannot store the password of the master key on demo-0: demo-0 is not running'
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: MasterKeyReady
  - lastTransitionTime: '2026-12-29T12:01:15Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Reconciling
  found: true
  init:
    id: d21453bb-efe9-4d18-b817-4f37f1b13539
    phase: Done
    replica: demo-0
  observedGeneration: 1
  step: beginning
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2026-12-29T11:59:54Z'
  generation: 1
  name: web
  namespace: default
  resourceVersion: "1338"
  uid: f9786760-ef55-4f56-a6cd-445a06beffb4
spec:
  connection: {}
  databases:
  - name: orders
    roles:
    - db_datareader
    - db_datawriter
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2026-12-29T11:59:54Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: LoginInProgress
    status: 'False'
    type: Ready
  - lastTransitionTime: '2026-12-29T11:59:54Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: LoginInProgress
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-29T11:59:54Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T11:59:54Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: LoginInProgress
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  step: beginning
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: ''
  creationTimestamp: '2026-12-29T12:00:11Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: moved
  namespace: default
  resourceVersion: "1711"
  uid: 89d49295-014c-4942-bf5f-a4d2eb84fc25
spec:
  importFrom:
    follow: true
    path: demo-p5o2j3/data/catalog-652f5501-44a1a524/
    readAll: true
    source: old
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:00:11Z'
    message: 'database moved on single-0 has the backups up to 202612/20261229T120005.946Z_de5wnz6f_2.trn, which demo-1 finished at 2026-12-29 12:00:05 by its own clock; to open it: kubectl mssql database cutover single moved -n default'
    observedGeneration: 1
    reason: Following
    status: 'False'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:00:11Z'
    message: 'database moved on single-0 has the backups up to 202612/20261229T120005.946Z_de5wnz6f_2.trn, which demo-1 finished at 2026-12-29 12:00:05 by its own clock; to open it: kubectl mssql database cutover single moved -n default'
    observedGeneration: 1
    reason: Following
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:00:11Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T12:00:11Z'
    message: 'database moved on single-0 has the backups up to 202612/20261229T120005.946Z_de5wnz6f_2.trn, which demo-1 finished at 2026-12-29 12:00:05 by its own clock; to open it: kubectl mssql database cutover single moved -n default'
    observedGeneration: 1
    reason: Following
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    bytes: 20921
    database: catalog
    id: 89d49295-014c-4942-bf5f-a4d2eb84fc25-1
    import:
      lastBackup:
        file: 202612/20261229T120005.946Z_de5wnz6f_2.trn
        finishedAt: '2026-12-29 12:00:05'
        lsn: "37000000002200001"
      request:
        follow: true
        path: demo-p5o2j3/data/catalog-652f5501-44a1a524/
        readAll: true
        source: old
      server: demo-1
      stage: Following
    phase: Running
    replica: single-0
    startedAt: '2026-12-29T12:00:11Z'
    totalBytes: 20921
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/restore-at: backup:before-rotation
  creationTimestamp: '2026-12-29T12:04:06Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: orders-named
  namespace: default
  resourceVersion: "5495"
  uid: 92ce52a9-b79c-4e5b-874c-3b7903c376e4
spec:
  joinMode: Manual
  name: orders_named
  restoreFrom:
    database: orders
    notBefore: '2026-12-29T12:00:44.83Z'
    pointInTime: backup:before-rotation
  serverRef:
    name: ledger
status:
  conditions:
  - lastTransitionTime: '2026-12-29T12:04:06Z'
    message: the restore is starting on ledger-1
    observedGeneration: 1
    reason: Restoring
    status: 'False'
    type: Ready
  - lastTransitionTime: '2026-12-29T12:04:06Z'
    message: the restore is starting on ledger-1
    observedGeneration: 1
    reason: Restoring
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-29T12:04:06Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T12:04:06Z'
    message: the restore is starting on ledger-1
    observedGeneration: 1
    reason: Restoring
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    archive: ledger-srgnuw
    beside: true
    database: orders
    id: 92ce52a9-b79c-4e5b-874c-3b7903c376e4-1
    phase: Running
    replica: ledger-1
    request:
      database: orders
      notBefore: '2026-12-29T12:00:44.83Z'
      pointInTime: backup:before-rotation
    startedAt: '2026-12-29T12:04:06Z'
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"rotate-1ef7c7e2","kind":"rotate","by":"kubectl-mssql:admin","at":"2026-12-29T12:00:30Z"}'
  creationTimestamp: '2026-12-29T11:59:54Z'
  generation: 1
  name: web
  namespace: default
  resourceVersion: "1883"
  uid: f9786760-ef55-4f56-a6cd-445a06beffb4
spec:
  connection: {}
  databases:
  - name: orders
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
  - lastTransitionTime: '2026-12-29T12:00:29Z'
    message: demo is paused
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: '2026-12-29T12:00:29Z'
    message: demo is paused
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-29T11:59:54Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-29T12:00:29Z'
    message: demo is paused
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Reconciling
  lastRequest:
    id: rotate-1ef7c7e2
    kind: rotate
    message: demo is paused
    result: Running
  observedGeneration: 1
  rights:
    databases:
    - name: orders
      roles:
      - db_datareader
      - db_datawriter
    granted:
    - database: orders
      roles:
      - db_datareader
      - db_datawriter
      user: true
    known: true
  sid: EAC1AD0683C8F0B6D47E2280F6733F21
