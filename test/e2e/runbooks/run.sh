#!/bin/bash
# Usage: run.sh RUNBOOK. Runs each line of a runbook in one shell, and prints it with its output and status.
# It uses etcd's default ports, so it must run in a network namespace of its own.
ip link set lo up || exit

# Usage: member NUMBER FLAGS... Starts a member in the background. Member 0 has the default ports.
member() {
  local prefix=${1#0}
  local client=http://127.0.0.1:${prefix}2379
  local peer=http://127.0.0.1:${prefix}2380
  etcd --name "m$1" --listen-client-urls "$client" --advertise-client-urls "$client" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --unsafe-no-fsync "${@:2}" >>"m$1.log" 2>&1 &
  pids[$1]=$!
}

stop() {
  kill "${pids[$1]}"
  wait "${pids[$1]}"
  return 0
}

# Repeats a command until it succeeds, and prints only the output of that attempt.
retry() {
  local output
  local deadline=$((SECONDS + 120))
  until output=$("$@"); do
    ((SECONDS < deadline)) || return 1
    sleep 0.2
  done
  echo "$output"
}

ready() {
  retry etcdctl "$@" endpoint health >/dev/null
}

while IFS= read -r -u 3 line; do
  [[ -z $line || $line == \#* ]] && continue
  echo "\$ $line"
  eval "$line" </dev/null
  echo "[status $?]"
done 3<"$1"
