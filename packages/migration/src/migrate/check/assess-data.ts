import { QUOTAS_MAX } from '@grove/tree';
import { IMPORT_SOURCE_ZXID_MAX } from '@grove/wire';
import type { ZooKeeperState } from '../../zookeeper-state';
import { megabytes } from '../wording';
import type { Assessment } from './assessment';
import { Tally, type DataSurvey } from './data-survey';
import { GroveLimit, processBytesFor } from './grove-limits';
import { whyVotersOmitted } from './omitted-voters';

/** Assesses the znodes and sessions. */
export function assessData(survey: DataSurvey, result: Assessment): void {
  const { unimportable, unusedContainers, largest, longestPathBytes, sessions, memoryBytes } = survey;
  if (unimportable.count > 0)
    result.find('blocker', 'znodes', `Grove cannot store some znodes; change or delete them in ZooKeeper. ${unimportable.text}`);
  if (largest.bytes > GroveLimit.dataBytesMax)
    result.find(
      'blocker',
      'data-size',
      `${largest.path} has ${largest.bytes} bytes of data, and Grove's limit is ${GroveLimit.dataBytesMax}; split or delete the znode`,
    );
  else if (largest.bytes > GroveLimit.dataBytesDefault) result.set('--data-max-bytes', largest.bytes, `the size of ${largest.path}`);
  if (longestPathBytes > GroveLimit.pathBytesDefault) result.set('--path-max-bytes', longestPathBytes, 'the longest path');
  if (2 * sessions > GroveLimit.sessionsDefault) result.set('--sessions-max', 2 * sessions, 'twice the current number of sessions');
  if (unusedContainers.count > 0)
    result.find(
      'warning',
      'containers',
      `Grove deletes a container that has had no child for 10 minutes since its creation, whereas ZooKeeper keeps it. Create and delete a child, or make the znode persistent: ${unusedContainers.text}`,
    );
  if (sessions > 0)
    result.find(
      'note',
      'session-timeouts',
      `Imported sessions keep their timeouts. The shortest is ${survey.shortestTimeoutMs} ms; keep the switch shorter than that, because a client may give up its session after being disconnected for so long`,
    );
  result.find(
    'note',
    'memory',
    `The data takes about ${megabytes(memoryBytes)} in each replica. To let it double, give each replica a memory limit of ${megabytes(processBytesFor(2 * memoryBytes))}, or a host with twice as much`,
  );
  assessQuotas(survey.quotas, result);
}

function assessQuotas(quotas: ReadonlySet<string>, result: Assessment): void {
  if (quotas.size === 0) return;
  const refused = new Tally();
  for (const path of quotas) {
    if (/^\/zookeeper(\/|$)/.test(path)) refused.add(path);
    for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1))
      if (quotas.has(path.slice(0, end))) refused.add(`${path} is below ${path.slice(0, end)}`);
  }
  if (refused.count > 0)
    result.find(
      'blocker',
      'quotas',
      `Grove allows no nested quotas and no quota in /zookeeper; remove them with delquota: ${refused.text}`,
    );
  if (quotas.size > QUOTAS_MAX)
    result.find('blocker', 'quotas', `There are ${quotas.size} quotas, and Grove's limit is ${QUOTAS_MAX}; remove some with delquota`);
  result.find('note', 'quotas', 'Quotas are imported, and Grove recomputes their usage. Hard limits always apply to gRPC clients');
}

/** Assesses the servers and their logs. */
export function assessEnsemble(state: ZooKeeperState, result: Assessment): void {
  const unproven = state.whyUnproven();
  if (unproven !== null) result.find('blocker', 'completeness', unproven);
  for (const { label, failure } of state.servers) if (failure !== null) result.find('warning', 'files', `${label}: ${failure}`);
  for (const warning of state.warnings) result.find('warning', 'files', warning);
  if (state.zxidBound > IMPORT_SOURCE_ZXID_MAX)
    result.find(
      'blocker',
      'zxid',
      "ZooKeeper's epoch is 2^20 or more, so Grove cannot continue its zxids; copy the data with `grove import`",
    );
  if (state.membership === null) return;
  const { members, groups } = state.membership;
  const omitted = unproven === null ? whyVotersOmitted(state) : null;
  if (omitted !== null) result.find('blocker', 'omitted-voters', omitted);
  const observers = members.filter(({ voter }) => !voter).map(({ id }) => id);
  if (observers.length > 0)
    result.find(
      'warning',
      'observers',
      `Observers (server ${observers.join(', ')}) must be stopped with the voters. To replace one, use \`grove member add --observer\` before the switch`,
    );
  if (members.length > GroveLimit.replicasMax)
    result.find('warning', 'members', `The ensemble has ${members.length} servers, and Grove allows ${GroveLimit.replicasMax} replicas`);
  if (groups.size > 0) result.find('warning', 'members', 'Grove has no groups or weights; its quorum is always a majority of the voters');
}
