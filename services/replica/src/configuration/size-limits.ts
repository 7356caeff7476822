import { defaultEngineOptions } from '@grove/engine';
import { ConfigurationError } from './configuration-error';
import type { SettingName, SettingValues } from './settings';

const MIB = 1024 * 1024;

/** Space that a request or response needs in addition to the data of one znode. */
const ENVELOPE_BYTES = 65_536;

/** Returns the size of the data of `count` znodes of the maximum size, or 0 if `--data-max-bytes` has not been raised. */
export function largeZnodeBytes(values: Pick<SettingValues, 'data-max-bytes'>, count: number): number {
  return values['data-max-bytes'] > defaultEngineOptions.maxDataBytes ? count * values['data-max-bytes'] : 0;
}

/**
 * Raises the defaults of the limits that a znode of `--data-max-bytes` must fit into. `given` lists the settings that the operator has
 * specified. Such a setting is never changed. The defaults that also depend on the available memory are in `memory-limits.ts`.
 * @throws ConfigurationError if a specified frame limit has no space for the largest znode
 */
export function withDerivedSizes(values: SettingValues, given: readonly SettingName[]): SettingValues {
  const dataBytes = values['data-max-bytes'];
  const neededBytes = dataBytes + ENVELOPE_BYTES;
  if (given.includes('frame-max-bytes') && values['frame-max-bytes'] < neededBytes) {
    throw new ConfigurationError(
      `--frame-max-bytes must exceed --data-max-bytes by at least ${ENVELOPE_BYTES}, so that the largest request fits. Remove --frame-max-bytes to use a default that fits, or set it to at least ${neededBytes}.`,
    );
  }
  const atLeast = (name: SettingName & `${string}-bytes`, bytes: number): number =>
    given.includes(name) ? values[name] : Math.max(values[name], bytes);
  return {
    ...values,
    'frame-max-bytes': atLeast('frame-max-bytes', values['frame-max-bytes'] < neededBytes ? dataBytes + MIB : 0),
    // An event can carry the data and the previous data. The backlog holds two such events, and the history holds four.
    'client-backlog-max-bytes': atLeast('client-backlog-max-bytes', largeZnodeBytes(values, 4)),
    'value-history-max-bytes': atLeast('value-history-max-bytes', largeZnodeBytes(values, 8)),
  };
}
