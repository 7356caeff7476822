import { stopRequestHandler, type StopRequest } from './stop-signals';

test.each<[readonly StopRequest[], boolean, readonly string[]]>([
  [['SIGHUP'], false, ['shut down']],
  [['SIGHUP', 'SIGHUP'], false, ['shut down']],
  [['SIGTERM', 'SIGHUP'], true, ['shut down']],
  [['SIGHUP', 'SIGTERM'], false, ['shut down']],
  [['SIGHUP', 'SIGTERM', 'SIGTERM'], false, ['shut down', 'exit']],
  [['SIGTERM', 'SIGINT'], false, ['shut down', 'exit']],
  [['SIGTERM', 'SIGTERM', 'SIGTERM'], true, ['shut down', 'end wait', 'exit']],
])('%j (waiting for a quorum: %s) leads to %j, and each signal is logged', (requests, waits, expected) => {
  const actions: string[] = [];
  const logged: string[] = [];
  const handle = stopRequestHandler({
    logger: { log: (_level, message) => logged.push(message) },
    shutDown: () => actions.push('shut down'),
    endQuorumWait: () => waits && !actions.includes('end wait') && actions.push('end wait') > 0,
    exitNow: () => actions.push('exit'),
  });
  for (const request of requests) handle(request);
  expect(actions).toEqual(expected);
  expect(logged.map((message) => message.split(' ')[0])).toEqual(requests);
});
