#!/bin/sh
# Builds and runs the demo or the smoke test. Usage: tests/support/sandbox/run.sh LDFLAGS demo|smoke up|down
# What can be refused without Go is refused here, before minutes of compiling.
set -eu
ldflags=$1 name=$2 verb=$3
cd "$(dirname "$0")/../../.."

refuse() {
  printf 'error: %s\nhint:  %s\n' "$1" "$2" >&2
  exit 2
}

# Without CLUSTER, down goes where up has been.
if [ -z "${CLUSTER:-}" ] && [ "$verb" = down ] && [ -f "bin/sandbox/$name.cluster" ]; then
  CLUSTER=$(cat "bin/sandbox/$name.cluster")
fi
if [ "$name" = demo ]; then : "${CLUSTER:=local}"; else : "${CLUSTER:=kind}"; fi
export CLUSTER

target=$name registry=' REGISTRY=registry.example.com/team'
[ "$verb" = up ] || target=$name-down registry=''
on_current="on the cluster of your current context: make $target CLUSTER=current$registry"
elsewhere="with Docker: make $target CLUSTER=kind
       $on_current"

case $CLUSTER in
current) ;;
local | kind)
  # The simulated server is a Go program, which also runs on arm64.
  case $(uname -m)/${SQLSERVER_IMAGE:-} in
  x86_64/* | amd64/* | arm64/ | aarch64/) ;;
  *) refuse "SQL Server needs amd64 nodes, and CLUSTER=$CLUSTER would run them on this $(uname -m) machine" "$on_current" ;;
  esac
  ;;
*) refuse "CLUSTER=$CLUSTER is no kind of cluster" "use CLUSTER=local, CLUSTER=kind or CLUSTER=current" ;;
esac
if [ "$CLUSTER" = local ] && { [ "$(uname -s)" != Linux ] || [ "$(id -u)" != 0 ]; }; then
  refuse "the local cluster needs root on Debian or Ubuntu" "$elsewhere"
fi
if [ "$verb" = up ] && [ -n "${SQLSERVER_IMAGE:-}" ]; then
  case ${ACCEPT_EULA:-} in
  Y | y) ;;
  *) refuse "SQLSERVER_IMAGE runs only if you accept Microsoft's license terms for SQL Server" \
    "read https://go.microsoft.com/fwlink/?LinkId=746388, and add ACCEPT_EULA=Y if you do" ;;
  esac
fi
if [ "$CLUSTER" = kind ] && ! docker info >/dev/null 2>&1; then
  refuse "CLUSTER=kind needs Docker, and \"docker info\" fails" "start Docker; or $on_current"
fi
command -v go >/dev/null || refuse "Go is not installed" "install version $(awk '$1=="go"{print $2}' go.mod) or newer: https://go.dev/dl"

# compile builds packages into a folder, and counts those that go build names. With fewer garbage collections, the compiler is faster.
compile() {
  { CGO_ENABLED=0 GOGC=400 GOMEMLIMIT=1GiB go build -v -trimpath -gcflags "$(go list -m)/pkg/c...=-l" -ldflags "$ldflags" -o "$@" 2>&1 || echo failed; } | {
    count=0
    while IFS= read -r line; do
      case $line in
      failed) exit 1 ;;
      *[[:space:]:]*) printf '%s\n' "$line" >&2 ;;
      *)
        count=$((count + 1))
        [ $((count % 100)) != 0 ] || echo "  $count of at most $total packages" >&2
        ;;
      esac
    done
  }
}

# compile_with_progress FOLDER WHAT PACKAGE… also downloads the modules. If that fails, the build says why.
compile_with_progress() {
  folder=$1
  echo "Compiling $2; the first time takes some minutes" >&2
  shift 2

  total=$(CGO_ENABLED=0 go list -deps "$@" 2>/dev/null | awk 'END {print NR}')
  compile "$folder/" "$@"
}

if [ "$CLUSTER" != local ]; then
  compile_with_progress bin "the plugin" ./cmd/kubectl-mssql
  compile bin/sandbox/ "./tests/$name"
  exec "bin/sandbox/$name" "$verb" --ldflags "$ldflags"
fi

# On the local cluster, this machine's programs are also those of the images. One run of the compiler builds them all,
# so that no core is idle while one is linked, and it puts them where the sandbox looks for those of the images.
built=bin/sandbox/linux
mkdir -p $built

compile_programs() {
  # A plugin that make build has linked is not linked again.
  [ ! -f bin/kubectl-mssql ] || ln -f bin/kubectl-mssql $built/
  compile_with_progress $built "the plugin and the program that starts and stops the $name" ./cmd/kubectl-mssql "./tests/$name" "$@"
  ln -f $built/kubectl-mssql bin/
}

if [ "$verb" = down ]; then
  compile_programs
  exec "$built/$name" down --ldflags "$ldflags"
fi

install_packages() { tests/scripts/deps.sh --cluster || refuse "the local cluster needs Debian's packages" "$elsewhere"; }

# finish_jobs runs after a failure or an interrupt. It stops the start of the cluster, but lets apt come to its end.
finish_jobs() {
  if [ -n "$cluster_job" ]; then
    kill "$cluster_job" 2>/dev/null || true
    echo "The same command continues, and make $name-down CLUSTER=local removes what has started." >&2
  fi
  wait
}

cluster_job=''
trap finish_jobs EXIT
trap 'exit 130' HUP INT TERM

# Packages are installed while the cluster's program compiles. Without apt, missing ones are refused at once.
command -v apt-get >/dev/null || install_packages
install_packages &
packages_job=$!
compile_with_progress bin "the local cluster" ./tests/support/cluster/cmd/cluster
wait $packages_job

# The cluster is downloaded while the rest compiles, and that of the demo also starts.
cluster_verb=build cluster_is_up=false
if [ "$name" = demo ]; then
  cluster_verb=up cluster_is_up=true
  printf local >bin/sandbox/demo.cluster
fi
bin/cluster --no-sidecars $cluster_verb &
cluster_job=$!

set -- ./tests/support/stores/cmd/s3
[ -n "${SQLSERVER_IMAGE:-}" ] || set -- "$@" ./tests/mssqlsim/cmd/sqlservr ./tests/mssqlsim/cmd/sqlcmd
compile_programs "$@"

wait $cluster_job
exec "$built/$name" up --ldflags "$ldflags" --cluster-is-up=$cluster_is_up
