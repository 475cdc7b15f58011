#!/usr/bin/env bash
# `make test-all` and `make test-release`: suites one after the other, and then one table.
# Usage: tests/scripts/all.sh [SECTION [SEEDS_PER_CLASS]]
#
# A suite is a line in a section of tests/scripts/suites.txt, and is run by make. A failure does not end the run. Results,
# logs and reports stay in bin/test-SECTION/COMMIT, so that a second run on the same commit runs only what has not passed.
set -euo pipefail -o noglob
cd "$(dirname "$0")/../.."

section=${1:-all}
seeds_per_class=${2:-1000}

commit=$(git rev-parse --short HEAD)
results=bin/test-$section/$commit

# A result counts for a commit. One with changes on top of it is not used again. A suite writes the excluded page.
if [ -n "$(git status --porcelain -- . ':!docs/contributing/safety-rules.md')" ]; then
  commit="$commit with uncommitted changes"
  results=bin/test-$section/uncommitted
fi

# Each commit has seeds of its own, in the range that has every ingredient, so a resumed run has the same ones.
first_seed=$((200000000001 + 0x$(git rev-parse HEAD | cut -c1-6) * 1000))
seeds=${SEEDS:-$first_seed..$((first_seed + seeds_per_class - 1))}

if ! [[ $seeds =~ ^[0-9]+(\.\.[0-9]+)?(,[0-9]+(\.\.[0-9]+)?)*$ ]]; then
  echo "error: SEEDS=$seeds is no list of seeds; write it as 1..1000 or 7,9" >&2
  exit 2
fi

lines_of_section() {
  awk -v wanted="[$section]" '/^\[/ { heading = $0; next } heading == wanted && !/^(#|$)/' tests/scripts/suites.txt
}

suites=$(lines_of_section | sed "s/@SEEDS@/$seeds/" | grep -E -- "${ONLY:-.}") || {
  echo "error: no line under [$section] in tests/scripts/suites.txt matches ONLY=${ONLY:-}" >&2
  exit 2
}

# attempts_of SUITE prints the name of the file that has a line for each attempt: its result and its seconds.
attempts_of() { echo "$results/$(printf %s "$1" | tr -c '[:alnum:]=.-' _)"; }

last_result() { tail -n 1 "$(attempts_of "$1")" 2>/dev/null | cut -d ' ' -f 1; }

run() {
  local suite=$1 attempts log result=ok start=$SECONDS
  attempts=$(attempts_of "$suite")
  touch "$attempts"
  log=$attempts.$(($(wc -l <"$attempts") + 1)).log

  echo "== make $suite: running since $(date +%H:%M), with its output in $log"
  # shellcheck disable=SC2086 # a target and its variables
  make $suite </dev/null >"$log" 2>&1 || result=FAILED

  # Go reports success if PART matches no test, as after a test was renamed.
  if [[ $suite == *PART=* ]] && grep -q 'no tests to run' "$log"; then result=FAILED; fi

  # The next end-to-end suite would delete the reports of this one.
  if [[ $suite == e2e* && $result = FAILED && -d bin/e2e-reports ]]; then mv bin/e2e-reports "${log%.log}.reports"; fi

  echo "$result $((SECONDS - start))" >>"$attempts"
  [ "$result" = ok ] || tail -n 20 "$log"
  echo "== make $suite: $result"
}

print_table() {
  local suite attempts
  printf '\nResults for %s with the SIMULATED SQL Server; logs are in %s\n' "$commit" "$results"
  printf '%-7s %-7s %7s  %s\n' first last elapsed suite

  while read -r suite; do
    attempts=$(attempts_of "$suite")
    [ -s "$attempts" ] || attempts=/dev/null

    awk -v suite="$suite" '
      NR == 1 { first = $1 }
      { last = $1; elapsed = sprintf("%d:%02d", $2 / 60, $2 % 60) }
      END { printf "%-7s %-7s %7s  %s\n", NR ? first : "-", NR ? last : "not run", elapsed, suite }' "$attempts"
  done <<<"$suites"
}

# A suite counts only in full, so these variables of the Makefile must not narrow it.
unset MAKEFLAGS PART CLUSTER SQLSERVER_IMAGE ACCEPT_EULA REST KEEP RULES TRIES FIRST

[ "$results" != "bin/test-$section/uncommitted" ] || rm -rf "$results"
mkdir -p "$results"
trap print_table EXIT
# An interrupted suite has no result.
trap 'exit 130' INT TERM

status=0
while read -r suite; do
  [ "$(last_result "$suite")" = ok ] || run "$suite"
  [ "$(last_result "$suite")" = ok ] || status=1
done <<<"$suites"

exit "$status"
