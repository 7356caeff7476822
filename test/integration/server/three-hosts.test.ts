import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { newDataDirectory, repositoryRoot } from '../../cluster/repository';
import { readExamples } from '../../docs/examples';

const examples = readExamples('docs/operations/installation.md');
const step = (title: string): string | undefined => examples.find(({ heading }) => heading === title)?.code;

/** Each host has its own network namespace, and its own directories in place of /etc/grove and /var/lib/grove. */
const script = `
  set -f
  mount -t tmpfs none /run
  printf '10.0.0.%s host%s\\n' 1 1 2 2 3 3 > hosts; mount --bind hosts /etc/hosts
  mkdir bin; PATH=$PWD/bin:$PATH
  for name in cli/bin/grove replica/bin/grove-replica; do
    printf '#!/bin/sh\\nexec "%s" "%s" "$@"\\n' "$NODE" "$SERVICES/$name.cjs" > "bin/\${name##*/}"
  done
  chmod -R +x bin
  ip link set lo up; ip link add lan type bridge; ip address add 10.0.0.9/24 dev lan; ip link set lan up
  for n in 1 2 3; do
    ip netns add host$n; ip link add link$n type veth peer name eth0 netns host$n; ip link set link$n master lan up
    ip -n host$n address add 10.0.0.$n/24 dev eth0; ip -n host$n link set eth0 up; ip -n host$n link set lo up
  done
  start() {
    local text=\${START_REPLICA//--replica 1/--replica $1}
    text=\${text//\\/etc\\/grove/$PWD/host$1/etc}
    ip netns exec host$1 bash -c "\${text//\\/var\\/lib\\/grove/$PWD/host$1/data}" >> host$1.log 2>&1 &
  }
  report() { local name=$1; shift; local output code=0; output=$("$@" 2>&1) || code=$?; echo "$name: $code" $output; }

  report plaintext grove-replica --replica 1 --members 1=host1:7420 --data-dir plain
  report untouched test -e plain
  eval "$CREATE_CERTIFICATES" > /dev/null 2>&1
  for n in 1 2 3; do
    mkdir -p host$n/etc; cp -a grove-tls/hosts/host$n host$n/etc/tls; sed -i "s#/etc/grove#$PWD/host$n/etc#" host$n/etc/tls/grove.env
  done
  report form env $(cat host1/etc/tls/grove.env) grove-replica --replica 1 --members 1=host1:7420 --data-dir plain --form
  start 1; start 2
  eval "$(grep ^export <<< "$INITIALIZE")"
  until grep -q 'grove init' host1.log && grep -q 'grove init' host2.log; do sleep 0.1; done
  report anonymous-init env -u GROVE_TLS_CERT -u GROVE_TLS_KEY grove init
  report early grove init --timeout 3s
  start 3
  report init bash -ec "$INITIALIZE"
  report again grove init
  report application bash -ec "$ADD_APPLICATION"
  billing=grove-tls/clients/billing
  grove quota set /billing -N 500; cp $billing/client.key first.key
  report repeated bash -ec "$ADD_APPLICATION cmp first.key $billing/client.key"
  report superuser-team grove access team add admin
  report taken-path grove access team add thief --path /billing -N 5
  report nested-path grove access team add thief --path /billing/sub
  grove tls init host1 --dir other-tls > /dev/null 2>&1
  report other-ca grove access team add foreign --dir other-tls
  report team-adds-team grove --tls-cert $billing/client.crt --tls-key $billing/client.key access team add other
  report team-quota grove --tls-cert $billing/client.crt --tls-key $billing/client.key quota list
  report team-top grove --tls-cert $billing/client.crt --tls-key $billing/client.key top
  report own bash -ec "$CONNECT"
  report other grove --tls-cert $billing/client.crt --tls-key $billing/client.key create /other
  report anonymous env -u GROVE_TLS_CERT -u GROVE_TLS_KEY grove get /billing
  report log grove log /zookeeper/access
  echo findings: $(grove check --json | grep -oE '"name": "[a-z-]+"' | cut -d'"' -f4 | grep -vE '^(disk-|processor-|leader-|no-backup)')
  report metrics "$NODE" -e "fetch('http://host1:7430/metrics').then((response) => response.text()).then((text) => console.log(...text.match(/^grove_quota_limit.*/gm)))"

  for n in 1 2 3; do kill -KILL $(ip netns pids host$n); done; wait 2> /dev/null
  for n in 1 2 3; do rm -r host$n/data host$n.log; start $n; done
  until [ "$(grep -ls 'peers not seen yet: none' host{1,2,3}.log | wc -l)" = 3 ]; do sleep 0.1; done
  report lost grove --timeout 2s get /`;

const isolated = ['--map-root-user', '--net', '--mount', '--pid', '--mount-proc', '--kill-child'];
const hasNamespaces = spawnSync('unshare', [...isolated, 'ip', 'link', 'add', 'lan', 'type', 'bridge']).status === 0;

(hasNamespaces ? test : test.skip)(
  'three hosts that follow the installation page get a closed cluster, once (needs network namespaces)',
  () => {
    const cwd = newDataDirectory('three-hosts');
    const env = {
      PATH: process.env['PATH'],
      NODE: process.execPath,
      SERVICES: join(repositoryRoot, 'services'),
      CREATE_CERTIFICATES: step('1. Create the certificates'),
      START_REPLICA: step('Without systemd'),
      INITIALIZE: step('3. Initialize the cluster'),
      ADD_APPLICATION: step('4. Add an application'),
      CONNECT: step('5. Connect as the application'),
    };
    const options = { cwd, env, encoding: 'utf8', timeout: 170_000, killSignal: 'SIGKILL' } as const;
    const { stdout } = spawnSync('unshare', [...isolated, 'bash', '-euc', `exec 2>&1\n${script}`], options);
    rmSync(cwd, { recursive: true });
    const expected = [
      /^plaintext: 2 .*without client and peer TLS.*grove tls init.*--insecure/,
      /^untouched: 1$/,
      /^form: 2 .*grove init.*--insecure/,
      /^anonymous-init: 1 .*NOAUTH/,
      /^early: 1 .*replica 3 \(host3:7420\)/,
      /^init: 0 initialized cluster /,
      /^again: 0 .*already exists; nothing was changed$/,
      /^application: 0 .*export GROVE_ENDPOINTS=host1:7410,.*export GROVE_TLS_KEY=/,
      /^repeated: 0 /,
      /^superuser-team: 2 .*superuser's certificate/,
      /^taken-path: 1 .*\/billing already has the quota of billing/,
      /^nested-path: 1 .*\/billing already has the quota of billing/,
      /^other-ca: 1 .*does not accept the certificate in \S*other-tls.*not trusted/,
      /^team-adds-team: 1 .*only administrators/,
      /^team-quota: 0 .*\/billing 1 - 500 0 - 104857600$/,
      /^team-top: 0 .* \/billing .*not a superuser/,
      /^own: 0 .* world$/,
      /^other: 1 .*NOAUTH/,
      /^anonymous: 1 /,
      /^log: 0 /,
      /^findings:$/,
      /^metrics: 0 \S*quota="billing",resource="znodes",kind="hard"} 500 \S*"bytes",kind="hard"} 104857600$/,
      /^lost: 1 .*grove init.*recover/,
    ];
    const lines = stdout.split('\n').filter((line) => line !== '' && !/ Killed /.test(line));
    expect(lines).toEqual(expected.map((pattern) => expect.stringMatching(pattern) as unknown));
  },
  180_000,
);
