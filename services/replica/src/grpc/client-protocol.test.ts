import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { loadSync } from '@grpc/proto-loader';
import { defaultEngineOptions, type EngineOptions } from '@grove/engine';
import { recipeMethods } from '@grove/wire';
import { FakeEngine } from '../testing/fake-engine.testkit';
import { clientServices, methodPath, streamingMethods } from './client-protocol';
import { coordinationRoutes, maintenanceRoutes } from './core-routes';

test('the served methods and their streaming modes match the .proto files', () => {
  const engine = new FakeEngine();
  const options: EngineOptions = { ...defaultEngineOptions, replica: 1, initialMembers: [] };
  const single = {
    'grove.v1.CoordinationService': Object.keys(coordinationRoutes(engine, options)),
    'grove.v1.MaintenanceService': Object.keys(maintenanceRoutes(engine, options)).filter((name) => name !== 'SaveSnapshot'),
    'grove.v1.RecipeService': ['Hold', ...recipeMethods],
    'grove.v1.DiagnosticsService': ['ListSessions', 'ListTraffic', 'ListRules', 'Examine', 'RecordBackup', 'Relay'],
    'grove.v1.HistoryService': ['GetHistoryInfo', 'PurgeHistory'],
  };
  const streams = {
    'grove.v1.CoordinationService': [
      { name: 'Session', requestStream: true, responseStream: true },
      { name: 'Watch', requestStream: false, responseStream: true },
    ],
    'grove.v1.MaintenanceService': [{ name: 'SaveSnapshot', requestStream: false, responseStream: true }],
    'grove.v1.RecipeService': [{ name: 'FollowHolders', requestStream: false, responseStream: true }],
    'grove.v1.DiagnosticsService': [],
    'grove.v1.HistoryService': ['ListChanges', 'ReadAt', 'Diff', 'Restore'].map((name) => ({
      name,
      requestStream: false,
      responseStream: true,
    })),
  };
  const streamed = Object.entries(streams).flatMap(([service, methods]) => methods.map(({ name }) => methodPath(service, name)));
  expect([...streamingMethods]).toEqual(streamed);
  // The route table is keyed by method name.
  const names = [...Object.values(single).flat(), ...Object.values(streams).flatMap((methods) => methods.map(({ name }) => name))];
  expect(new Set(names).size).toBe(names.length);
  const root = join(__dirname, '..', '..', '..', '..', 'proto');
  const files = readdirSync(join(root, 'grove', 'v1')).flatMap((name) => (name.endsWith('.proto') ? `grove/v1/${name}` : []));
  const protocol = loadSync(files, { includeDirs: [root] });
  for (const service of clientServices) {
    const inOrder = (methods: { path: string; requestStream: boolean; responseStream: boolean }[]) =>
      methods
        .map(({ path, requestStream, responseStream }) => ({ path, requestStream, responseStream }))
        .sort((a, b) => (a.path < b.path ? -1 : 1));
    const served = [...single[service].map((name) => ({ name, requestStream: false, responseStream: false })), ...streams[service]];
    expect(inOrder(served.map(({ name, ...streaming }) => ({ path: methodPath(service, name), ...streaming })))).toEqual(
      inOrder(Object.values(protocol[service] ?? {}) as { path: string; requestStream: boolean; responseStream: boolean }[]),
    );
  }
});
