/** A namespace of the test cluster, and a shell whose kubectl context points to it. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pause } from '../cluster/until';
import { inside, workDirectory, type CommandResult, type InsideOptions } from './cluster/control';

const POLL_MS = 1_000;

export class Namespace {
  /** A directory for the test's files. */
  readonly directory: string;
  readonly name: string;

  constructor(prefix: string) {
    mkdirSync(join(workDirectory, 'run'), { recursive: true });
    this.directory = mkdtempSync(join(workDirectory, 'run', 'namespace-'));
    this.name = `${prefix}-${this.directory.slice(-6).toLowerCase()}`;
  }

  /** Creates the namespace with the strictest Pod Security level, so that every pod of every test is checked against it. */
  async create(): Promise<void> {
    const { code, stderr } = await inside(`kubectl config view --raw > ${this.directory}/kubeconfig`);
    if (code !== 0) throw new Error(stderr);
    await this.run(`kubectl config set-context --current --namespace ${this.name}
      kubectl create namespace ${this.name}
      kubectl label namespace ${this.name} pod-security.kubernetes.io/enforce=restricted
      kubectl wait --for=create serviceaccount/default`);
  }

  /** Waits only for the pods, because Kubernetes sleeps for half of their grace period before it removes the namespace itself. */
  async delete(): Promise<void> {
    await this.run(`kubectl delete namespace ${this.name} --wait=false`);
    await this.waitFor('kubectl get pods --output name | wc -l', '0');
    rmSync(this.directory, { recursive: true });
  }

  /** Prefixes a script so that it runs in this namespace. */
  script(script: string): string {
    return `export KUBECONFIG=${this.directory}/kubeconfig\n${script}`;
  }

  attempt(script: string, options?: InsideOptions): Promise<CommandResult> {
    return inside(this.script(script), options);
  }

  /** Returns the script's output. If the script fails, the error includes the state of the pods. */
  async run(script: string, options?: InsideOptions): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(script, options);
    if (code === 0) return stdout.trim();
    throw new Error(`exit code ${code} from:\n${script}\n${stdout}${stderr}\n${await this.describePods()}`);
  }

  /** Repeats the script until it prints `expected`. */
  async waitFor(script: string, expected: string, timeoutMs = 120_000): Promise<void> {
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      const { stdout, stderr } = await this.attempt(script);
      if (stdout.trim() === expected) return;
      if (performance.now() > deadline) {
        throw new Error(`${script}\nprinted "${stdout.trim()}" instead of "${expected}"\n${stderr}\n${await this.describePods()}`);
      }
      await pause(POLL_MS);
    }
  }

  grove(args: string, pod = 'grove-0'): Promise<string> {
    return this.run(`kubectl exec ${pod} -- grove ${args}`);
  }

  /** Waits until exactly `count` pods are running and all of them are voters. */
  async settled(count: number, name = 'grove'): Promise<void> {
    await this.run(`kubectl rollout status statefulset ${name} --timeout=5m`);
    await this.waitFor(`kubectl get pods --output name | grep -cE '^pod/${name}-[0-9]$'`, String(count));
    await this.waitFor(`kubectl exec ${name}-0 -- grove --json member list | jq '[.members[] | select(.voter)] | length'`, String(count));
  }

  /** Returns the cluster ID that a pod reports, or "null" if it has none. */
  clusterId(pod = 'grove-0'): Promise<string> {
    const program = "fetch('http://localhost:7430/status').then((response) => response.text()).then(console.log)";
    return this.run(`kubectl exec ${pod} -- node -e "${program}" | jq -r .clusterId`);
  }

  /** Returns what a refused upgrade must not change: the StatefulSet's generation, and the pods. */
  revision(): Promise<string> {
    return this.run(
      "kubectl get statefulset/grove pod/grove-0 pod/grove-1 pod/grove-2 --output 'jsonpath={..metadata.uid} {..generation}'",
    );
  }

  nodeOf(pod: string): Promise<string> {
    return this.run(`kubectl get pod ${pod} --output 'jsonpath={.spec.nodeName}'`);
  }

  private async describePods(): Promise<string> {
    const { stdout } = await this.attempt(`kubectl get pods,pvc --output wide
      for pod in $(kubectl get pods --output name); do echo "$pod"; kubectl logs --tail=5 --request-timeout=3s "$pod" 2>&1 || true; done`);
    return stdout;
  }
}

/** Returns a namespace that exists while the tests of the current file or `describe` block run. */
export function useNamespace(prefix: string): Namespace {
  const namespace = new Namespace(prefix);
  beforeAll(() => namespace.create());
  afterAll(() => namespace.delete());
  return namespace;
}

/** Prints a measurement with the test output. */
export function report(line: string): void {
  process.stderr.write(`    ${line}\n`);
}
