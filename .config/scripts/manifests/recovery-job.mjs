/** Builds recover.yaml, which scripts written for earlier releases use. The manual uses recover.sh. */

/**
 * Returns a Job that runs `grove-replica recover` with the settings and the volume of the StatefulSet's first pod.
 * @param {import('./render.mjs').KubernetesObject} statefulSet
 * @returns {import('./render.mjs').KubernetesObject}
 */
export function recoveryJob(statefulSet) {
  const { securityContext, containers, volumes } = statefulSet.spec.template.spec;
  const [{ image, imagePullPolicy, env, resources, volumeMounts, securityContext: containerContext }] = containers;
  const labels = { 'app.kubernetes.io/name': 'grove-recover', 'app.kubernetes.io/instance': 'grove' };
  const container = { name: 'recover', image, imagePullPolicy, args: ['recover'], env, resources, volumeMounts };
  const spec = {
    hostname: 'grove-0',
    restartPolicy: 'Never',
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext,
    containers: [{ ...container, securityContext: containerContext }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-grove-0' } }, ...volumes],
  };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: 'grove-recover', labels },
    spec: { backoffLimit: 0, template: { metadata: { labels }, spec } },
  };
}
