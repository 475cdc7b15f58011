apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2027-01-01T14:34:49Z'
  generation: 1
  name: ann
  namespace: default
  resourceVersion: "5957"
  uid: "12e2ab66-3bae-4414-b2e7-7a0dc7009fae"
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
  - lastTransitionTime: '2027-01-01T14:34:49Z'
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: '2027-01-01T14:34:49Z'
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:34:49Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:34:49Z'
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
  creationTimestamp: '2027-01-01T14:26:57Z'
  generation: 1
  name: billing
  namespace: default
  resourceVersion: "9510"
  uid: "97fc19ff-7a0f-46fd-9b10-90c06c6aeed5"
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:40:56Z'
    message: database billing is in availability group demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:40:56Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:26:57Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2027-01-01T14:27:00Z'
  finalizers:
  - kubectl-mssql.io/login
  generation: 1
  name: books
  namespace: default
  resourceVersion: "9495"
  uid: "6508e46b-62cc-45c6-b82b-d88bd9d0c963"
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
  - lastTransitionTime: '2027-01-01T14:40:56Z'
    message: login Books App can be used on demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:40:56Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:29:06Z'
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
    - database: billing
      user: true
    known: true
  sid: "8BECB5AC56FC1D8E9FA99D4D10C0D3EF"
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-01T14:26:58Z'
  generation: 1
  name: catalog
  namespace: default
  resourceVersion: "9485"
  uid: "44487250-d8fa-43de-bf5f-2c3acd172c4e"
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
  - lastTransitionTime: '2027-01-01T14:40:55Z'
    message: database catalog is in availability group demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:40:55Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:26:58Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:28:47Z'
    message: the password opens the master key, and is stored on every server that has the database
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: MasterKeyReady
  found: true
  init:
    id: "44487250-d8fa-43de-bf5f-2c3acd172c4e"
    phase: Done
    replica: demo-0
  masterKeyChecked: d532b20ef0752313
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-01T14:34:19Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: earlier
  namespace: default
  resourceVersion: "5551"
  uid: "1cde65b6-d8d7-4e99-a39a-c117fe9d6fa1"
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
  - lastTransitionTime: '2027-01-01T14:34:19Z'
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: '2027-01-01T14:34:19Z'
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:34:19Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:34:19Z'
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
  creationTimestamp: '2027-01-01T14:34:32Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: encrypted
  namespace: default
  resourceVersion: "5704"
  uid: "68318652-c421-422b-bdd2-7ab2c080ed1a"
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
  - lastTransitionTime: '2027-01-01T14:34:32Z'
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: '2027-01-01T14:34:32Z'
    message: full has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:34:32Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:34:32Z'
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
    kubectl-mssql.io/request: '{"id":"cutover-93069305","kind":"cutover","allowDataLoss":true,"by":"kubectl-mssql:admin","at":"2027-01-01T14:34:55Z"}'
  creationTimestamp: '2027-01-01T14:34:50Z'
  generation: 1
  name: moved
  namespace: default
  resourceVersion: "6105"
  uid: "91b347bb-f12b-448f-b0cb-cfd4e5a780bf"
