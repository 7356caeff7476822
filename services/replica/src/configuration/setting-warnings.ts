import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { SettingValues } from './settings';

type Flag = keyof SettingValues;

/** Settings that have an effect only together with one of the settings on the right. */
const DEPENDENCIES: readonly (readonly [dependents: RegExp, anyOf: readonly Flag[]])[] = [
  [/^zookeeper-|^four-letter-words$/, ['zookeeper']],
  [/^token-(name|groups)-claim$/, ['token-issuer']],
  [/^token-audience$/, ['token-issuer', 'token-kubernetes']],
  [/^audit-log-/, ['audit-log']],
  [/^backup-(?!url)/, ['backup-url']],
  [/^kubernetes-interval-ms$/, ['kubernetes-service']],
  [/^kubernetes-account-dir$/, ['kubernetes-service', 'token-kubernetes']],
];

/** Describes the settings that are valid, but probably do not do what was meant. `given` lists the settings that the operator has set. */
export function settingWarnings(values: SettingValues, given: readonly Flag[]): string[] {
  const isOn = (flag: Flag): boolean => values[flag] !== false && values[flag] !== '';
  const warnings = given.filter(isOn).flatMap((flag) => {
    const [, anyOf] = DEPENDENCIES.find(([dependents]) => dependents.test(flag)) ?? [];
    if (anyOf === undefined || anyOf.some(isOn)) return [];
    const needed = anyOf.map((each) => `--${each}`).join(' or ');
    return [`--${flag} has no effect without ${needed}; set ${needed}, or remove --${flag}`];
  });
  if (/^(~|\$|--)/.test(values['data-dir']))
    warnings.push(`--data-dir is taken literally, so the data goes to ${resolve(values['data-dir'])}; write the full path`);
  if (values.members.split(',').length === 2 && !values.join && !existsSync(join(values['data-dir'], 'log')))
    warnings.push('--members lists 2 replicas, so the cluster loses quorum if either fails; list 3 to tolerate one failure');
  return warnings;
}
