import { createRequire } from 'node:module';
import type { ClusterConfig } from '@grove/raft';

/** This file patches deliberate bugs into the membership rules, to verify that the simulation detects them. */

/**
 * Returns the Raft module that exports the function `name`. Other modules call the function through the module's exports object,
 * so a test can replace the function on that object.
 */
export function raftModuleExporting<Name extends string>(file: string, name: Name): Record<Name, unknown> {
  const found: unknown = createRequire(__filename)(`@grove/raft/internal/${file}`);
  if (typeof found !== 'object' || found === null || !(name in found))
    throw new Error(`${file} no longer exports ${name}; update this planted fault`);
  return found as Record<Name, unknown>;
}

/** Deliberate bug: a joint configuration requires a majority of the new voters only. */
export function forgetJointMajority(): void {
  raftModuleExporting('quorum', 'electorateOf').electorateOf = ({ members }: ClusterConfig) => [
    members.filter(({ voter }) => voter).map(({ id }) => id),
  ];
}

/** Deliberate bug: a new leader accepts a membership change before it has committed an entry of its term. */
export function changeMembersEarly(): void {
  const membership = raftModuleExporting('membership', 'proposeConfig');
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