spec:
  importFrom:
    follow: true
    path: demo-a2zw2r/data/billing-0c95c7ec-57d64bdb/
    readAll: true
    source: old
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:34:59Z'
    message: database moved is on single-0
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:34:59Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:34:50Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  differences:
  - 'user Books App has no login on this server; to copy its login with the password from the source: kubectl mssql login import single -n default --from HOST --login sa ''Books App'''
  found: true
  lastRequest:
    completedAt: '2027-01-01T14:34:57Z'
    id: cutover-93069305
    kind: cutover
    message: imported database moved on single-0, up to 202701/20270101T142913.121Z_3j3zrbgo_2.trn, which demo-1 finished at 2027-01-01 14:29:13 by its own clock, without the last backup of its source
    result: Done
  observedGeneration: 1
  restore:
    bytes: 21523
    completedAt: '2027-01-01T14:34:57Z'
    database: billing
    id: "91b347bb-f12b-448f-b0cb-cfd4e5a780bf-1"
    import:
      cutover:
        backupName: cutover a19f7e1aee
        requestedAt: '2027-01-01T14:34:55Z'
        statement: USE [master]; ALTER DATABASE [billing] SET SINGLE_USER WITH ROLLBACK IMMEDIATE; BACKUP LOG [billing] TO DISK = N'cutover_a19f7e1aee.trn' WITH NORECOVERY, CHECKSUM, NAME = N'cutover a19f7e1aee';
        undo: USE [master]; IF DATABASEPROPERTYEX(N'billing', 'Status') = 'RESTORING' RESTORE DATABASE [billing] WITH RECOVERY; ALTER DATABASE [billing] SET MULTI_USER WITH ROLLBACK IMMEDIATE;
      lastBackup:
        file: 202701/20270101T142913.121Z_3j3zrbgo_2.trn
        finishedAt: '2027-01-01 14:29:13'
        lsn: "37000000001500001"
      request:
        follow: true
        path: demo-a2zw2r/data/billing-0c95c7ec-57d64bdb/
        readAll: true
        source: old
      server: demo-1
    notes:
    - the database was opened without the last backup of its source, so it lacks what was committed there after 202701/20270101T142913.121Z_3j3zrbgo_2.trn, which demo-1 finished at 2027-01-01 14:29:13 by its own clock
    - 'Service Broker was not turned on in database moved: it was imported without --enable-broker (importFrom.enableBroker); if queues or query notifications need it, set ENABLE_BROKER while the database is in no group'
    phase: Done
    replica: single-0
    startedAt: '2027-01-01T14:34:50Z'
    totalBytes: 21523
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"restore-e15d2fca","kind":"restore","replace":{"objectUID":"af539b53-4c8b-4e7c-8a2c-786ba22939e0","databaseGUID":"AD35A87B-BB73-4141-9148-64E9D3909261","inGroup":true,"pointInTime":"2027-01-01T14:27:44.757Z","archive":"demo-a2zw2r"},"by":"kubectl-mssql:admin","at":"2027-01-01T14:28:45Z"}'
    kubectl-mssql.io/restore-at: 1m ago
  creationTimestamp: '2027-01-01T14:28:45Z'
  generation: 1
  name: orders
  namespace: default
  resourceVersion: "9514"
  uid: af539b53-4c8b-4e7c-8a2c-786ba22939e0
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:40:56Z'
    message: database orders is in availability group demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:40:56Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:28:45Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  found: true
  lastRequest:
    completedAt: '2027-01-01T14:29:02Z'
    id: restore-e15d2fca
    kind: restore
    message: replaced database orders with its state of 2027-01-01T14:27:44.757Z; the replaced database is orders_before_20270101_142845 on demo-1, read-only
    result: Done
  observedGeneration: 1
  replacement:
    id: restore-e15d2fca
    keptAs: orders_before_20270101_142845
    keptOn: demo-1
    phase: Done
    request:
      archive: demo-a2zw2r
      databaseGUID: AD35A87B-BB73-4141-9148-64E9D3909261
      inGroup: true
      objectUID: af539b53-4c8b-4e7c-8a2c-786ba22939e0
      pointInTime: '2027-01-01T14:27:44.757Z'
    requestedAt: '2027-01-01T14:28:45Z'
    restoredTo: '2027-01-01T14:27:44.757Z'
    stage: Open
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/restore-at: backup:before-rotation
  creationTimestamp: '2027-01-01T14:38:43Z'
  generation: 1
  name: orders-named
  namespace: default
  resourceVersion: "13077"
  uid: bd1aa5c1-a92f-4cd6-a6f8-76ee36085d5a
