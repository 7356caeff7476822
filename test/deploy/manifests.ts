import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { IPodDisruptionBudget } from 'kubernetes-models/policy/v1/PodDisruptionBudget';
import type { IStatefulSet } from 'kubernetes-models/apps/v1/StatefulSet';
import type { IRole } from 'kubernetes-models/rbac.authorization.k8s.io/v1/Role';
import type { IRoleBinding } from 'kubernetes-models/rbac.authorization.k8s.io/v1/RoleBinding';
import type { IService } from 'kubernetes-models/v1/Service';
import type { IServiceAccount } from 'kubernetes-models/v1/ServiceAccount';
import { parse, parseAllDocuments } from 'yaml';
import { repositoryRoot } from '../cluster/repository';

const directory = join(repositoryRoot, 'deploy', 'kubernetes');

/** A Kubernetes object and its source file. */
export interface Manifest {
  readonly file: string;
  readonly object: { readonly apiVersion: string; readonly kind: string; readonly metadata: { readonly name: string } };
}

/** Returns the objects that `kubectl apply -k deploy/kubernetes` creates. */
export function readManifests(): readonly Manifest[] {
  const { resources } = parse(readFileSync(join(directory, 'kustomization.yaml'), 'utf8')) as { resources: string[] };
  return resources.flatMap((file) => readManifestsOf(file));
}

/** Returns the objects in one manifest file. */
export function readManifestsOf(file: string): readonly Manifest[] {
  return parseAllDocuments(readFileSync(join(directory, file), 'utf8')).map((document) => ({
    file,
    object: document.toJS() as Manifest['object'],
  }));
}

interface ObjectsByKind {
  readonly StatefulSet: IStatefulSet;
  readonly Service: IService;
  readonly PodDisruptionBudget: IPodDisruptionBudget;
  readonly ServiceAccount: IServiceAccount;
  readonly Role: IRole;
  readonly RoleBinding: IRoleBinding;
}

/** Returns the object with this kind and name. The cast is safe because another test validates the manifests against the schema. */
export function manifest<Kind extends keyof ObjectsByKind>(kind: Kind, name: string): ObjectsByKind[Kind] {
  const found = readManifests().find(({ object }) => object.kind === kind && object.metadata.name === name);
  if (found === undefined) throw new Error(`no ${kind} ${name} in ${directory}`);
  return found.object as unknown as ObjectsByKind[Kind];
}

/** The pod that the StatefulSet creates for one ordinal. */
export interface Pod {
  readonly hostname: string;
  /** The pod's name under the headless Service, relative to the namespace. */
  readonly dnsName: string;
  /** The variables with plain values. The others come from Secrets. */
  readonly env: Readonly<Record<string, string>>;
}

/** Returns a pod as the component `insecure` changes it. */
export function insecure(pod: Pod): Pod {
  const patch = readManifestsOf('overlays/insecure/stateful-set.yaml')[0]?.object as unknown as IStatefulSet;
  const changes = patch.spec?.template.spec?.containers[0]?.env ?? [];
  // An entry without a value deletes the variable.
  const entries = Object.entries({ ...pod.env, ...Object.fromEntries(changes.map(({ name, value }) => [name, value])) });
  return { ...pod, env: Object.fromEntries(entries.flatMap(([name, value]) => (value === undefined ? [] : [[name, value] as const]))) };
}

/** Returns `count` pods of the StatefulSet; by default, one per replica. */
export function podsOf(set: IStatefulSet, count = set.spec?.replicas ?? 0): readonly Pod[] {
  const [container, ...others] = set.spec?.template.spec?.containers ?? [];
  if (container === undefined || others.length > 0) throw new Error('a pod must have exactly one container');
  const env = Object.fromEntries((container.env ?? []).flatMap(({ name, value }) => (value === undefined ? [] : [[name, value] as const])));
  return Array.from({ length: count }, (_, ordinal) => {
    const hostname = `${set.metadata?.name ?? ''}-${ordinal}`;
    return { hostname, dnsName: `${hostname}.${set.spec?.serviceName ?? ''}`, env };
  });
}
