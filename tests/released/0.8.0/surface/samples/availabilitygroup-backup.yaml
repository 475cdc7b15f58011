# Three replicas that back up to an S3 bucket. Apart from the image, the store and ifArchiveExists, these are the defaults. A change of spec.backup restarts nothing.
# Before it: kubectl create secret generic s3-keys -n default --from-literal=AWS_ACCESS_KEY_ID=KEY --from-literal=AWS_SECRET_ACCESS_KEY=SECRET
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerAvailabilityGroup
metadata:
  name: ledger
  namespace: default
spec:
  acceptEula: "Y"    # keep the quotes: without them, YAML reads Y as true
  image: mcr.microsoft.com/mssql/server:2025-CU11-ubuntu-24.04
  replicas: [{}, {}, {}]
  backup:
    store:
      s3:
        bucket: sql
        endpoint: https://s3.example.com:9000    # leave it out for Amazon S3
        prefix: prod
        credentialsSecretRef: {name: s3-keys}    # not ledger-backup: the operator uses that name
    ifArchiveExists: Restore                     # after the loss of the cluster, this manifest brings the data back
    # recoveryKeySecretRef: {name: ledger-key}   # your own key, in place of the Secret ledger-recovery that you must save
    fullSchedule: "0 1 * * 0"
    differentialSchedule: "0 1 * * 1-6"
    logIntervalSeconds: 300                      # about this much can be lost with the whole cluster
    retentionDays: 30
    # keep: {weekly: 8, monthly: 84}             # also keep the first full backup of each week and month
