import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { readConfiguration } from '@grove/replica/internal/configuration/configuration';
import { repositoryRoot } from '../cluster/repository';

interface Service {
  readonly image: string;
  readonly environment: Readonly<Record<string, string | null>>;
  readonly ports: readonly string[];
}

const read = (path: string): string => readFileSync(join(repositoryRoot, path), 'utf8');
const { version } = JSON.parse(read('package.json')) as { readonly version: string };

/** Returns the GROVE_ variables that a file mentions, including in comments, and that the settings reference does not list. */
function unknownSettings(path: string): string[] {
  const reference = read('docs/reference/settings.md');
  return (read(path).match(/GROVE_[A-Z0-9_]+/g) ?? []).filter((name) => !reference.includes(`\`${name}\``));
}

test.each(['systemd/grove.service', 'systemd/grove.env', 'compose/compose.yaml'])('deploy/%s names only settings that exist', (file) => {
  expect(unknownSettings(`deploy/${file}`)).toEqual([]);
});

test('the systemd unit waits for the quorum, and lets the shutdown finish afterwards', () => {
  const unit = read('deploy/systemd/grove.service');
  const environment = Object.fromEntries([...unit.matchAll(/^Environment=(\w+)=(\S+)/gm)].map(([, name = '', value]) => [name, value]));
  const result = readConfiguration(['--replica', '1', '--members', '1=a:7420'], environment, 'host', version);
  if (result.type !== 'configuration') throw new Error(JSON.stringify(result));
  const { shutdownQuorumWaitMs, shutdownTimeoutMs } = result.configuration;
  expect(shutdownQuorumWaitMs).toBeGreaterThan(0);
  expect(Number(/^TimeoutStopSec=(\d+)$/m.exec(unit)?.[1]) * 1_000).toBeGreaterThan(shutdownQuorumWaitMs + shutdownTimeoutMs);
});

describe('the Compose file', () => {
  const { services } = parse(read('deploy/compose/compose.yaml'), { merge: true }) as { readonly services: Record<string, Service> };

  it.each([1, 2, 3])('runs replica %i from the current image, with ports on loopback only', (replica) => {
    const service = services[`grove-${replica}`];
    const environment = Object.entries(service?.environment ?? {}).map(([name, value]) => [name, value ?? undefined] as const);
    expect(readConfiguration([], Object.fromEntries(environment), 'host', version)).toMatchObject({
      configuration: { engine: { replica } },
    });
    expect(service?.image).toBe(`grove:${version}`);
    expect(service?.ports.filter((port) => !port.startsWith('127.0.0.1:'))).toEqual([]);
  });
});