spec:
  joinMode: Manual
  name: orders_named
  restoreFrom:
    database: orders
    notBefore: '2027-01-01T14:32:52.12Z'
    pointInTime: backup:before-rotation
  serverRef:
    name: ledger
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:48:25Z'
    message: ledger is closed for a cutover
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: '2027-01-01T14:48:25Z'
    message: ledger is closed for a cutover
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:38:43Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:48:25Z'
    message: ledger is closed for a cutover
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Reconciling
  found: true
  observedGeneration: 1
  restore:
    archive: ledger-flmgfc
    beside: true
    bytes: 9943
    completedAt: '2027-01-01T14:38:45Z'
    database: orders
    id: bd1aa5c1-a92f-4cd6-a6f8-76ee36085d5a-1
    phase: Done
    replica: ledger-1
    request:
      database: orders
      notBefore: '2027-01-01T14:32:52.12Z'
      pointInTime: backup:before-rotation
    restoredTo: '2027-01-01T14:32:52.12Z'
    startedAt: '2027-01-01T14:38:43Z'
    totalBytes: 9943
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-01T14:26:59Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: sales-eu
  namespace: default
  resourceVersion: "13224"
  uid: e72079a8-a236-424d-ab40-39eeab56080e
spec:
  collation: Latin1_General_CI_AS
  deletionPolicy: Delete
  joinMode: Manual
  name: Sales EU
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:48:45Z'
    message: database Sales EU is on demo-0 only, as joinMode Manual says
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:48:45Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:40:52Z'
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
    kubectl-mssql.io/import-upload: dcec395911016f3012efb3db6cf09fb3
  creationTimestamp: '2027-01-01T14:44:06Z'
  generation: 1
  name: shelf
  namespace: default
  resourceVersion: "11001"
  uid: f10d0937-b09a-446d-b089-1532e134b69a
spec:
  importFrom:
    upload: {}
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:44:13Z'
    message: database shelf is on single-0
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:44:13Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:44:06Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  differences:
  - 'user Books App has no login on this server; to copy its login with the password from the source: kubectl mssql login import single -n default --from HOST --login sa ''Books App'''
  - 'user web has no login on this server; to copy its login with the password from the source: kubectl mssql login import single -n default --from HOST --login sa web'
  found: true
  observedGeneration: 1
  restore:
    bytes: 15443
    completedAt: '2027-01-01T14:44:10Z'
    database: orders
    id: f10d0937-b09a-446d-b089-1532e134b69a-1
    import:
      lastBackup:
        file: orders-0002-log.trn
        finishedAt: '2027-01-01 14:29:02'
        lsn: "37000000002700001"
      request:
        upload: {}
      server: demo-1
    notes:
    - 'Service Broker was not turned on in database shelf: it was imported without --enable-broker (importFrom.enableBroker); if queues or query notifications need it, set ENABLE_BROKER while the database is in no group'
    phase: Done
    replica: single-0
    startedAt: '2027-01-01T14:44:06Z'
    totalBytes: 15443
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2027-01-01T14:32:00Z'
  generation: 1
  name: teller
  namespace: default
  resourceVersion: "3479"
  uid: "71692f28-26fb-47ff-b6e2-53b6819ae8ed"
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
  - lastTransitionTime: '2027-01-01T14:32:11Z'
    message: login teller can be used on vault
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:32:11Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:32:00Z'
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
  sid: C77E23EA8F308B7536BD589EB6A62FDB
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: capture
    kubectl-mssql.io/import-upload: "56884fe277984a028b730332464e4cbc"
  creationTimestamp: '2027-01-01T14:34:25Z'
  generation: 1
  name: uploaded
  namespace: default
  resourceVersion: "5729"
  uid: "2f63d616-552e-4601-a340-58d3089ef9a4"
