import { staleBackup } from './backup-finding';

test.each([
  [2, 5, []],
  [Infinity, 0, []],
  [Infinity, 1, ['the leader has not been able to write the continuous backup']],
  [600, 0, ['the continuous backup lacks the writes of the last 10 minutes']],
])('a backup with age %d s and %d failures is reported as %j', (ageSeconds, failures, problems) => {
  expect([...staleBackup({ backup: { ageSeconds, failures } })].map(({ problem }) => problem)).toEqual(problems);
});
