import { completed, stepTowards, votersOf, type ClusterConfig, type Member, type Raft, type ReplicaId } from '@grove/raft';
import type { Tree } from '@grove/tree';
import type { ClusterMember, MemberAddress, MembershipChange } from '@grove/wire';

const REPLICA_MAX = 9;
/**
 * A valid member address (host:port). Addresses are written verbatim to /zookeeper/config, so they must not contain that file's separators.
 */
const ADDRESS = /^(?:\[[0-9a-fA-F:.]+\]|[A-Za-z0-9._-]{1,253}):([0-9]{1,5})$/;
const PORT_MAX = 65_535;

/** A learner within this many entries of the commit index counts as caught up. */
const CAUGHT_UP_ENTRIES = 1000;

const CONFIG_PATH = '/zookeeper/config';

/** Returns the membership version: the zxid of the last applied configuration. */
export function versionOf(tree: Tree): number {
  return tree.lookup(CONFIG_PATH)?.mzxid ?? 0;
}

/**
 * Returns the configuration that promotes the next caught-up learner, or null if there is no such learner. The configuration that promotes
 * the last new learner also removes the voters that are being replaced. A learner whose incarnation (data directory ID) is not known yet
 * never counts as caught up, because its match index may belong to an earlier member with the same replica ID.
 */
export function promotion(raft: Raft): ClusterConfig | null {
  const { config } = raft;
  if (config.joint !== undefined) return null;
  const learners = config.members.filter(({ voter, observer }) => !voter && observer !== true);
  // A learner that cannot be promoted now must not block the promotion of other learners.
  const next = learners.find((member) => hasCaughtUp(raft, member) && raft.blockerOf(withVote(config, member))?.kind !== 'notAllowed');
  if (next === undefined) return null;
  const promoted = withVote(config, next);
  const isLast = config.members.filter(isNew).every((member) => member === next) && isNew(next);
  const remaining = promoted.members.filter(({ replaced }) => replaced !== true);
  if (!isLast || remaining.length === promoted.members.length) return promoted;
  const complete = stepTowards(config, { members: remaining });
  return raft.blockerOf(complete) === null ? complete : null;
}

/** Returns true for a learner that will become a voter. Voters that are being replaced remain members while such a learner exists. */
function isNew({ voter, observer, replaced }: Member): boolean {
  return !voter && observer !== true && replaced !== true;
}

function hasCaughtUp(raft: Raft, { id, incarnation }: Member): boolean {
  const match = raft.matchIndexOf(id);
  return incarnation !== '' && match !== 0 && raft.distances.entriesBetween(match, raft.commitIndex) <= CAUGHT_UP_ENTRIES;
}

function withVote({ members }: ClusterConfig, learner: Member): ClusterConfig {
  return { members: members.map((member) => (member === learner ? { ...member, voter: true } : member)) };
}

/**
 * Returns the configuration in which a member's new, empty data directory replaces its old one. The member becomes a learner, or stays an
 * observer, and keeps its registered addresses. Returns null if the replica ID is unknown, the data directory's ID (`incarnation`) is
 * already in the configuration, or a joint change is in progress.
 */
export function replacement(config: ClusterConfig, probe: { replica: ReplicaId; incarnation: string }): ClusterConfig | null {
  const current = config.members.find((member) => member.id === probe.replica);
  if (config.joint !== undefined || current === undefined || current.incarnation === probe.incarnation) return null;
  const learner: Member = { ...current, incarnation: probe.incarnation, voter: false };
  return { members: config.members.map((member) => (member.id === probe.replica ? learner : member)) };
}

export function isIncremental({ joining, leaving, observing = [], promoting = [], replacing = [] }: MembershipChange): boolean {
  return [joining, leaving, observing, promoting, replacing].some(({ length }) => length > 0);
}

/**
 * Returns the configuration that results from a change, or an error message. A new member starts as a learner with an empty incarnation
 * (data directory ID), until `replacement` admits its data directory.
 *
 * A change is atomic: it is either one log entry or a joint change.
 */
