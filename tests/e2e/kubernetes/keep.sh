# shellcheck shell=bash
# What the first process of the cluster and those of its nodes have in common.

export GOGC=400  # the programs of Kubernetes then spend less CPU time on garbage collection

# keep PROGRAM LOG: runs it, and again a second after its end.
keep() {
  while :; do
    "$1" >>"$2" 2>&1 </dev/null || true
    sleep 1
  done &
}

# The first process must not end, and buries those whose parent has.
stay() {
  trap : TERM INT
  while :; do wait -n || sleep 1; done
}
