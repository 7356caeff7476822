import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';
import { manual } from './manual';
import type { Namespace } from './namespace';

/** Runs a script outside the pods, where `grove` can reach the cluster only through the manual's `kubectl port-forward`. */
export function throughForwardedPort(namespace: Namespace, script: string): Promise<string> {
  const setup = `grove() { ${process.execPath} ${join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs')} "$@"; }
    exec 3< <(${manual('kubernetes', 'From your machine', 0)})
    read -r _ <&3
    export GROVE_ENDPOINTS=127.0.0.1:7410`;
  return namespace.run(`${setup}\n${script}`, { cwd: namespace.directory });
}