spec:
  importFrom:
    enableBroker: true
    upload: {}
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:34:34Z'
    message: database uploaded is on single-0
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:34:34Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:34:25Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  differences:
  - 'user Books App has no login on this server; to copy its login with the password from the source: kubectl mssql login import single -n default --from HOST --login sa ''Books App'''
  - 'user web has no login on this server; to copy its login with the password from the source: kubectl mssql login import single -n default --from HOST --login sa web'
  found: true
  observedGeneration: 1
  restore:
    bytes: 11493
    completedAt: '2027-01-01T14:34:31Z'
    database: orders
    id: "2f63d616-552e-4601-a340-58d3089ef9a4-1"
    import:
      lastBackup:
        file: orders-0001-full.bak
        finishedAt: '2027-01-01 14:29:02'
        lsn: "37000000002600001"
      request:
        enableBroker: true
        upload: {}
      server: demo-1
    phase: Done
    replica: single-0
    startedAt: '2027-01-01T14:34:25Z'
    totalBytes: 11493
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-01T14:34:45Z'
  generation: 1
  name: waiting
  namespace: default
  resourceVersion: "5927"
  uid: "719a553f-f463-4e0c-a670-1ac9f8a1a301"
spec:
  serverRef:
    name: plain
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:34:45Z'
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: Unknown
    type: Ready
  - lastTransitionTime: '2027-01-01T14:34:45Z'
    message: plain has no primary now
    observedGeneration: 1
    reason: ServerUnavailable
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:34:45Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:34:45Z'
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
  annotations:
    kubectl-mssql.io/request: '{"id":"rotate-76547419","kind":"rotate","by":"kubectl-mssql:admin","at":"2027-01-01T14:28:20Z"}'
  creationTimestamp: '2027-01-01T14:27:01Z'
  generation: 1
  name: web
  namespace: default
  resourceVersion: "9483"
  uid: f6b63d7a-a3b8-4269-ad16-a3f57bab8160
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
  - lastTransitionTime: '2027-01-01T14:40:55Z'
    message: login web can be used on demo
    observedGeneration: 1
    reason: AsExpected
    status: 'True'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:40:55Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:27:01Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  lastRequest:
    completedAt: '2027-01-01T14:28:29Z'
    id: rotate-76547419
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
  sid: D0767DF3B1BC28872F0455C875E023F3
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: ''
    kubectl-mssql.io/request: '{"id":"cutover-93069305","kind":"cutover","allowDataLoss":true,"by":"kubectl-mssql:admin","at":"2027-01-01T14:34:55Z"}'
  creationTimestamp: '2027-01-01T14:34:50Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: moved
  namespace: default
  resourceVersion: "6045"
  uid: "91b347bb-f12b-448f-b0cb-cfd4e5a780bf"
