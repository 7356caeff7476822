import { execFile, spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { GroveCluster } from '../cluster/grove-cluster';
import { repositoryRoot } from '../cluster/repository';
import { installJavaLibrary, javaLibrary } from './java-library';

const hasTools = spawnSync('sh', ['-c', 'command -v gradle']).status === 0 && 'classPath' in javaLibrary();

(hasTools ? test : test.skip)(
  'Gradle builds one jar with the Java client (needs a JDK, Maven and Gradle)',
  async () => {
    const cluster = await GroveCluster.start({ name: 'java-gradle', replicas: 1 });
    try {
      const cwd = join(cluster.directory, 'application');
      cpSync(join(repositoryRoot, 'test', 'clients', 'java', 'packaging'), cwd, { recursive: true });
      const { repository, version } = installJavaLibrary(join(cluster.directory, 'repository'));
      const options = ['--no-daemon', '--offline', '--gradle-user-home', join(cluster.directory, 'gradle')];
      const run = promisify(execFile);
      await run('gradle', [...options, `-PgroveRepository=${repository}`, `-PgroveVersion=${version}`, 'jar'], { cwd });
      const { stdout } = await run('java', ['-cp', 'build/libs/application.jar', 'example.Main', cluster.endpoint(1)], { cwd });
      expect(stdout).toBe('held: true\nNONODE\n');
    } finally {
      await cluster.close();
    }
  },
  300_000,
);
