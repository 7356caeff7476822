/** Describes a release in CycloneDX 1.6. Tools that read the lockfile cannot tell which libraries were bundled or compiled in. */
import { createHash } from 'node:crypto';
import { rootPackage } from '../install-package.mjs';

/**
 * @typedef {object} Dependency
 * @property {string} name
 * @property {string} [ecosystem] The type of its package URL. Default: npm.
 * @property {string} [version] Absent if pip selects it, or if another library vendors the code.
 * @property {string} license An SPDX expression.
 * @property {string} [cpe] Its name in the National Vulnerability Database, if scanners cannot use its package URL.
 */
/** @typedef {{ file: string, dependencies: Dependency[] }} Artifact */

/**
 * @param {(Artifact & { sha256: string })[]} artifacts
 * @param {import('./commit.mjs').Commit} commit
 * @param {Record<string, string>} tools The versions of the build tools.
 * @returns {object}
 */
export function createSbom(artifacts, commit, tools) {
  const { version } = rootPackage;
  const licenses = [{ expression: rootPackage.license }];
  const libraries = new Map(artifacts.flatMap(({ dependencies }) => dependencies).map((library) => [packageUrl(library), library]));
  const content = {
    metadata: {
      timestamp: commit.time.toISOString(),
      tools: { components: Object.entries(tools).map(([name, version]) => ({ type: 'application', name, version })) },
      component: { type: 'application', 'bom-ref': 'grove', name: 'grove', version, licenses },
      properties: [{ name: 'grove:commit', value: commit.id }],
    },
    components: [
      ...artifacts.map(({ file, sha256 }) => ({
        type: 'file',
        'bom-ref': file,
        name: file,
        version,
        licenses,
        hashes: [{ alg: 'SHA-256', content: sha256 }],
      })),
      ...[...libraries].map(([purl, { name, version, license, cpe }]) => ({
        type: 'library',
        'bom-ref': purl,
        name,
        version,
        purl,
        cpe,
        licenses: [{ expression: license }],
      })),
    ],
    dependencies: [
      { ref: 'grove', dependsOn: artifacts.map(({ file }) => file) },
      ...artifacts.map(({ file, dependencies }) => ({ ref: file, dependsOn: [...new Set(dependencies.map(packageUrl))].sort() })),
    ],
  };
  return { bomFormat: 'CycloneDX', specVersion: '1.6', serialNumber: serialNumber(content), version: 1, ...content };
}

/** @type {(dependency: Dependency) => string} */
function packageUrl({ ecosystem = 'npm', name, version }) {
  const path = name.split('/').map(encodeURIComponent).join('/');
  return `pkg:${ecosystem}/${path}${version === undefined ? '' : `@${encodeURIComponent(version)}`}`;
}

/**
 * Derives a version 8 UUID (RFC 9562) from the content, because a random one would differ between builds.
 * @type {(content: object) => string}
 */
function serialNumber(content) {
  const hash = createHash('sha256').update(JSON.stringify(content)).digest('hex');
  return hash.replace(/(.{8})(.{4})(.{3})(.{3})(.{12}).*/, 'urn:uuid:$1-$2-8$3-8$4-$5');
}
