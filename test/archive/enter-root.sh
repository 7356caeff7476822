#!/bin/sh
# Usage: unshare --user --map-root-user --mount enter-root.sh ROOT QEMU COMMAND...
# Runs COMMAND in ROOT, where /opt is read-only. QEMU is the path of the emulator for arm64 programs, or empty.
# Every step uses exec, so COMMAND keeps this script's process ID.
set -eu
root=$1 qemu=$2
shift 2
mount --rbind /dev "$root/dev"
mount --rbind /proc "$root/proc"
mount --bind -o ro "$root/opt" "$root/opt"
if [ -n "$qemu" ]; then
  # This binfmt_misc instance belongs to the user namespace (Linux 6.7 and later). On older kernels, the mount fails.
  mount -t binfmt_misc none "$root/binfmt"
  # Match the ELF header's machine field (offset 18). F opens the emulator now, so that it need not exist in ROOT.
  printf '%s' ":arm64:M:18:\\xb7\\x00::$qemu:F" >"$root/binfmt/register"
fi
exec env -i PATH=/usr/bin:/bin "$(command -v chroot)" "$root" "$@"