spec:
  importFrom:
    follow: true
    path: demo-a2zw2r/data/billing-0c95c7ec-57d64bdb/
    readAll: true
    source: old
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:34:50Z'
    message: the database is opened once it has the backups that it can reach
    observedGeneration: 1
    reason: WaitingForLastBackup
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:34:50Z'
    message: the database is opened once it has the backups that it can reach
    observedGeneration: 1
    reason: WaitingForLastBackup
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:34:50Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:34:50Z'
    message: the database is opened once it has the backups that it can reach
    observedGeneration: 1
    reason: WaitingForLastBackup
    status: 'True'
    type: Reconciling
  lastRequest:
    id: cutover-93069305
    kind: cutover
    message: the database is opened once it has the backups that it can reach
    reason: WaitingForLastBackup
    result: Running
  observedGeneration: 1
  restore:
    bytes: 21523
    database: billing
    id: "91b347bb-f12b-448f-b0cb-cfd4e5a780bf-1"
    import:
      cutover:
        backupName: cutover a19f7e1aee
        requestedAt: '2027-01-01T14:34:55Z'
        statement: USE [master]; ALTER DATABASE [billing] SET SINGLE_USER WITH ROLLBACK IMMEDIATE; BACKUP LOG [billing] TO DISK = N'cutover_a19f7e1aee.trn' WITH NORECOVERY, CHECKSUM, NAME = N'cutover a19f7e1aee';
        undo: USE [master]; IF DATABASEPROPERTYEX(N'billing', 'Status') = 'RESTORING' RESTORE DATABASE [billing] WITH RECOVERY; ALTER DATABASE [billing] SET MULTI_USER WITH ROLLBACK IMMEDIATE;
      lastBackup:
        file: 202701/20270101T142912.993Z_auffjclq_2.trn
        finishedAt: '2027-01-01 14:29:13'
        lsn: "37000000001500001"
      request:
        follow: true
        path: demo-a2zw2r/data/billing-0c95c7ec-57d64bdb/
        readAll: true
        source: old
      server: demo-1
      stage: Following
    phase: Running
    replica: single-0
    startedAt: '2027-01-01T14:34:50Z'
    totalBytes: 21523
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"restore-e15d2fca","kind":"restore","replace":{"objectUID":"af539b53-4c8b-4e7c-8a2c-786ba22939e0","databaseGUID":"AD35A87B-BB73-4141-9148-64E9D3909261","inGroup":true,"pointInTime":"2027-01-01T14:27:44.757Z","archive":"demo-a2zw2r"},"by":"kubectl-mssql:admin","at":"2027-01-01T14:28:45Z"}'
    kubectl-mssql.io/restore-at: 1m ago
  creationTimestamp: '2027-01-01T14:28:45Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: orders
  namespace: default
  resourceVersion: "1847"
  uid: af539b53-4c8b-4e7c-8a2c-786ba22939e0
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:28:45Z'
    message: replacing database orders on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:28:45Z'
    message: replacing database orders on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:28:45Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:28:45Z'
    message: replacing database orders on demo-1
    observedGeneration: 1
    reason: Replacing
    status: 'True'
    type: Reconciling
  found: true
  lastRequest:
    id: restore-e15d2fca
    kind: restore
    message: the replacement is starting on demo-1
    result: Running
  observedGeneration: 1
  replacement:
    id: restore-e15d2fca
    phase: Running
    request:
      archive: demo-a2zw2r
      databaseGUID: AD35A87B-BB73-4141-9148-64E9D3909261
      inGroup: true
      objectUID: af539b53-4c8b-4e7c-8a2c-786ba22939e0
      pointInTime: '2027-01-01T14:27:44.757Z'
    requestedAt: '2027-01-01T14:28:45Z'
    restoredTo: '2027-01-01T14:27:44.757Z'
    stage: Swap
  step: exchanging the names of orders and orders_restored_20270101_142845
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  annotations:
    kubectl-mssql.io/request: '{"id":"rotate-76547419","kind":"rotate","by":"kubectl-mssql:admin","at":"2027-01-01T14:28:20Z"}'
  creationTimestamp: '2027-01-01T14:27:01Z'
  generation: 1
  name: web
  namespace: default
  resourceVersion: "1652"
  uid: f6b63d7a-a3b8-4269-ad16-a3f57bab8160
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
  - lastTransitionTime: '2027-01-01T14:28:21Z'
    message: in progress on demo-1
    observedGeneration: 1
    reason: LoginInProgress
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:28:21Z'
    message: in progress on demo-1
    observedGeneration: 1
    reason: LoginInProgress
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:27:01Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:28:21Z'
    message: in progress on demo-1
    observedGeneration: 1
    reason: LoginInProgress
    status: 'True'
    type: Reconciling
  lastRequest:
    id: rotate-76547419
    kind: rotate
    message: in progress on demo-1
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
  sid: D0767DF3B1BC28872F0455C875E023F3
  step: beginning
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-01T14:28:45Z'
  generation: 1
  name: orders
  namespace: default
  resourceVersion: "1821"
  uid: af539b53-4c8b-4e7c-8a2c-786ba22939e0
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:28:45Z'
    message: in progress on demo-1
    observedGeneration: 1
    reason: Joining
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:28:45Z'
    message: in progress on demo-1
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:28:45Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:28:45Z'
    message: in progress on demo-1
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
  creationTimestamp: '2027-01-01T14:26:58Z'
  generation: 1
  name: catalog
  namespace: default
  resourceVersion: "1110"
  uid: "44487250-d8fa-43de-bf5f-2c3acd172c4e"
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
  - lastTransitionTime: '2027-01-01T14:26:58Z'
    message: looking for database catalog on demo-0
    observedGeneration: 1
    reason: Initializing
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:26:58Z'
    message: looking for database catalog on demo-0
    observedGeneration: 1
    reason: Initializing
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:26:58Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:26:58Z'
    message: looking for database catalog on demo-0
    observedGeneration: 1
    reason: Initializing
    status: 'True'
    type: Reconciling
  init:
    id: "44487250-d8fa-43de-bf5f-2c3acd172c4e"
    phase: Running
    replica: demo-0
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-01T14:26:59Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: sales-eu
  namespace: default
  resourceVersion: "1769"
  uid: e72079a8-a236-424d-ab40-39eeab56080e
