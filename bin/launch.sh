# Read by the programs beside it, which say `here` (their own path), `program` and, of a server, `serves=yes`.
# Becomes the program itself (exec): a signal sent to this pid reaches it.
root=${here%/bin/*}

# The pinned Node where set-up has installed it, else the machine's.
for node in "$root"/runtime/node_modules/node-*/bin/node; do [ -x "$node" ] || node=; done
if [ -z "$node" ]; then
  node=node
  # etcdctl checks the version itself, which saves it a process.
  if [ "$program" != etcdctl ] || ! command -v node >/dev/null; then
    version=$(node --version 2>/dev/null)
    case $version in
      v20.19.* | v20.[2-9]?.* | v22.1[2-9].* | v22.[2-9]?.* | v2[3-9].* | v[3-9]?.*) ;;
      *)
        echo "$program: needs Node 20.19, 22.12 or newer; this machine has ${version:-none}" >&2
        exit 1
        ;;
    esac
  fi
fi

# A release brings a library that Node needs and a bare Debian does not have.
[ -d "$root/lib" ] && export LD_LIBRARY_PATH="$root/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"

# Made of the sources (tools/package); where there are newer ones, as in a clone somebody works on, they run.
main=$root/dist/$program.js
if [ -d "$root/src" ] && [ -n "$QUORATE_UNBUNDLED$([ -e "$main" ] || echo none)$(
  find "$root/src" -newer "$root/dist/package.json" ! -name '*.test.ts' 2>/dev/null | head -n 1
)" ]; then
  main=$root/src/cli/$program/main.ts
  if [ ! -d "$root/node_modules" ] || [ "$node" = node ]; then
    echo "$program: this clone is not set up yet; run: node '$root/tools/setup.mjs'" >&2
    exit 1
  fi
fi

# Compiled code is kept beside the program, or where this user may write.
cache=$NODE_COMPILE_CACHE
if [ -z "$cache" ]; then
  if [ -w "$root" ]; then
    cache=$root/.cache/compile
  elif [ -n "$HOME" ]; then
    cache=${XDG_CACHE_HOME:-$HOME/.cache}/quorate
  fi
fi

if [ "$main" = "$root/dist/etcdctl.js" ]; then
  # Node 20 spends 100 ms on these certificates at every start. etcdctl reads them when it needs them.
  export QUORATE_CODE_CACHE="$cache" QUORATE_EXTRA_CA_CERTS="$NODE_EXTRA_CA_CERTS"
  unset NODE_EXTRA_CA_CERTS
  exec "$node" "$main" "$@"
fi
[ -n "$cache" ] && export NODE_COMPILE_CACHE="$cache"

set -- "$main" "$@"
if [ -n "$serves" ]; then
  # Node gives signals that were ignored at its start their default back. nohup means them to stay ignored.
  if [ -r /proc/self/status ]; then
    while read -r field value; do
      [ "$field" = SigIgn: ] && export QUORATE_SIGNALS_IGNORED="$value" && break
    done </proc/self/status
  fi
  # Collecting young garbage with helpers costs more processor than it saves time here: 7 % of a put.
  # Most other flags of V8 would slow Node's start; src/cli/etcd/tune-v8.ts sets such a flag later.
  set -- --no-parallel-scavenge "$@"
  # Left alone, V8 lets the young generation grow to 64 MiB. This size trades pauses against memory
  # (docs/adr/0030-short-paths.md). NODE_OPTIONS may set another.
  case $NODE_OPTIONS in
    *semi?space*) ;;
    *) set -- --max-semi-space-size=16 "$@" ;;
  esac
  # SIGUSR1 opens no debugger: any local user could run code in the server through it. Older Nodes have no
  # such flag; there the program takes the signal (src/cli/etcd/ignored-signals.ts).
  case $version in
    v20.* | v22.1[23].* | v23.[0-6].*) ;;
    *) set -- --disable-sigusr1 "$@" ;;
  esac
fi
exec "$node" --disable-warning=ExperimentalWarning "$@"
