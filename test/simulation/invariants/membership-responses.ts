import { completed, type ClusterConfig } from '@grove/raft';
import { decodeConfig } from '@grove/storage';
import { ErrorCode, type ClusterMember, type MembershipChange } from '@grove/wire';
import { bodyOfBlock, type DurableBlock } from '../environment/durable-log';
import type { MembershipRequestRecord } from '../faults/membership-requests';
import type { Report } from '../violation';

export interface Version {
  readonly version: number;
  readonly config: ClusterConfig;
}

const INVARIANT = 'membership answers';

/**
 * Checks membership responses against the committed log:
 * - A confirmed change appears in the log exactly once, and is based on the membership version named in the request.
 * - A rejected change never appears, and a change with an unknown outcome appears at most once.
 * - A returned member list matches the configuration at its version, and that version is not older than any version returned earlier.
 */
export function checkMembershipResponses(
  requests: readonly MembershipRequestRecord[],
  blocks: readonly DurableBlock[],
  initialMemberCount: number,
  report: Report,
): void {
  const versions = versionsIn(blocks);
  for (const request of requests) {
    const text = `replica ${request.by} received ${JSON.stringify(request.change ?? 'a member list request')} and returned ${JSON.stringify(request.result)}`;
    const { result, change } = request;
    if (result?.ok === true) {
      const { version, members } = result.value;
      const found = versions.find((known) => known.version === version);
      // Version 0 is the bootstrap configuration, which is not in the log.
      if (version > 0 && (found === undefined || !isSame(found.config, members))) {
        report(INVARIANT, `${text}: the log has ${JSON.stringify(found?.config ?? null)} for that version`);
      }
      if (version < request.reportedVersion)
        report(INVARIANT, `${text}: the newer version ${request.reportedVersion} had already been returned`);
      if (change !== null && !reflectsChange(members, change))
        report(INVARIANT, `${text}: the members do not reflect the requested change`);
      if (change !== null && change.version !== null && change.version !== version) {
        const next = versions.find((known) => known.version > (change.version ?? 0));
        if (next === undefined || !reflectsChange(membersOf(completed(next.config)), change))
          report(INVARIANT, `${text}: the change was not based on the requested version`);
      }
    }
    if (request.mark === null) continue;
    const times = countTransitions(versions, ({ members }) => members.some(({ clientAddress }) => clientAddress === request.mark), false);
    const isRefused = result !== null && !result.ok && result.code !== ErrorCode.OUTCOMEUNKNOWN;
    if (times > (isRefused ? 0 : 1)) report(INVARIANT, `${text}: the change was applied ${times} times`);
  }
  checkRemovals(requests, versions, initialMemberCount, report);
}

/**
 * Checks that no replica was removed more often than its removal was requested. Rejected requests are not counted. Only the counts are
 * compared, because a removal in the log cannot be matched to its request.
 */
function checkRemovals(
  requests: readonly MembershipRequestRecord[],
  versions: readonly Version[],
  initialMemberCount: number,
  report: Report,
): void {
  for (let id = 1; id <= 9; id++) {
    const times = countTransitions(versions, ({ members }) => members.every((member) => member.id !== id), id > initialMemberCount);
    const allowed = requests.filter(
      ({ change, result }) =>
        change !== null &&
        (change.leaving.includes(id) ||
          change.replacing?.includes(id) === true ||
          (change.members !== null && change.members.every(({ replica }) => replica !== id))) &&
        (result === null || result.ok || result.code === ErrorCode.OUTCOMEUNKNOWN),
    ).length;
    if (times > allowed)
      report(INVARIANT, `replica ${id} was removed ${times} times, but only ${allowed} removal requests could have succeeded`);
  }
}

/** Counts how often `holds` changes from false to true between consecutive configurations. */
function countTransitions(versions: readonly Version[], holds: (config: ClusterConfig) => boolean, initially: boolean): number {
  let before = initially;
  let times = 0;
  for (const { config } of versions) {
    const now = holds(config);
    if (now && !before) times++;
    before = now;
  }
  return times;
}

/** Returns all configurations after the bootstrap configuration. */
export function versionsIn(blocks: readonly DurableBlock[]): Version[] {
  return blocks.flatMap((block) => {
    const config = block.type === 'config' ? decodeConfig(bodyOfBlock(block)) : null;
    return config === null ? [] : [{ version: block.firstIndex, config }];
  });
}

/** In a joint configuration, a member is reported as a voter if it votes in either the old or the new configuration. */
function membersOf({ members, joint }: ClusterConfig): ClusterMember[] {
  return members.map(({ id, ...member }) => ({ replica: id, ...member, voter: member.voter || joint?.votersBefore.includes(id) === true }));
}

function isSame(config: ClusterConfig, reported: readonly ClusterMember[]): boolean {
  const text = (members: readonly ClusterMember[]): string =>
    members
      .map(({ replica, voter, incarnation, peerAddress, clientAddress }) =>
        [replica, voter, incarnation, peerAddress, clientAddress].join(),
      )
      .join(';');
  return text(membersOf(config)) === text(reported);
}

function reflectsChange(members: readonly ClusterMember[], change: MembershipChange): boolean {
  const requested = change.members ?? change.joining;
  const has = requested.every(({ replica, peerAddress, clientAddress }) =>
    members.some((member) => member.replica === replica && member.peerAddress === peerAddress && member.clientAddress === clientAddress),
  );
  if (change.members !== null) return has && members.length === requested.length;
  const areReplaced = (change.replacing ?? []).every((id) => members.every(({ replica, replaced }) => replica !== id || replaced === true));
  return has && areReplaced && change.leaving.every((id) => members.every(({ replica }) => replica !== id));
}
