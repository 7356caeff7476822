import type { ReleasedCommit } from '../release';

/**
 * One CLI invocation. Together the steps cover every subcommand and option in the released `grove --help`. `expected` is the exit code
 * (default 0).
 *
 * Placeholders in arguments: `FILE`, `LIST`, `DIR`, `OUT`, `BACKUP` and `ARCHIVE` are temporary files, `ZOOKEEPER` is the cluster's
 * ZooKeeper endpoint, `SERVING` is the replica's client endpoint, and `PEER` and `CLIENT` are unused addresses.
 */
export interface Step {
  readonly args: readonly string[];
  readonly stdin?: string;
  readonly expected?: number;
  /** If true, the command runs without `--json`, so that it prints only the znode data. */
  readonly plain?: boolean;
  /** A second command, which is run repeatedly until this step's command exits. */
  readonly meanwhile?: readonly string[];
}

const step = (line: string, more: Omit<Step, 'args'> = {}): Step => ({ args: line.split(' '), ...more });
const fails = { expected: 1 } as const;
const usage = { expected: 2 } as const;

const SUPERUSER = '--auth digest:admin:secret';

const firstSteps: readonly Step[] = [
  step('create /a hello'),
  step('create /a hello', fails),
  step('get /a'),
  step('get /a', { plain: true }),
  step('get -s /a'),
  step('get --stat /a'),
  step('get /none', fails),
  step('get', usage),
  step('nonsense', usage),
  step('get --nonsense /a', usage),
  step('set /a world -v 0'),
  step('set /a again --version 0', fails),
  step('set /a -', { stdin: 'from standard input' }),
  step('set /a -f FILE'),
  step('set /a --file FILE'),
  step('get /a', { plain: true }),
  step('create -s /a/job- x'),
  step('create --sequential /a/job- x'),
  step('create -c /a/container x'),
  step('create --container /a/container-2 x'),
  step('create -t 1000000 /a/ttl x'),
  step('create --ttl 1000000 /a/ttl-2 x'),
  step('create -e /a/ephemeral x'),
  step('create --ephemeral /a/ephemeral x'),
  step('create -p /a/b/c x'),
  step('create --parents /a/b/d/e x'),
  step('create -a world:anyone:r /a/readonly x'),
  step('create --acl digest:bob:hash=:cdrwa,world:anyone:r /a/bobs x'),
  step('create -f FILE /a/file'),
  step('create /a/stdin -', { stdin: 'piped' }),
  step('ls /a'),
  step('ls -R /a'),
  step('ls --recursive /a'),
  step('ls -s /a'),
  step('ls --stat /a'),
  step('getAllChildrenNumber /a'),
  step('getEphemerals'),
  step('getEphemerals /a --session 1'),
  step('getAcl /a/readonly'),
  step('getAcl -s /a/readonly'),
  step('setAcl /a/b world:anyone:cdrwa -v 0'),
  step('setAcl /a/b world:anyone:cdrwa --version 0', fails),
  step('setAcl -R -s /a/b world:anyone:cdrwa'),
  step('setAcl --recursive --stat /a/b world:anyone:cdrwa'),
  step('whoami'),
  step('--auth digest:bob:secret whoami'),
  step('quota set /a -N 1000 -n 1 -B 100000 -b 1'),
  step('quota list /a'),
  step('quota set /a --count 1000 --count-soft 2 --bytes 100000 --bytes-soft 2'),
  step('quota list'),
  step('quota del /a'),
  step('stat /a/file'),
  step('exists /a'),
  step('exists /none', fails),
  step('watch -r -d -p -n 1 /a/b', { meanwhile: ['set', '/a/b/c', 'x'] }),
  step('watch --recursive --data --previous --count 1 /a/b', { meanwhile: ['set', '/a/b/c', 'x'] }),
  step('multi LIST'),
  step('multi -', { stdin: '[{"op": "check", "path": "/none"}]', expected: 1 }),
  step('sync'),
  step('sync /a'),
  step('import DIR /files'),
  step('import DIR /files', fails),
  step('import --force DIR /files'),
  step('export /files OUT'),
  step('export /files OUT', fails),
  step('export --force /files OUT'),
  step('import --from zookeeper://ZOOKEEPER/files /copied --once'),
  step('import --from zookeeper://ZOOKEEPER/files --from-auth digest:bob:secret /copied --once --delete -a world:anyone:cdrwa'),
  step('export --to zookeeper://ZOOKEEPER/back /files --once'),
  step('export --to zookeeper://ZOOKEEPER/back --to-auth digest:bob:secret /files --once --delete --acl world:anyone:cdrwa'),
  step('ls -R /copied'),
  step('ls -R /back'),
  step('status'),
  step('member list'),
  step('member add 2=PEER/CLIENT', fails),
  step(`${SUPERUSER} member add 2=PEER/CLIENT`),
  step(`${SUPERUSER} member move 2=CLIENT/PEER`),
  step(`${SUPERUSER} member remove 2 -v 1`, fails),
  step(`${SUPERUSER} member remove 2`),
  step('--endpoints SERVING get /a'),
  step('--read-only --timeout 5 get /a'),
  step('--tls --tls-server-name grove --timeout 1 get /a', fails),
  step('--tls-ca none --tls-cert none --tls-key none get /a', usage),
  step('delete /a/file -v 1', fails),
  step('delete /a/file --version 0'),
  step('delete /a', fails),
  step('deleteall /a'),
  step('ls /'),
];

