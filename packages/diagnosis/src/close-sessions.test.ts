import { awaitSessionsEnd } from './close-sessions';

/** Waits for sessions 1 and 2. Each response is a wait in milliseconds, or the name of an error code. Returns what the wait reported. */
async function reportsFor(responses: (number | string)[]): Promise<string[]> {
  const reports: string[] = [];
  let nowMs = 0;
  const terminate = (): Promise<{ waitMs: number }> => {
    const response = responses.shift() ?? 'polled too often';
    return typeof response === 'number' ? Promise.resolve({ waitMs: response }) : Promise.reject(new Error(response));
  };
  await awaitSessionsEnd({ terminate, codeNameOf: (error) => (error as Error).message }, [1, 2], 2_000, {
    nowMs: () => nowMs,
    sleep: (ms) => Promise.resolve((nowMs += ms)),
    onWait: (seconds, id) => reports.push(`${id}: ${seconds} s left`),
    onOutage: (ms, id) => reports.push(`${id}: no response for ${ms} ms`),
  });
  return reports;
}

test('the wait for closed sessions continues across a leader change', async () => {
  expect(await reportsFor([2_000, 'CONNECTIONLOSS', 'SESSIONEXPIRED', 'OUTCOMEUNKNOWN', 0])).toEqual([
    '1: 2 s left',
    '1: no response for 500 ms',
    '1: 2 s left',
    '2: no response for 0 ms',
    '2: 1 s left',
  ]);
});

test('any other error ends the wait', async () => {
  await expect(reportsFor([2_000, 'NOAUTH'])).rejects.toThrow('NOAUTH');
});
