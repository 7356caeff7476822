/** Collects the licences of bundled libraries, which must accompany every copy. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from './setup.mjs';

const ofPackage = /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//;

/** Writes the licence notices to `file`. `inputs` lists the files that esbuild read, relative to the repository root. */
export function writeNotices(file, inputs) {
  const folders = new Set([...inputs].map((path) => ofPackage.exec(path)?.[1]).filter((folder) => folder !== undefined));
  const texts = [...folders].sort().map((folder) => {
    const { name, version, license } = JSON.parse(readFileSync(join(repositoryRoot, folder, 'package.json'), 'utf8'));
    const licenceFile = readdirSync(join(repositoryRoot, folder)).find((entry) => /^licen[cs]e/i.test(entry));
    const text = licenceFile === undefined ? '' : `\n${readFileSync(join(repositoryRoot, folder, licenceFile), 'utf8').trim()}\n`;
    return `${name} ${version} (${license})\n${text}`;
  });
  writeFileSync(file, `Grove includes code from these libraries.\n\n${texts.join(`\n${'-'.repeat(80)}\n\n`)}`);
}
