import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { ClusterConfig } from '@grove/raft';

/** Planted faults in the membership rules, patched into the compiled modules. */

/**
 * Returns the compiled Raft module that exports `name`. Other modules call the function through the exports object, so it can be replaced
 * there.
 */
export function raftModuleExporting<Name extends string>(file: string, name: Name): Record<Name, unknown> {
  const require = createRequire(__filename);
  const found: unknown = require(join(dirname(require.resolve('@grove/raft')), file));
  if (typeof found !== 'object' || found === null || !(name in found))
    throw new Error(`${file} no longer exports ${name}; update this planted fault`);
  return found as Record<Name, unknown>;
}

/** Makes a joint configuration require a majority of the new voters only. */
export function forgetJointMajority(): void {
  raftModuleExporting('quorum.js', 'electorateOf').electorateOf = ({ members }: ClusterConfig) => [
    members.filter(({ voter }) => voter).map(({ id }) => id),
  ];
}

/** Lets a new leader accept a membership change before it has committed an entry of its term. */
export function changeMembersEarly(): void {
  const membership = raftModuleExporting('membership.js', 'proposeConfig');
  const propose = membership.proposeConfig as (core: object, config: ClusterConfig) => void;
  membership.proposeConfig = (core: object, config: ClusterConfig): void => {
    Object.defineProperty(core, 'ready', { value: true, configurable: true });
    try {
      propose(core, config);
    } finally {
      Reflect.deleteProperty(core, 'ready');
    }
  };
}
