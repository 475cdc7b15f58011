# A second copy of the backups, made with rclone: docs/tasks/disaster-recovery.md. The source's key only has to list and read.
# Before it: kubectl create secret generic copy-from -n default --from-literal=AWS_ACCESS_KEY_ID=KEY --from-literal=AWS_SECRET_ACCESS_KEY=SECRET
# Before it: kubectl create secret generic copy-to -n default --from-literal=AWS_ACCESS_KEY_ID=KEY --from-literal=AWS_SECRET_ACCESS_KEY=SECRET
apiVersion: batch/v1
kind: CronJob
metadata:
  name: backup-copy
  namespace: default
spec:
  schedule: "17 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      # Less than retentionDays, so that the source keeps the newest backups that a run has listed. The next run continues.
      activeDeadlineSeconds: 82800
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          # On OpenShift, remove runAsUser and runAsGroup.
          securityContext: {runAsUser: 10001, runAsGroup: 10001, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
          volumes: [{name: tmp, emptyDir: {}}]
          containers:
            - name: rclone
              image: docker.io/rclone/rclone:1.73.3@sha256:66af24d7c8809af336dc16068149257cf447c80f8c60aa9f5679153f42017b85
              securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
              volumeMounts: [{name: tmp, mountPath: /tmp}]
              resources:
                requests: {cpu: 100m, memory: 256Mi}
                limits: {memory: 2Gi}
              env:
                - {name: FROM, value: "source:sql-backups/prod"}    # the bucket and prefix of spec.backup.store
                - {name: TO, value: "copy:sql-backups-copy/prod"}
                - {name: KEEP_DAYS, value: "45"}                    # how long you have to notice a damaged source
                # The two stores. https://rclone.org/s3/ has the providers and their settings, such as REGION.
                - {name: RCLONE_CONFIG_SOURCE_TYPE, value: s3}
                - {name: RCLONE_CONFIG_SOURCE_PROVIDER, value: Other}
                - {name: RCLONE_CONFIG_SOURCE_ENDPOINT, value: "https://s3.example.com:9000"}
                - name: RCLONE_CONFIG_SOURCE_ACCESS_KEY_ID
                  valueFrom: {secretKeyRef: {name: copy-from, key: AWS_ACCESS_KEY_ID}}
                - name: RCLONE_CONFIG_SOURCE_SECRET_ACCESS_KEY
                  valueFrom: {secretKeyRef: {name: copy-from, key: AWS_SECRET_ACCESS_KEY}}
                - {name: RCLONE_CONFIG_COPY_TYPE, value: s3}
                - {name: RCLONE_CONFIG_COPY_PROVIDER, value: Other}
                - {name: RCLONE_CONFIG_COPY_ENDPOINT, value: "https://s3.elsewhere.example.com"}
                - name: RCLONE_CONFIG_COPY_ACCESS_KEY_ID
                  valueFrom: {secretKeyRef: {name: copy-to, key: AWS_ACCESS_KEY_ID}}
                - name: RCLONE_CONFIG_COPY_SECRET_ACCESS_KEY
                  valueFrom: {secretKeyRef: {name: copy-to, key: AWS_SECRET_ACCESS_KEY}}
                - {name: RCLONE_CONFIG, value: /dev/null}
                - {name: RCLONE_S3_NO_CHECK_BUCKET, value: "true"}
                # Object Lock demands a checksum. For a larger file, rclone has one only if it uploads in parts.
                # Change this to "0" if the copy has Object Lock and the source has SSE-KMS.
                - {name: RCLONE_S3_UPLOAD_CUTOFF, value: 16M}
                # If the source has SSE-KMS, whose ETags are no checksums:
                # - {name: RCLONE_CONFIG_SOURCE_SERVER_SIDE_ENCRYPTION, value: "aws:kms"}
                # If the copy has SSE-KMS. Without the second line, AWS takes its own key instead of the bucket's.
                # - {name: RCLONE_CONFIG_COPY_SERVER_SIDE_ENCRYPTION, value: "aws:kms"}
                # - {name: RCLONE_CONFIG_COPY_SSE_KMS_KEY_ID, value: "KEY_ARN"}
              command:
                - sh
                - -c
                - |
                  set -eu -o pipefail
                  cd "$(mktemp -d)"

                  fail() { echo "error: $*" >&2; exit 1; }

                  # list prints PATH;SIZE for each object. An object's age counts from its arrival in the store.
                  list() { rclone lsf --recursive --files-only --format ps --use-server-modtime "$@"; }

                  delete_from_copy() { [ ! -s "$1" ] || rclone delete "$TO" --files-from-raw "$1" --no-traverse; }

                  # 1. List the source. Backups continue meanwhile, so each kind of object is listed before those that it needs.
                  list "$FROM" --include '/*/named/*.json' >names
                  list "$FROM" --include '/*/catalog/**.json' >manifests
                  list "$FROM" --include '/*/data/**.{bak,trn}' >files
                  list "$FROM" --include '/*/archive.json' --include '/*/origin.json' --include '/*/RESTORE.txt' \
                    --include '/*/terms/*.json' --include '/*/server/*.json' >records
                  cat names manifests files records >source
                  [ -s manifests ] || fail "$FROM has no backups, so the copy stays as it is; check the bucket and the prefix"

                  # 2. A named backup stays until the date that the copy has for it, whatever happens to the source.
                  mkdir named
                  touch kept expired unreadable
                  rclone copy "$TO" named --include '/*/named/*.json'
                  (cd named && find . -type f | cut -c 3-) | while read -r name; do
                    if ! last_day=$(grep -o '"keepUntil": *"[0-9][0-9-]*' "named/$name" | tr -dc 0-9); then
                      echo "$name" >>unreadable
                    elif [ "$last_day" -lt "$(date -u +%Y%m%d)" ]; then
                      echo "$name" >>expired
                    else
                      grep -o '"catalog/[^"]*' "named/$name" | sed "s|^\"|${name%%/*}/|" >>kept
                    fi
                  done
                  delete_from_copy expired

                  # 3. Copy what is new, each kind of object after those that it needs. Nothing is ever overwritten.
                  list "$TO" >copied
                  for kind in records files manifests names; do
                    awk -F ';' 'FILENAME == "copied" { has[$1] = 1; next } !($1 in has) { print $1 }' copied "$kind" >new
                    [ ! -s new ] || rclone copy "$FROM" "$TO" --files-from-raw new --no-traverse --ignore-existing
                    echo "$kind: $(wc -l <new) new"
                  done

                  # 4. Stop at signs of damage. No object ever changes, except that a released name can be used again.
                  awk -F ';' 'FILENAME == "copied" { size[$1] = $2; next } ($1 in size) && size[$1] != $2 { print $1 }' \
                    copied records files manifests >changed
                  [ ! -s changed ] || fail "no backup is deleted, because the source has changed objects such as $(head -n 1 changed); put them back from the copy"
                  [ ! -s unreadable ] || fail "no backup is deleted, because $(head -n 1 unreadable) is damaged in the copy; delete it there"

                  # 5. Delete a backup only if the source no longer has it, no name keeps it, and both it and a later full backup have
                  # been in the copy for KEEP_DAYS. A database of which the source has no full backup keeps everything.
                  # A copy-only backup is the base of no differential, so it counts only where there is no other, as for master.
                  list "$TO" --min-age "${KEEP_DAYS}d" >old
                  awk -F ';' '
                    {
                      # The paths are ARCHIVE/catalog/DB/KIND/END_ID_EPOCH_FLAGS_... and ARCHIVE/data/DB/MONTH/END_ID_...
                      split($1, path, "/")
                      split(path[5], name, "_")
                      database = path[1] "/" path[3]
                      backup = database "/" name[1] "_" name[2]
                      is_file = path[2] == "data"
                      is_manifest = path[2] == "catalog"
                      is_full = is_manifest && name[4] ~ /^F[^x]*$/
                      is_base = is_full && name[4] !~ /c/
                    }
                    !is_file && !is_manifest { next }
                    step == "needed" { needed[backup] = 1 }
                    FILENAME == "source" && is_full { in_source[database] = 1 }
                    step == "bases" && is_base { has_base[database] = 1 }
                    step == "files" && is_file { has_file[backup] = 1 }
                    { can_start = (database in has_base) ? is_base : is_full }
                    step == "fulls" && can_start && (backup in has_file) && name[1] > start[database] { start[database] = name[1] }
                    step == "choose" && (database in in_source) && !(backup in needed) && name[1] < start[database] {
                      print $1 >(is_file ? "old-files" : "old-manifests")
                    }
                  ' step=needed kept source step=bases copied manifests step=files old step=fulls old step=choose old
                  delete_from_copy old-manifests
                  delete_from_copy old-files
