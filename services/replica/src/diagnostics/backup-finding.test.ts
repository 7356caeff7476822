import { staleBackup } from './backup-finding';

const neverWritten = 'problem: the leader has not been able to write the continuous backup';
const unconfirmed = 'warning: the backup storage has not confirmed a current backup since the leader was elected 1 s ago';

test.each([
  [2_000, 900_000, true, []],
  [Infinity, 1_000, false, [unconfirmed]],
  [600_000, 1_000, false, [unconfirmed]],
  [Infinity, 1_000, true, [neverWritten]],
  [Infinity, 121_000, false, [neverWritten]],
  [600_000, 900_000, false, ['problem: the continuous backup lacks the writes of the last 10 minutes']],
])('an age of %d ms after %d ms as the leader (failed: %s) is reported as %j', (ageMs, leaderForMs, hasFailed, expected) => {
  const findings = [...staleBackup({ backup: { ageMs, leaderForMs, hasFailed } })];
  expect(findings.map(({ severity, problem }) => `${severity}: ${problem}`)).toEqual(expected);
});
