#!/bin/sh
# Runs a test program, and once more if the race detector itself has crashed. Usage: go test -race -exec tests/scripts/race.sh
#
# In tests with testing/synctest, the detector now and then fails one of its own assertions
# (https://github.com/golang/go/issues/78156), or has a segmentation fault while the runtime starts a timer.
# A run in which a test has failed or a race was found is never repeated.
set -u
output=$(mktemp)
trap 'rm -f "$output"' EXIT

has_detector_crashed() {
  grep -q '^ThreadSanitizer: CHECK failed' "$output" ||
    grep -A 10 '^SIGSEGV: ' "$output" | grep -Fq 'runtime.(*timer).modify'
}

"$@" >"$output" 2>&1
status=$?
cat "$output"

if [ "$status" != 0 ] && has_detector_crashed && ! grep -Eq -e '--- FAIL|WARNING: DATA RACE|^panic: ' "$output"; then
  echo "The race detector has crashed, so the tests run once more."
  "$@"
  status=$?
fi

exit "$status"
