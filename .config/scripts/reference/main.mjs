/** Generates the pages of docs/reference from the source. With `--check`, fails if a page is out of date instead. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import '../../register.cjs';
import { repositoryRoot } from '../setup.mjs';
import { alertsPage } from './alerts.mjs';
import { cliPage } from './cli.mjs';
import { errorsPage } from './errors.mjs';
import { metricsPage } from './metrics.mjs';
import { settingsPage } from './settings.mjs';
import { typescriptApiPage } from './typescript-api.mjs';

const pages = {
  settings: settingsPage,
  cli: cliPage,
  metrics: metricsPage,
  alerts: alertsPage,
  errors: errorsPage,
  'typescript-api': typescriptApiPage,
};
const load = createRequire(import.meta.url);
const read = (path) => readFileSync(join(repositoryRoot, path), 'utf8');

for (const [name, generate] of Object.entries(pages)) {
  const path = `docs/reference/${name}.md`;
  const text = await generate(load, read);
  if (!process.argv.includes('--check')) writeFileSync(join(repositoryRoot, path), text);
  else if (!existsSync(join(repositoryRoot, path)) || read(path) !== text) {
    console.error(`${path} is out of date: run \`npm run fix\``);
    process.exitCode = 1;
  }
}
