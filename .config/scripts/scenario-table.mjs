/**
 * Fills in the last column of the scenario table in test/README.md. For each scenario, the column lists the files that have a test whose name
 * starts with the scenario's number. `npm run fix` writes the column, and `npm run verify` checks it.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from './setup.mjs';

const page = 'test/README.md';
const testFile = /[.]test[.]ts$|[.]py$/;
/** The labels at the start of a string literal, as in `'P5 S01 S02 a power loss…'`. A scenario has two digits, so Amazon S3 is none. */
const leadingLabels = /['"`]((?:(?:P\d{1,2}|S\d\d)\b[ ,:]*)+)/g;
const row = /^\| (\d+) \| (.*?) \| .* \|$/;

/** Returns a map from each scenario number to the files that test that scenario. */
function filesByScenario() {
  const files = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard', 'packages', 'services', 'test'], {
    cwd: repositoryRoot,
    encoding: 'utf8',
  });
  const scenarioFiles = new Map();
  for (const file of files.split('\n').filter((name) => testFile.test(name))) {
    let text;
    try {
      text = readFileSync(join(repositoryRoot, file), 'utf8');
    } catch {
      continue; // Skip a file that has been deleted but is still in git's index.
    }
    for (const [, labels] of text.matchAll(leadingLabels)) {
      for (const [, number] of labels.matchAll(/S(\d\d)/g)) {
        scenarioFiles.getOrInsert(Number(number), new Set()).add(file);
      }
    }
  }
  return scenarioFiles;
}

const scenarioFiles = filesByScenario();
const known = new Set();
const before = readFileSync(join(repositoryRoot, page), 'utf8');
const lines = before.split('\n').map((line) => {
  const match = row.exec(line);
  if (match === null) return line;
  const scenario = Number(match[1]);
  known.add(scenario);
  const where = [...(scenarioFiles.get(scenario) ?? [])].sort().map((file) => `\`${file}\``);
  return `| ${match[1]} | ${match[2]} | ${where.length === 0 ? 'not yet' : where.join(', ')} |`;
});
const after = lines.join('\n');
const unlisted = [...scenarioFiles.keys()].filter((scenario) => !known.has(scenario));

if (unlisted.length > 0) {
  console.error(`Test names refer to the scenarios ${unlisted.join(', ')}, but ${page} has no row for them.`);
  process.exitCode = 1;
}
if (after !== before) {
  if (process.argv.includes('--check')) {
    console.error(`${page} is out of date: run \`npm run fix\`.`);
    process.exitCode = 1;
  } else {
    writeFileSync(join(repositoryRoot, page), after);
  }
}