export function applyChange(config: ClusterConfig, change: MembershipChange): ClusterConfig | string {
  const { observing = [], promoting = [], replacing = [] } = change;
  if (change.members !== null && isIncremental(change)) {
    return 'specify either the complete member list or incremental changes, not both';
  }
  const { joining, leaving } = change.members === null ? change : differences(config, change.members);
  const error = validationError(config, [...(change.members ?? joining), ...observing], [...leaving, ...promoting, ...replacing]);
  if (error !== null) return error;
  const members = new Map(config.members.map((member) => [member.id, member]));
  for (const id of leaving) members.delete(id);
  for (const { replica, peerAddress, clientAddress } of joining) {
    // An observer whose address changes remains an observer.
    const present = members.get(replica) ?? { id: replica, incarnation: '', voter: false };
    members.set(replica, { ...present, peerAddress, clientAddress });
  }
  for (const { replica, peerAddress, clientAddress } of observing) {
    const incarnation = members.get(replica)?.incarnation ?? '';
    members.set(replica, { id: replica, incarnation, voter: false, observer: true, peerAddress, clientAddress });
  }
  for (const id of promoting) edit(members, id, ({ observer: _, ...member }) => member);
  // The marks do not say which new member replaces which voter. With fewer new members, a voter could leave without a successor.
  const newCount = [...members.values()].filter(isNew).length;
  if (newCount < config.members.filter(isNew).length) {
    for (const { id, replaced } of config.members) if (replaced === true) edit(members, id, ({ replaced: _, ...member }) => member);
  }
  if (newCount === 0 && replacing.length > 0)
    return 'these voters cannot be replaced because no new member is joining; remove them instead';
  for (const id of replacing) edit(members, id, (member) => (member.voter ? { ...member, replaced: true } : member));
  const after = [...members.values()].sort((a, b) => a.id - b.id);
  const addresses = after.flatMap(({ peerAddress, clientAddress }) => [peerAddress, clientAddress]);
  const duplicate = addresses.find((address, at) => addresses.indexOf(address) !== at);
  if (duplicate !== undefined)
    return `the address ${duplicate} is used more than once; give each replica its own peer port and client port`;
  if (!after.some(({ voter }) => voter)) return 'the change would leave the cluster without voters; add another voter first';
  return config.members.length === after.length && after.every((member, at) => isSame(member, config.members[at]))
    ? config
    : { members: after };
}

function edit(members: Map<ReplicaId, Member>, id: ReplicaId, update: (member: Member) => Member): void {
  const member = members.get(id);
  if (member !== undefined) members.set(id, update(member));
}

/** Returns true if the change is in effect, or will be once a joint configuration is complete. */
export function isInEffect(config: ClusterConfig, change: MembershipChange): boolean {
  const { members } = completed(config);
  const { joining, leaving } = change.members === null ? change : differences({ members }, change.members);
  if (change.members !== null) return joining.length === 0 && leaving.length === 0;
  const { observing = [], promoting = [], replacing = [] } = change;
  const find = (id: ReplicaId): Member | undefined => members.find((member) => member.id === id);
  return (
    joining.every((member) => hasAddress({ members }, member)) &&
    observing.every((member) => hasAddress({ members }, member) && find(member.replica)?.observer === true) &&
    promoting.every((id) => find(id)?.observer !== true) &&
    replacing.every((id) => find(id)?.replaced ?? find(id) === undefined) &&
    leaving.every((id) => find(id) === undefined)
  );
}

/**
 * Returns the members as reported to clients. During a joint change, voters of either configuration are shown as voters, and members that
 * are leaving are shown as being replaced.
 */
export function clusterMembers(config: ClusterConfig): readonly ClusterMember[] {
  const { joint, members } = config;
  if (joint === undefined) return members.map(({ id, ...member }) => ({ replica: id, ...member }));
  const voters = votersOf(config);
  return members.map(({ id, ...member }) => ({
    replica: id,
    ...member,
    voter: voters.includes(id),
    ...(joint.leaving.includes(id) ? { replaced: true } : {}),
  }));
}

function differences(config: ClusterConfig, requested: readonly MemberAddress[]): Pick<MembershipChange, 'joining' | 'leaving'> {
  return {
    joining: requested.filter((member) => !hasAddress(config, member)),
    leaving: config.members.map(({ id }) => id).filter((id) => !requested.some(({ replica }) => replica === id)),
  };
}

function hasAddress(config: ClusterConfig, { replica, peerAddress, clientAddress }: MemberAddress): boolean {
  return config.members.some(
    (member) => member.id === replica && member.peerAddress === peerAddress && member.clientAddress === clientAddress,
  );
}

function validationError(config: ClusterConfig, joining: readonly MemberAddress[], leaving: readonly number[]): string | null {
  const named = [...joining.map(({ replica }) => replica), ...leaving];
  for (const [at, id] of named.entries()) {
    if (!Number.isInteger(id) || id < 1 || id > REPLICA_MAX) return `a replica ID must be between 1 and ${REPLICA_MAX}, got ${id}`;
    if (named.indexOf(id) !== at) return `replica ${id} is listed more than once`;
  }
  for (const id of leaving)
    if (!config.members.some((member) => member.id === id)) return `replica ${id} is not a member; \`grove member list\` shows the IDs`;
  for (const { replica, peerAddress, clientAddress } of joining) {
    const bad = [peerAddress, clientAddress].find((address) => !isAddress(address));
    if (bad !== undefined) return `replica ${replica}: '${bad.slice(0, 300)}' is not a valid host:port`;
  }
  return null;
}

function isAddress(text: string): boolean {
  const port = Number(ADDRESS.exec(text)?.[1] ?? 0);
  return port >= 1 && port <= PORT_MAX;
}

function isSame(member: Member, other: Member | undefined): boolean {
  return (
    other?.id === member.id &&
    other.peerAddress === member.peerAddress &&
    other.clientAddress === member.clientAddress &&
    other.voter === member.voter &&
    other.observer === member.observer &&
    other.replaced === member.replaced
  );
}
