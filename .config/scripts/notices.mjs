/** Collects the licences of the bundled libraries. These licences must accompany every copy of a bundle. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from './setup.mjs';

const ofPackage = /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//;

/** Writes the licence notices to `file`. `inputs` lists the files that esbuild read, relative to the repository root. */
export function writeNotices(file, inputs) {
  const directories = new Set([...inputs].map((path) => ofPackage.exec(path)?.[1]).filter((directory) => directory !== undefined));
  const texts = [...directories].sort().map((directory) => {
    const { name, version, license } = JSON.parse(readFileSync(join(repositoryRoot, directory, 'package.json'), 'utf8'));
    const licenceFile = readdirSync(join(repositoryRoot, directory)).find((entry) => /^licen[cs]e/i.test(entry));
    const text = licenceFile === undefined ? '' : `\n${readFileSync(join(repositoryRoot, directory, licenceFile), 'utf8').trim()}\n`;
    return `${name} ${version} (${license})\n${text}`;
  });
  writeFileSync(file, `Grove includes code from these libraries.\n\n${texts.join(`\n${'-'.repeat(80)}\n\n`)}`);
}
