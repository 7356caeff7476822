import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';

/** Runs in a network namespace that has only a loopback interface, so that listening on all interfaces exposes nothing. */
const script = `
  ip link set lo up
  grove() { "$NODE" "$BIN/cli/bin/grove.cjs" --auth digest:admin:secret "$@"; }
  data=$(mktemp -d)
  trap 'kill $replica; wait; rm -r "$data"' EXIT
  "$NODE" "$BIN/replica/bin/grove-replica.cjs" --replica 1 --members 1=127.0.0.1:7420 --form --insecure --data-dir "$data/data" \\
    --listen-host 0.0.0.0 --superuser-digest admin:fvr2cB/fjGeAiX8g1aGhUm3ZICk= > "$data/log" 2>&1 &
  replica=$!
  findings() { grove --endpoints 127.0.0.1:7410 check | grep -oE 'no-[a-z-]+$' | xargs; }
  grove --endpoints 127.0.0.1:7410 access init alice --open > /dev/null
  findings
  until grep -q no-access-control "$data/log"; do sleep 0.1; done
  grep -oE '"finding":"[a-z-]+"' "$data/log" | xargs
  grove --endpoints 127.0.0.1:7410 access close > /dev/null
  findings`;

const isolated = ['--map-root-user', '--net', '--pid', '--kill-child'];
const hasNamespaces = spawnSync('unshare', [...isolated, 'ip', 'link']).status === 0;

(hasNamespaces ? test : test.skip)(
  'a replica that listens beyond loopback reports missing TLS and access control (needs network namespaces)',
  () => {
    const env = { PATH: process.env['PATH'], NODE: process.execPath, BIN: join(repositoryRoot, 'services') };
    const options = { env, encoding: 'utf8', timeout: 50_000, killSignal: 'SIGKILL' } as const;
    const { stdout, stderr } = spawnSync('unshare', [...isolated, 'bash', '-euc', script], options);
    expect({ lines: stdout.trim().split('\n'), stderr }).toMatchObject({
      lines: [
        'no-access-control no-tls no-backup no-audit-log no-quotas',
        'finding:no-tls finding:no-access-control',
        'no-tls no-backup no-audit-log',
      ],
    });
  },
  60_000,
);