spec:
  collation: Latin1_General_CI_AS
  deletionPolicy: Delete
  joinMode: Manual
  name: Sales EU
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:28:11Z'
    message: 'database Sales EU existed and is not on this server: it was dropped, or was outside the group when the primary moved. demo-0 has a database of that name. To use it, make that replica the primary: kubectl mssql failover demo --to demo-0 -n default. No empty one takes its place until a person asks for it: kubectl mssql database add demo ''Sales EU'' -n default'
    observedGeneration: 1
    reason: Dropped
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:28:38Z'
    message: 'the operator cannot continue: see the condition Degraded'
    observedGeneration: 1
    reason: Dropped
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:28:38Z'
    message: 'database Sales EU existed and is not on this server: it was dropped, or was outside the group when the primary moved. demo-0 has a database of that name. To use it, make that replica the primary: kubectl mssql failover demo --to demo-0 -n default. No empty one takes its place until a person asks for it: kubectl mssql database add demo ''Sales EU'' -n default'
    observedGeneration: 1
    reason: Dropped
    status: 'True'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:28:38Z'
    message: 'database Sales EU existed and is not on this server: it was dropped, or was outside the group when the primary moved. demo-0 has a database of that name. To use it, make that replica the primary: kubectl mssql failover demo --to demo-0 -n default. No empty one takes its place until a person asks for it: kubectl mssql database add demo ''Sales EU'' -n default'
    observedGeneration: 1
    reason: Dropped
    status: 'True'
    type: Stalled
  found: true
  observedGeneration: 1
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: capture
    kubectl-mssql.io/import-upload: "56884fe277984a028b730332464e4cbc"
  creationTimestamp: '2027-01-01T14:34:25Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: uploaded
  namespace: default
  resourceVersion: "5609"
  uid: "2f63d616-552e-4601-a340-58d3089ef9a4"
spec:
  importFrom:
    enableBroker: true
    upload: {}
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:34:25Z'
    message: 'single-0 waits for the backup files of database uploaded; to send them: kubectl mssql database import single FILE -n default'
    observedGeneration: 1
    reason: WaitingForUpload
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:34:25Z'
    message: 'single-0 waits for the backup files of database uploaded; to send them: kubectl mssql database import single FILE -n default'
    observedGeneration: 1
    reason: WaitingForUpload
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:34:25Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:34:25Z'
    message: 'single-0 waits for the backup files of database uploaded; to send them: kubectl mssql database import single FILE -n default'
    observedGeneration: 1
    reason: WaitingForUpload
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    id: "2f63d616-552e-4601-a340-58d3089ef9a4-1"
    import:
      request:
        enableBroker: true
        upload: {}
      stage: WaitingForFiles
    phase: Running
    replica: single-0
    startedAt: '2027-01-01T14:34:25Z'
  step: waiting for the files
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: capture
    kubectl-mssql.io/import-upload: "56884fe277984a028b730332464e4cbc"
  creationTimestamp: '2027-01-01T14:34:25Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: uploaded
  namespace: default
  resourceVersion: "5677"
  uid: "2f63d616-552e-4601-a340-58d3089ef9a4"
