import { connect } from '@grove/typescript';
import { RunningConsole, callConsole } from '../../browser/running-console';
import { withCluster } from '../../cluster/with-cluster';
import { ReleasedFile, releasedProgram } from '../release';

test("the current console's administrative calls work with a replica of the latest release", async () => {
  const program = releasedProgram(ReleasedFile.replica);
  await withCluster({ name: 'current-console', replicas: 1, program }, async (cluster) => {
    await using client = await connect({ endpoints: cluster.endpoints() });
    const running = await RunningConsole.start(cluster.endpoints());
    const call = (method: string): Promise<unknown> => callConsole(running.url, `/replica/1/grove.v1.${method}`);
    try {
      expect(await call('MaintenanceService/Status')).toMatchObject({ role: 'leader', sessions: 1 });
      expect(await call('DiagnosticsService/Examine')).toMatchObject({ status: { role: 'leader' }, members: [{ replica: 1 }] });
      expect(await call('DiagnosticsService/ListSessions')).toMatchObject({ sessions: [{ sessionId: client.sessionId }], nextAfter: 0 });
      expect(await call('DiagnosticsService/ListTraffic')).toMatchObject({ total: { name: '' } });
    } finally {
      await running.stop();
    }
  });
}, 60_000);
