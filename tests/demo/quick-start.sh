#!/usr/bin/env bash
# `make quick-start`: runs each command of the quick start that follows a prompt, and writes its output below it.
set -euo pipefail
cd "$(dirname "$0")/../.."

page=docs/getting-started.md
work=$(mktemp -d)
export CLUSTER=local
trap 'make demo-down >&2; rm -rf "$work"' EXIT
. tests/support/isolate/env.sh
unset MAKEFLAGS MAKELEVEL SQLSERVER_IMAGE ACCEPT_EULA

# on_terminal prints what a command leaves on a terminal of 100 columns without color. A spinner ends with a carriage
# return, and is dropped.
on_terminal() {
  NO_COLOR=1 SHELL=bash script --quiet --return --command "stty cols 100 -onlcr; $1 </dev/null" /dev/null </dev/null |
    sed -E 's/.*\r//; s/\x1b\[[0-9;?]*[A-Za-z]//g'
}

record() {
  on_terminal "$1" >"$work/output" || { cat "$work/output" >&2 && echo "error: this has failed: $1" >&2 && exit 1; }

  if [ "$1" = "make demo" ]; then
    eval "$(grep '^  export ' "$work/output")"
    sed -n '/^== /p; /^Try next/,/^  export /{s/^Try/\nTry/; p}' "$work/output" | sed "s|$PWD|~/kubectl-mssql|g; s|$HOME|~|g"
  else
    cat "$work/output"
  fi
}

is_old_output=false
while IFS= read -r line; do
  [ "$line" != '```' ] || is_old_output=false
  $is_old_output || printf '%s\n' "$line"

  if [[ $line == '$ '* ]]; then
    record "${line#'$ '}"
    is_old_output=true
  fi
done <"$page" >"$work/page"

cp "$work/page" "$page"
