import { join } from 'node:path';
import { grove } from '../../cluster/grove-command';
import { recover } from '../../cluster/recover-command';
import { untilBackedUp } from '../../integration/backup/backup-age';
import { writeDirectory } from '../pack';
import { RELEASES_FROM_LEVEL_4 } from '../release';
import { listAll, persistentContents } from './listing';
import { connectAs, openRecording, readRecording, start, SUPERUSER_AUTH } from './recorded-cluster';
import { CONTINUOUS_DIRECTORY } from './recorded-state';

describe.each(RELEASES_FROM_LEVEL_4)('a continuous backup written by release $commit', ({ commit }) => {
  test.each(['the latest', 'an earlier'])(
    'recovers a cluster to %s moment',
    async (moment) => {
      const { cluster, state } = await openRecording(commit, 'continuous.br', 1);
      const isLatest = moment === 'the latest';
      const at = isLatest ? [] : ['--at', String(state.history?.moments.earlier)];
      expect(await recover(cluster, 1, '--from', join(cluster.directory, CONTINUOUS_DIRECTORY), ...at)).toMatchObject({ code: 0 });
      await start(cluster);
      const recovered = await listAll(await connectAs(cluster, SUPERUSER_AUTH));
      const expected = isLatest ? state.listing : state.earlierListing;
      expect(persistentContents(recovered)).toEqual(expected && persistentContents(expected));
    },
    120_000,
  );

  test('is continued by the upgraded cluster, and stays recoverable after the feature level is raised', async () => {
    const { cluster, state } = await openRecording(commit, 'three.br', 3, {
      settings: (directory) => ({
        GROVE_BACKUP_URL: join(directory, CONTINUOUS_DIRECTORY),
        GROVE_BACKUP_INTERVAL_MS: '100',
        // Keep the recorded objects, which are older than the default retention period.
        GROVE_BACKUP_RETENTION_MS: '315360000000',
      }),
    });
    writeDirectory(readRecording(commit, 'continuous.br').files, cluster.directory);
    await start(cluster);
    await (await connectAs(cluster, SUPERUSER_AUTH)).put('/past/changed', 'upgraded');
    await untilBackedUp(cluster);
    await cluster.killAll();

    const url = join(cluster.directory, CONTINUOUS_DIRECTORY);
    const run = (...args: readonly string[]): ReturnType<typeof grove> => grove(cluster.endpoints(), ...args);
    const verified = await run('backup', 'verify', url, '--json');
    expect(verified.code).toBe(0);
    expect(JSON.parse(verified.out)).toMatchObject({ timelines: [{ faults: [] }] });
    for (const [text, ...at] of [['second', '--at', String(state.history?.moments.earlier)], ['upgraded']]) {
      const file = join(cluster.directory, `${text}.backup`);
      expect(await run('backup', 'export', url, file, ...at)).toMatchObject({ code: 0 });
      expect((await run('backup', 'inspect', file)).out).toContain(`by Grove ${(await run('--version')).out.trim()}`);
      expect(await run('backup', 'inspect', file, '/past/changed', '--data')).toMatchObject({ code: 0, out: text });
    }
  }, 120_000);
});
