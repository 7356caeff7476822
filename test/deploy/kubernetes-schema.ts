import { join } from 'node:path';
import { PodDisruptionBudget } from 'kubernetes-models/policy/v1/PodDisruptionBudget';
import { Deployment } from 'kubernetes-models/apps/v1/Deployment';
import { StatefulSet } from 'kubernetes-models/apps/v1/StatefulSet';
import { CronJob } from 'kubernetes-models/batch/v1/CronJob';
import { Job } from 'kubernetes-models/batch/v1/Job';
import { NetworkPolicy } from 'kubernetes-models/networking.k8s.io/v1/NetworkPolicy';
import { Role } from 'kubernetes-models/rbac.authorization.k8s.io/v1/Role';
import { RoleBinding } from 'kubernetes-models/rbac.authorization.k8s.io/v1/RoleBinding';
import { ConfigMap } from 'kubernetes-models/v1/ConfigMap';
import { PersistentVolumeClaim } from 'kubernetes-models/v1/PersistentVolumeClaim';
import { Pod } from 'kubernetes-models/v1/Pod';
import { Secret } from 'kubernetes-models/v1/Secret';
import { Service } from 'kubernetes-models/v1/Service';
import { ServiceAccount } from 'kubernetes-models/v1/ServiceAccount';
import ts from 'typescript';
import type { Manifest } from './manifests';

/** Kinds that the manifests use, with the validator compiled from Kubernetes' OpenAPI schema and the module of its type. */
const kinds = {
  StatefulSet: { apiVersion: 'apps/v1', model: StatefulSet, module: 'kubernetes-models/apps/v1/StatefulSet', type: 'IStatefulSet' },
  Deployment: { apiVersion: 'apps/v1', model: Deployment, module: 'kubernetes-models/apps/v1/Deployment', type: 'IDeployment' },
  ConfigMap: { apiVersion: 'v1', model: ConfigMap, module: 'kubernetes-models/v1/ConfigMap', type: 'IConfigMap' },
  Service: { apiVersion: 'v1', model: Service, module: 'kubernetes-models/v1/Service', type: 'IService' },
  PodDisruptionBudget: {
    apiVersion: 'policy/v1',
    model: PodDisruptionBudget,
    module: 'kubernetes-models/policy/v1/PodDisruptionBudget',
    type: 'IPodDisruptionBudget',
  },
  Pod: { apiVersion: 'v1', model: Pod, module: 'kubernetes-models/v1/Pod', type: 'IPod' },
  Secret: { apiVersion: 'v1', model: Secret, module: 'kubernetes-models/v1/Secret', type: 'ISecret' },
  CronJob: { apiVersion: 'batch/v1', model: CronJob, module: 'kubernetes-models/batch/v1/CronJob', type: 'ICronJob' },
  Job: { apiVersion: 'batch/v1', model: Job, module: 'kubernetes-models/batch/v1/Job', type: 'IJob' },
  ServiceAccount: { apiVersion: 'v1', model: ServiceAccount, module: 'kubernetes-models/v1/ServiceAccount', type: 'IServiceAccount' },
  Role: {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    model: Role,
    module: 'kubernetes-models/rbac.authorization.k8s.io/v1/Role',
    type: 'IRole',
  },
  RoleBinding: {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    model: RoleBinding,
    module: 'kubernetes-models/rbac.authorization.k8s.io/v1/RoleBinding',
    type: 'IRoleBinding',
  },
  NetworkPolicy: {
    apiVersion: 'networking.k8s.io/v1',
    model: NetworkPolicy,
    module: 'kubernetes-models/networking.k8s.io/v1/NetworkPolicy',
    type: 'INetworkPolicy',
  },
  PersistentVolumeClaim: {
    apiVersion: 'v1',
    model: PersistentVolumeClaim,
    module: 'kubernetes-models/v1/PersistentVolumeClaim',
    type: 'IPersistentVolumeClaim',
  },
} as const;

/** Returns false for the custom resources of cert-manager and the Prometheus operator, whose schemas are not available here. */
export function isBuiltIn({ apiVersion }: Manifest['object']): boolean {
  return !/^(cert-manager\.io|monitoring\.coreos\.com)\//.test(apiVersion);
}

function kindOf({ object }: Manifest): (typeof kinds)[keyof typeof kinds] {
  const kind = Object.entries(kinds).find(([name, { apiVersion }]) => name === object.kind && apiVersion === object.apiVersion)?.[1];
  if (kind === undefined) throw new Error(`no schema for ${object.apiVersion} ${object.kind}`);
  return kind;
}

/** Validates an object against the Kubernetes schema. Returns the validation error, or null if the object is valid. */
export function schemaViolation(manifest: Manifest): string | null {
  const { model: Model } = kindOf(manifest);
  try {
    // The cast is safe because this call validates the shape.
    new Model(manifest.object as never).validate();
    return null;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/**
 * Returns the manifest fields that Kubernetes does not define. The schema allows unknown fields, so it would accept a misspelled field
 * name. This function finds such fields with TypeScript's excess property check against the generated types.
 */
export function unknownFields(manifests: readonly Manifest[]): readonly string[] {
  const source = manifests
    .map((manifest, index) => {
      const { module, type } = kindOf(manifest);
      return `const object${index}: import('${module}').${type} = ${JSON.stringify(manifest.object, null, 1)};`;
    })
    .join('\n');
  const fileName = join(__dirname, 'manifests-as-literals.ts');
  const options: ts.CompilerOptions = {
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    types: [],
    module: ts.ModuleKind.Node16,
    target: ts.ScriptTarget.ES2022,
  };
  const host = ts.createCompilerHost(options);
  const { getSourceFile, fileExists, readFile } = host;
  host.getSourceFile = (name, language) =>
    name === fileName ? ts.createSourceFile(name, source, language) : getSourceFile.call(host, name, language);
  host.fileExists = (name) => name === fileName || fileExists.call(host, name);
  host.readFile = (name) => (name === fileName ? source : readFile.call(host, name));
  const program = ts.createProgram([fileName], options, host);
  return ts.getPreEmitDiagnostics(program).map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, ' '));
}
