# shellcheck shell=bash disable=SC2034
# What the examples' `run` scripts source, from the root of the checkout: installs, builds, starts
# three masters and two nodes with the examples' images. With TROUPE=PROGRAM no package is installed
# and nothing is built. It leaves `troupe` (the command), `data`, `kubectl`, `set_path` and KUBECONFIG.
root=$PWD
data=${TROUPE_DATA_DIR:-$HOME/.troupe}
fail() { echo "$0: $*" >&2; exit 1; }
say() { printf '\n\033[1m%s\033[0m\n' "$*"; }

now_ms() { echo $(($(date +%s%N) / 1000000)); }

[ "$(id -u)" = 0 ] || fail "real containers need root: run it as root"

program=${TROUPE:-$root/build/release/troupe}
if [ -z "${TROUPE:-}" ]; then
  say "1. Packages and build (minutes, the first time)"
  scripts/install-packages --no-console
fi
kubectl=$(scripts/install-kubectl)
set_path=
if [ "$kubectl" != "$(command -v kubectl)" ]; then
  set_path=" PATH=${kubectl%/*}:\$PATH"
  PATH=${kubectl%/*}:$PATH
  hash -r
fi
if [ -z "${TROUPE:-}" ]; then
  (scripts/install-packages --build-only && console/install) >/dev/null & # npm's many packages come while C++ compiles
  TROUPE_CONSOLE=no scripts/build release troupe -- -DTROUPE_TESTS=OFF
  if wait $!; then scripts/build release troupe; fi
fi
troupe=("$program" --data-dir "$data")

say "2. Three masters, two nodes"
began=$(now_ms)
KUBECONFIG=$("${troupe[@]}" up --masters 3 --nodes 2 --detach)
export KUBECONFIG
echo "ready after $(($(now_ms) - began)) ms"
kubectl get nodes -o wide
"${troupe[@]}" status | sed -n 1,8p
examples/images/build build/images >/dev/null
"${troupe[@]}" image build/images/*.tar
