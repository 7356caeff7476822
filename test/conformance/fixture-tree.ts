import { encodeOperation, type Operation } from '@grove/wire';
import { QUOTA, create, remove, setData } from './cases';
import type { Session, ConformanceHarness } from './harness';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Creates the fixture tree for the test cases. Returns the session that owns the ephemeral znodes. */
export function createFixtureTree(world: ConformanceHarness): Session {
  const owner = world.session();
  const operations: Operation[] = [
    // /p ends up with version 1 and a child, so a check or delete with version 0 fails.
    create('/p', { data: bytes('zero') }),
    create('/p/c'),
    setData('/p', null, bytes('one')),
    create('/leaf'),
    create('/e', { kind: 'ephemeral' }),
    // /q gets two sequential children, and the first child is then deleted.
    create('/q'),
    create('/q/n-', { sequential: true }),
    create('/q/n-', { sequential: true }),
    remove('/q/n-0000000000'),
    // /full contains as many znodes as its quota allows.
    create('/full'),
    create('/full/c'),
    { type: 'setQuota', path: '/full', quota: QUOTA },
  ];
  for (const operation of operations) {
    const { code } = owner.do(encodeOperation(operation));
    if (code !== 'OK') throw new Error(`${JSON.stringify(operation)} returned ${code}`);
  }
  return owner;
}