spec:
  importFrom:
    enableBroker: true
    upload: {}
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:34:25Z'
    message: importing database uploaded on single-0
    observedGeneration: 1
    reason: Importing
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:34:25Z'
    message: importing database uploaded on single-0
    observedGeneration: 1
    reason: Importing
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:34:25Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:34:25Z'
    message: importing database uploaded on single-0
    observedGeneration: 1
    reason: Importing
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    id: "2f63d616-552e-4601-a340-58d3089ef9a4-1"
    import:
      request:
        enableBroker: true
        upload: {}
      stage: Checking
    phase: Running
    replica: single-0
    startedAt: '2027-01-01T14:34:25Z'
  step: checking the backups
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  creationTimestamp: '2027-01-01T14:26:57Z'
  generation: 1
  name: billing
  namespace: default
  resourceVersion: "1121"
  uid: "97fc19ff-7a0f-46fd-9b10-90c06c6aeed5"
spec:
  serverRef:
    name: demo
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:26:57Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:26:57Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:26:57Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:26:57Z'
    message: in progress on demo-0
    observedGeneration: 1
    reason: Joining
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  progressPercent: 90
  step: copying database billing to the other replicas
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/import-reason: ''
  creationTimestamp: '2027-01-01T14:34:50Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: moved
  namespace: default
  resourceVersion: "6000"
  uid: "91b347bb-f12b-448f-b0cb-cfd4e5a780bf"
spec:
  importFrom:
    follow: true
    path: demo-a2zw2r/data/billing-0c95c7ec-57d64bdb/
    readAll: true
    source: old
  serverRef:
    name: single
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:34:50Z'
    message: 'database moved on single-0 has the backups up to 202701/20270101T142912.993Z_auffjclq_2.trn, which demo-1 finished at 2027-01-01 14:29:13 by its own clock; to open it: kubectl mssql database cutover single moved -n default'
    observedGeneration: 1
    reason: Following
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:34:50Z'
    message: 'database moved on single-0 has the backups up to 202701/20270101T142912.993Z_auffjclq_2.trn, which demo-1 finished at 2027-01-01 14:29:13 by its own clock; to open it: kubectl mssql database cutover single moved -n default'
    observedGeneration: 1
    reason: Following
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:34:50Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:34:50Z'
    message: 'database moved on single-0 has the backups up to 202701/20270101T142912.993Z_auffjclq_2.trn, which demo-1 finished at 2027-01-01 14:29:13 by its own clock; to open it: kubectl mssql database cutover single moved -n default'
    observedGeneration: 1
    reason: Following
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    bytes: 21523
    database: billing
    id: "91b347bb-f12b-448f-b0cb-cfd4e5a780bf-1"
    import:
      lastBackup:
        file: 202701/20270101T142912.993Z_auffjclq_2.trn
        finishedAt: '2027-01-01 14:29:13'
        lsn: "37000000001500001"
      request:
        follow: true
        path: demo-a2zw2r/data/billing-0c95c7ec-57d64bdb/
        readAll: true
        source: old
      server: demo-1
      stage: Following
    phase: Running
    replica: single-0
    startedAt: '2027-01-01T14:34:50Z'
    totalBytes: 21523
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  annotations:
    kubectl-mssql.io/restore-at: backup:before-rotation
  creationTimestamp: '2027-01-01T14:38:43Z'
  finalizers:
  - kubectl-mssql.io/database
  generation: 1
  name: orders-named
  namespace: default
  resourceVersion: "8322"
  uid: bd1aa5c1-a92f-4cd6-a6f8-76ee36085d5a
