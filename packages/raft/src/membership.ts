import type { Core, LeaderState } from './core';
import { completed, isJointWith, votesChanged } from './joint';
import { syncPeers } from './leader';
import { isActiveSince } from './lease';
import { electorateOf, isQuorum, votersOf } from './quorum';
import type { ClusterConfig, ReplicaId } from './types';

/** The reason why a configuration change is rejected. */
export interface ConfigRejection {
  /**
   * The category of the rejection:
   *
   * - `notLeading`: this replica is not the leader, or has not yet committed an entry in its term.
   * - `inProgress`: the previous change is uncommitted or incomplete.
   * - `handingOver`: a leadership transfer is in progress.
   * - `noQuorum`: no quorum of the new configuration is reachable.
   * - `settling`: a member's address changed so recently that it is not yet known whether the member is reachable.
   * - `notAllowed`: the change violates a membership rule.
   */
  readonly kind: 'notLeading' | 'inProgress' | 'handingOver' | 'noQuorum' | 'settling' | 'notAllowed';
  readonly text: string;
}

/**
 * Proposes a configuration, which takes effect as soon as it is in the log. Every new quorum must overlap every old quorum: either at most
 * one voter changes (Raft §4.1), or the configuration is joint with the current one (§4.3). Otherwise the proposal is rejected and the
 * reason is logged.
 */
export function proposeConfig(core: Core, config: ClusterConfig): void {
  const { leading } = core;
  if (leading === null) return;
  const rejection = checkConfigChange(core, config);
  if (rejection === null) appendConfig(core, leading, config);
  else core.note(`configuration change rejected: ${rejection.text}`);
}

/**
 * Performs the second phase of a joint consensus change (§4.3): once the joint configuration is committed, the leader appends the final
 * configuration. If leadership changes in between, the new leader does this after it has committed an entry in its own term.
 */
export function completeJoint(core: Core, leading: LeaderState): void {
  if (core.config.joint === undefined || !core.ready || leading.transfer !== null) return;
  if (core.configs.currentIndex <= core.commitIndex) appendConfig(core, leading, completed(core.config));
}

function appendConfig(core: Core, leading: LeaderState, config: ClusterConfig): void {
  const block = core.appendAsLeader('config', 1, core.sealer.encodeConfig(config), config);
  core.configs.push(block.lastIndex, config);
  core.configChanged();
  syncPeers(core, leading);
}

/** Returns the reason why `proposeConfig` would reject this configuration, or null if it would be accepted. */
export function checkConfigChange(core: Core, config: ClusterConfig): ConfigRejection | null {
  const { leading } = core;
  if (leading === null) return { kind: 'notLeading', text: 'this replica is not the leader' };
  // Reject changes until this leader has committed an entry in its term. Until then, there may be a configuration change from an earlier
  // leader that this replica does not know about. Two different changes to the same configuration could have quorums that do not overlap.
  if (!core.ready) return { kind: 'notLeading', text: 'the leader has not yet committed an entry in its term' };
  if (core.configs.currentIndex > core.commitIndex) {
    return { kind: 'inProgress', text: `the configuration change at index ${core.configs.currentIndex} is not committed yet` };
  }
  if (core.config.joint !== undefined)
    return { kind: 'inProgress', text: `the configuration change at index ${core.configs.currentIndex} is not complete yet` };
  if (leading.transfer !== null) return { kind: 'handingOver', text: 'a leadership transfer is in progress' };
  const text = findRuleViolation(core, leading, config);
  return text === null ? checkQuorumReachable(core, config) : { kind: 'notAllowed', text };
}

/** Returns a description of the membership rule that `config` violates, or null if it violates none. */
function findRuleViolation(core: Core, leading: LeaderState, config: ClusterConfig): string | null {
  const ids = new Set(config.members.map((member) => member.id));
  if (ids.size !== config.members.length) return 'a member is listed twice';
  if (!config.members.some(({ voter }) => voter)) return 'the configuration has no voters';
  const { added, removed } = votesChanged(core.config, config);
  if (config.joint !== undefined) {
    if (!isJointWith(core.config, config)) return 'the old voters of the joint configuration differ from the current voters';
  } else if (added.length + removed.length > 1) {
    return `the change adds ${added.length} voters and removes ${removed.length}; change one voter at a time`;
  }
  for (const member of added) {
    const progress = leading.peers.get(member.id);
    const caughtUp = progress?.incarnation === member.incarnation && progress.state === 'replicate' && progress.next > core.commitIndex;
    // An empty incarnation (data directory ID) means that no replica has joined under this member ID yet.
    if (!caughtUp || member.incarnation === '') return `replica ${member.id} is not a caught-up learner`;
  }
  return null;
}

/**
 * Returns a rejection unless a quorum of the new configuration is reachable now, since the cluster could otherwise make no further
 * progress. These voters count as unreachable:
 * - a voter that has never responded to this leader (its failure may have caused the election);
 * - a voter whose address is different in the new configuration;
 * - a voter, including the leader, whose address changed so recently that peers may still be using the old one.
 *
 * The leader counts towards the quorum only if it remains a voter. If the leader is the only voter in the new configuration, its address
 * does not need to be reachable.
 */
function checkQuorumReachable(core: Core, config: ClusterConfig): ConfigRejection | null {
  const since = core.nowMs - core.options.electionTimeoutMsMax;
  const voters = votersOf(config);
  const isSole = voters.length === 1 && voters[0] === core.options.id;
  const hasResponded = (id: ReplicaId): boolean => id === core.options.id || core.leading?.peers.get(id)?.hasResponded === true;
  const isReached = (id: ReplicaId): boolean =>
    (isSole || (!isMoved(core.config, config, id) && hasResponded(id))) && isActiveSince(core, id, since);
  if (isQuorum(electorateOf(config), isReached)) {
    const isSettled = (id: ReplicaId): boolean => isSole || core.moved.isSettled(id, core.options.electionTimeoutMsMax, core.nowMs);
    if (isQuorum(electorateOf(config), (id) => isReached(id) && isSettled(id))) return null;
    return { kind: 'settling', text: 'the address of a member changed recently and has not been confirmed yet; retry shortly' };
  }
  const later = config.members.filter(({ voter }) => voter);
  const reachableCount = later.filter(({ id }) => isReached(id)).length;
  return {
    kind: 'noQuorum',
    text: `the new configuration would have no quorum: of its ${later.length} voters, only ${reachableCount} are known to be reachable at their configured addresses`,
  };
}

function isMoved(before: ClusterConfig, after: ClusterConfig, id: ReplicaId): boolean {
  const old = before.members.find((member) => member.id === id);
  const now = after.members.find((member) => member.id === id);
  return old !== undefined && now !== undefined && old.peerAddress !== now.peerAddress;
}