const asSuperuser = (line: string, more: Omit<Step, 'args'> = {}): Step => step(`${SUPERUSER} ${line}`, more);

const addedIn1326590: readonly Step[] = [
  step('create -p /b/c x'),
  step('--json get /b/c'),
  step('lock /locks/a -- true'),
  step('lock /locks/a --wait 0 --name me -- false', fails),
  step('lock /locks/shared -w 5 --shared -- true'),
  step('lock /locks/permits --permits 2 -- true'),
  step('elect /leader --once --wait 5 --name me -- true'),
  step('create -s /locks/a/other-lock- holder'),
  step('lock /locks/a --wait 0 -- true', { expected: 75 }),
  step('holders /locks/a'),
  step('leader'),
  asSuperuser('sessions /b'),
  asSuperuser('member raise --dry-run'),
  asSuperuser('member add 2=PEER/CLIENT --observer --dry-run'),
  step('snapshot save BACKUP', fails),
  asSuperuser('snapshot save BACKUP'),
  asSuperuser('snapshot save BACKUP', fails),
  asSuperuser('snapshot save --force BACKUP'),
  asSuperuser('snapshot save --dir ARCHIVE --keep 1'),
  step('snapshot inspect BACKUP'),
  step('snapshot inspect BACKUP /b'),
  step('snapshot inspect -R BACKUP /b'),
  step('snapshot inspect --data BACKUP /b/c', { plain: true }),
  step('snapshot restore BACKUP /b /restored --dry-run'),
  step('snapshot restore BACKUP /b /restored'),
  step('snapshot restore BACKUP /b /restored', fails),
  step('set /restored/c changed'),
  step('snapshot restore BACKUP /b /restored --missing-only'),
  step('snapshot restore BACKUP /b /restored --force'),
  step('get /restored/c', { plain: true }),
  asSuperuser('access init x509:CN=admin'),
  asSuperuser('access user add bob --sasl --password-file -', { stdin: 'first' }),
  asSuperuser('access user password bob --password-file -', { stdin: 'second' }),
  asSuperuser('access role add readers user:bob group:readers'),
  asSuperuser('access grant /b role:readers read,write'),
  asSuperuser('access revoke /b role:readers write'),
  asSuperuser('access deny /b/c group:interns'),
  asSuperuser('access close'),
  asSuperuser('access show'),
  step('--auth password:bob:second get /b/c'),
  step('--auth password:bob:second set /b/c x', fails),
  asSuperuser('access anonymous on'),
  step('get /b/c', fails),
  asSuperuser('access role remove readers group:readers'),
  asSuperuser('access user remove bob'),
  asSuperuser('access apply -', { stdin: '{"anonymous": true, "roles": [{"name": "admin", "members": ["x509:CN=admin"]}], "rules": []}' }),
  asSuperuser('access show'),
  asSuperuser('access remove --force'),
  step('get /b/c'),
];

export const stepsOf: Readonly<Record<ReleasedCommit, readonly Step[]>> = {
  '8de901c': firstSteps,
  '1326590': [...firstSteps, ...addedIn1326590],
};
