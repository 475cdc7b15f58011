# shellcheck shell=bash
# Sourced by scripts once their downloads are done: from here on no command goes through the user's proxy, or to the user's cluster.
unset KUBECONFIG KUBERNETES_MASTER {HTTP,HTTPS,ALL}_PROXY {http,https,all}_proxy
