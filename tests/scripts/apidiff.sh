#!/usr/bin/env bash
# Fails if a Go program that compiles against a release may not compile against this checkout.
# Usage: tests/scripts/apidiff.sh [COMMIT]. The default is the last release in tests/released/README.md.
set -euo pipefail
cd "$(dirname "$0")/../.."

release=${1:-$(awk -F ' *[|] *' '$3 ~ /^[0-9.]+$/ { commit = $4 } END { print commit }' tests/released/README.md)}

# Of pkg/backup, only the types that api/v1alpha1 exposes are promised, with their fields, methods and constants.
exposed='Azure|Keep|Location|Mode[[:alnum:]]*|Policy|S3|Sleeps?'

# The changelog names these removals.
removed='backup.Policy.GivenUpArchive|(ReportedFinding|ForceOffer|SetupStatus|FencedReplica).TextDigest'
removed+='|CurrentBlock.(Command|Remedy)|RequestedBackupStatus.OlderReplicas|ClosureStatus.Unchecked'

if ! git cat-file -e "$release^{commit}" 2>/dev/null; then
  echo "error: commit $release is not in this clone; get the whole history with git fetch --unshallow" >&2
  exit 1
fi

export CGO_ENABLED=0 GOFLAGS="${GOFLAGS:-} -trimpath"
apidiff=$(go tool -modfile=tools.mod -n apidiff)

released=$(mktemp -d)
trap 'rm -rf "$released"' EXIT
git archive "$release" go.mod go.sum api pkg | tar -x -C "$released"

# breaks_in PACKAGE prints a line for each incompatible change, such as "- Policy.Zone: removed".
breaks_in() {
  (cd "$released" && "$apidiff" -w exports "$1") && "$apidiff" -incompatible "$released/exports" "$1"
}

breaks=$(breaks_in ./api/v1alpha1 && breaks_in ./pkg/backup | sed -En "s/^- ([(*]*($exposed)[).:])/- backup.\1/p")
breaks=$(sed -E "/^- ($removed): removed$/d" <<<"$breaks")
if [ -n "$breaks" ]; then
  printf 'error: these changes break Go programs that use api/v1alpha1 of %s:\n%s\n' "$release" "$breaks" >&2
  echo "hint:  keep the old name beside the new one; a struct stays comparable if a new list is behind a pointer" >&2
  exit 1
fi

echo "api/v1alpha1 is compatible with $release"
