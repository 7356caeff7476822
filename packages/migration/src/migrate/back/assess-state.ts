import type { Terminal } from '../context';
import type { Assessment } from '../check/assessment';
import { Tally } from '../check/data-survey';
import { eachZnode } from '../source/each-znode';
import { counted } from '../wording';
import type { Capabilities } from './capabilities';
import type { ExportedState } from './exported-state';

const ZOOKEEPER_SCHEMES: readonly string[] = ['world', 'digest', 'ip', 'x509', 'sasl'];

/** Lists what ZooKeeper cannot represent. */
export async function assessState(
  state: ExportedState,
  { dataBytesMax, release, hasTtl }: Capabilities,
  result: Assessment,
  terminal: Pick<Terminal, 'startProgress'>,
  signal: AbortSignal,
): Promise<void> {
  const { tree, ownSessions } = state;
  const ownIds = new Set(ownSessions.map(({ id }) => BigInt(id)));
  const [large, ttl, containers, foreignAcls, ownEphemerals] = [new Tally(), new Tally(), new Tally(), new Tally(), new Tally()];
  await eachZnode(state.znodes(), terminal.startProgress('checking znodes:', { total: state.size }), signal, (znode): undefined => {
    const { path, data, kind, owner, acl } = znode;
    if ((data?.length ?? 0) > dataBytesMax) large.add(path);
    if (kind === 'ttl' && !hasTtl) ttl.add(path);
    if (kind === 'container' && release !== '3.5+') containers.add(path);
    if (kind === 'ephemeral' && ownIds.has(owner)) ownEphemerals.add(path);
    const foreign = acl.find(({ identity }) => !ZOOKEEPER_SCHEMES.includes(identity.scheme));
    if (foreign !== undefined) foreignAcls.add(`${path} (${foreign.identity.scheme})`);
  });
  const block = (topic: string, { count, text }: Tally, cause: string, remedy: string): void => {
    if (count > 0) result.find('blocker', topic, `${cause}: ${text}. ${remedy}`);
  };
  block(
    'data-size',
    large,
    `ZooKeeper cannot load a znode of more than ${dataBytesMax} bytes`,
    "Set jute.maxbuffer in every server's JVM options",
  );
  const oldRelease = release === '3.4' ? 'these are the files of ZooKeeper 3.4' : 'the files do not show that ZooKeeper is 3.5 or later';
  block(
    'ttl',
    ttl,
    `TTL znodes become persistent, and never expire, because ${release === '3.5+' ? 'a zoo.cfg lacks extendedTypesEnabled=true' : oldRelease}`,
    release === '3.5+' ? 'Set it in every zoo.cfg, even if it is a JVM option' : 'Delete them, unless they may stay',
  );
  if (containers.count > 0)
    result.find(
      'warning',
      'containers',
      `Containers become persistent, and stay when they are empty, because ${oldRelease}: ${containers.text}`,
    );
  block(
    'acl-schemes',
    foreignAcls,
    'These ACLs have entries that match no client in ZooKeeper',
    'Add entries with digest, ip, x509 or sasl',
  );
  block(
    'grove-sessions',
    ownEphemerals,
    'Sessions that were opened on Grove expire, and ZooKeeper deletes their ephemeral znodes after one session timeout',
    'Stop these clients, unless they recover from an expired session',
  );
  if (ownSessions.length > 0)
    result.find(
      'warning',
      'grove-sessions',
      `ZooKeeper does not accept the ${counted(ownSessions.length, 'session')} opened on Grove, so the clients must open new ones`,
    );
  if (tree.callers.policy !== null)
    result.find(
      'blocker',
      'access-policy',
      'ZooKeeper has no access policy, so only the ACLs will protect the znodes. Check that they suffice, and that its JAAS file has the SASL users',
    );
  if (tree.sequenceFloor > 0)
    result.find(
      'blocker',
      'sequence-floor',
      'Since a disaster recovery, Grove starts the sequential names below every parent at a higher number. ZooKeeper cannot, so it may repeat a name from before the recovery',
    );
  result.find('note', 'grove-features', 'ZooKeeper has no gRPC or HTTP API, no history and no request IDs. Stop the clients that use them');
}
