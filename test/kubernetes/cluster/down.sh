#!/usr/bin/env bash
# Stops the cluster and deletes its data. Tools, images and logs are kept.
# shellcheck source-path=SCRIPTDIR source=environment.sh
. "$(dirname "$0")/environment.sh"
require_host

# Killing the init process removes the namespaces, with all their processes, mounts and links.
kill_init() {
  local pid
  if pid=$(init_pid); then kill -KILL "$pid"; fi
}

# Fails while the cgroup has processes. The kill is repeated in case an interrupted up.sh was still creating the init process.
remove_cgroup() {
  kill_init
  [ ! -d "$1" ] || find "$1" -depth -type d -exec rmdir {} +
}

if [ -e "$RUN/cgroups" ]; then
  while read -r directory; do within 60 remove_cgroup "$directory"; done <"$RUN/cgroups"
fi
rm -rf --one-file-system "$RUN"
