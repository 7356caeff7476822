// @ts-check
/** Checks the files that repeat the version in package.json. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { rootPackage } from '../install-package.mjs';
import { repositoryRoot, SetupError } from '../setup.mjs';

/** @type {[file: string, version: RegExp][]} */
const declarations = [
  ['package-lock.json', /"version": "(.+)"/],
  ['services/replica/src/version.ts', /version: '(.+?)'/],
  ['packages/python/src/grovekeeper/_version.py', /__version__ = "(.+)"/],
  ['packages/java/pom.xml', /<version>(.+)<\/version>/],
  ['packages/java/client/pom.xml', /<version>(.+)<\/version>/],
  ['packages/java/junit/pom.xml', /<version>(.+)<\/version>/],
  ['packages/java/spring-boot-starter/pom.xml', /<version>(.+)<\/version>/],
  ['packages/java/examples/scheduler/pom.xml', /<version>(.+)<\/version>/],
  ['packages/java/examples/spring-boot/pom.xml', /<version>(.+)<\/version>/],
  ['test/clients/conformance/java/pom.xml', /<version>(.+)<\/version>/],
  ['deploy/helm/grove/Chart.yaml', /^version: "?([^"\s]+)/m],
  ['deploy/helm/grove/Chart.yaml', /^appVersion: "?([^"\s]+)/m],
  ['deploy/kubernetes/kustomization.yaml', /newTag: (\S+)/],
  ['deploy/compose/compose.yaml', /image: grove:(\S+)/],
];

/**
 * Returns the version. Throws if a file or the tag has another one.
 * @param {string | undefined} tag
 * @returns {string}
 */
export function checkVersions(tag) {
  const { version } = rootPackage;
  const mismatches = declarations.flatMap(([file, pattern]) => {
    const match = pattern.exec(readFileSync(join(repositoryRoot, file), 'utf8'));
    return match?.[1] === version ? [] : [`${file} has ${match?.[0] ?? 'no version'}`];
  });
  if (tag !== undefined && tag !== `v${version}`) mismatches.push(`the tag is "${tag}" instead of "v${version}"`);
  if (mismatches.length > 0) throw new SetupError(`package.json has version ${version}. Make these match:\n  ${mismatches.join('\n  ')}`);
  return version;
}
