/** Copies deploy/prometheus/rules.yaml into prometheus-rule.yaml, replacing everything after `spec:`. */
import { readFileSync, writeFileSync } from 'node:fs';

const rules = readFileSync(new URL('../../../prometheus/rules.yaml', import.meta.url), 'utf8');
const file = new URL('prometheus-rule.yaml', import.meta.url);
const [own = ''] = /^[^]*?^spec:\n/m.exec(readFileSync(file, 'utf8')) ?? [];
writeFileSync(file, own + rules.replace(/^(?=.)/gm, '  '));