spec:
  joinMode: Manual
  name: orders_named
  restoreFrom:
    database: orders
    notBefore: '2027-01-01T14:32:52.12Z'
    pointInTime: backup:before-rotation
  serverRef:
    name: ledger
status:
  conditions:
  - lastTransitionTime: '2027-01-01T14:38:43Z'
    message: the restore is starting on ledger-1
    observedGeneration: 1
    reason: Restoring
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:38:43Z'
    message: the restore is starting on ledger-1
    observedGeneration: 1
    reason: Restoring
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:38:43Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:38:43Z'
    message: the restore is starting on ledger-1
    observedGeneration: 1
    reason: Restoring
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  restore:
    archive: ledger-flmgfc
    beside: true
    database: orders
    id: bd1aa5c1-a92f-4cd6-a6f8-76ee36085d5a-1
    phase: Running
    replica: ledger-1
    request:
      database: orders
      notBefore: '2027-01-01T14:32:52.12Z'
      pointInTime: backup:before-rotation
    startedAt: '2027-01-01T14:38:43Z'
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2027-01-01T14:27:00Z'
  finalizers:
  - kubectl-mssql.io/login
  generation: 1
  name: books
  namespace: default
  resourceVersion: "1911"
  uid: "6508e46b-62cc-45c6-b82b-d88bd9d0c963"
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
  - lastTransitionTime: '2027-01-01T14:29:02Z'
    message: 'cannot change the rights of login Books App in database orders: Unable to access database ''orders'' because it lacks a quorum of nodes for high availability. Try the operation again later. | Unable to access database ''orders'' because it lacks a quorum of nodes for high availability. Try the operation again later. (Msg 988)'
    observedGeneration: 1
    reason: StatementFailed
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:27:15Z'
    message: no change is in progress
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:29:02Z'
    message: 'cannot change the rights of login Books App in database orders: Unable to access database ''orders'' because it lacks a quorum of nodes for high availability. Try the operation again later. | Unable to access database ''orders'' because it lacks a quorum of nodes for high availability. Try the operation again later. (Msg 988)'
    observedGeneration: 1
    reason: StatementFailed
    status: 'True'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:29:02Z'
    message: 'cannot change the rights of login Books App in database orders: Unable to access database ''orders'' because it lacks a quorum of nodes for high availability. Try the operation again later. | Unable to access database ''orders'' because it lacks a quorum of nodes for high availability. Try the operation again later. (Msg 988)'
    observedGeneration: 1
    reason: StatementFailed
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  rights:
    databases:
    - name: billing
    granted:
    - database: billing
      user: true
    known: true
  sid: "8BECB5AC56FC1D8E9FA99D4D10C0D3EF"
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  creationTimestamp: '2027-01-01T14:32:00Z'
  generation: 1
  name: teller
  namespace: default
  resourceVersion: "3446"
  uid: "71692f28-26fb-47ff-b6e2-53b6819ae8ed"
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
  conditions:
  - lastTransitionTime: '2027-01-01T14:32:08Z'
    message: 'waiting for database orders in vault: a login of a contained group can use only databases that have joined it'
    observedGeneration: 1
    reason: WaitingForDatabase
    status: 'False'
    type: Ready
  - lastTransitionTime: '2027-01-01T14:32:00Z'
    message: 'waiting for database orders in vault: a login of a contained group can use only databases that have joined it'
    observedGeneration: 1
    reason: WaitingForDatabase
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2027-01-01T14:32:00Z'
    message: no failure is known
    observedGeneration: 1
    reason: AsExpected
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2027-01-01T14:32:00Z'
    message: 'waiting for database orders in vault: a login of a contained group can use only databases that have joined it'
    observedGeneration: 1
    reason: WaitingForDatabase
    status: 'True'
    type: Reconciling
  observedGeneration: 1
  rights:
    known: true
  sid: C77E23EA8F308B7536BD589EB6A62FDB
