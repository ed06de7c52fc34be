# shellcheck shell=bash disable=SC2154  # kube sets the variables.
# Unpacks the programs of a cluster below $tools. No package is installed, and no service starts.

download_tools() {
  apt-get update -q
  apt-get install -y -q --download-only --reinstall --no-install-recommends \
    -o Dir::Cache::archives="$tools/debs" containerd runc containernetworking-plugins iptables \
    conntrack busybox-static bash-static
  for deb in "$tools"/debs/*.deb; do dpkg -x "$deb" "$tools/debian"; done
  rm -r "$tools/debs"
  micromamba create -y -q -r "$tools/mamba" -p "$tools/conda" -c conda-forge \
    "kubernetes-server=$version" "kubernetes-node=$version" "kubernetes-client=$version" \
    kubernetes-helm etcd coredns
  rm -rf "$tools/mamba"
}

install_tools() {
  [ ! -e "$tools/ready" ] || return 0
  mkdir -p "$tools/debs/partial" "$tools/debian" "$tools/bin"
  say "installing into $tools"
  # In a condition, or before ||, `set -e` would not apply to the function's commands.
  download_tools >"$home/install.log" 2>&1 &
  wait $! || { tail "$home/install.log" >&2; fail "installation failed"; }
  for name in ip{,6}tables{,-save,-restore}; do
    ln -sf "$tools/debian/usr/sbin/xtables-nft-multi" "$tools/bin/$name"
  done
  for name in kube{ctl,let,-apiserver,-controller-manager,-scheduler,-proxy} helm etcd coredns; do
    ln -sf "$tools/conda/bin/$name" "$tools/bin/$name"
  done
  make_pause_image
  touch "$tools/ready"
}

make_pause_image() {
  local work=$tools/pause
  mkdir -p "$work"
  gcc -static -Os -o "$work/pause" -x c - <<'C'
#include <signal.h>
#include <unistd.h>
static void stop(int signal) { _exit(0); }
int main(void) {
  signal(SIGTERM, stop);
  signal(SIGINT, stop);
  signal(SIGCHLD, SIG_IGN);
  for (;;) pause();
}
C
  tar -C "$work" -cf "$work/layer.tar" pause
  cat >"$work/config.json" <<JSON
{"architecture": "$(dpkg --print-architecture)", "os": "linux",
 "config": {"Entrypoint": ["/pause"], "User": "65535:65535"},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum <"$work/layer.tar" | cut -c-64)"]}}
JSON
  echo '[{"Config": "config.json", "RepoTags": ["pause:1"], "Layers": ["layer.tar"]}]' \
    >"$work/manifest.json"
  tar -C "$work" -cf "$tools/pause.tar" manifest.json config.json layer.tar
  rm -r "$work"
}

set_environment() {
  local libraries
  libraries=$tools/debian/usr/lib/$(uname -m)-linux-gnu
  export PATH=$tools/bin:$tools/debian/usr/bin:$tools/debian/usr/sbin:$PATH
  export LD_LIBRARY_PATH=$libraries XTABLES_LIBDIR=$libraries/xtables
  export KUBECONFIG=$state/admin.conf KUBECACHEDIR=$state/cache CONTAINERD_NAMESPACE=k8s.io
  export HELM_CACHE_HOME=$state/helm HELM_CONFIG_HOME=$state/helm HELM_DATA_HOME=$state/helm
  unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
}
