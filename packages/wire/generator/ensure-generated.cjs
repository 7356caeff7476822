'use strict';
const { createHash } = require('node:crypto');
const { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } = require('node:fs');
const { join, resolve } = require('node:path');

const protoRoot = join(__dirname, '../../../proto');
const target = join(__dirname, '../src/generated');
const stamp = join(target, 'inputs.sha256');

// Libraries are loaded on demand, because this file is imported before they are installed, and most calls have nothing to generate.
const schemaOf = (root) => require('./schema.cjs').schemaOf(root);
const outputs = {
  'messages.ts': (root) => require('./codecs.cjs').messagesSource(schemaOf(root)),
  'views.ts': (root) => require('./views.cjs').viewsSource(schemaOf(root)),
  'tables.ts': (root) => require('./tables.cjs').tablesSource(schemaOf(root)),
  'json-types.ts': (root) => require('./json-types.cjs').jsonTypes(root),
  'grove.js': (root) => require('./reference-codec.cjs').referenceCodec(root),
  'grove.d.ts': (root) => require('./reference-codec.cjs').referenceTypes(root),
};

function filesIn(directory, extension) {
  const names = readdirSync(directory, { recursive: true }).filter((name) => name.endsWith(extension));
  return names.sort().map((name) => join(directory, name));
}

const hasContent = (file, text) => existsSync(file) && readFileSync(file, 'utf8') === text;

/** Writes src/generated/, unless it is up to date with proto/ and this generator. */
exports.ensureGenerated = () => {
  const protoFiles = [...filesIn(protoRoot, '.proto'), ...filesIn(join(__dirname, 'standard'), '.proto')];
  const hash = createHash('sha256');
  for (const file of [...protoFiles, ...filesIn(__dirname, '.cjs'), join(__dirname, '../package.json')]) hash.update(readFileSync(file));
  const digest = hash.digest('hex');
  if (hasContent(stamp, digest) && Object.keys(outputs).every((name) => existsSync(join(target, name)))) return;

  const { Root } = require('protobufjs');
  const root = new Root();
  root.resolvePath = (_importer, file) => resolve(protoRoot, file);
  root.loadSync(protoFiles, { alternateCommentMode: true }).resolveAll();
  mkdirSync(target, { recursive: true });
  for (const name of readdirSync(target)) if (!(name in outputs)) rmSync(join(target, name));
  for (const [name, generate] of Object.entries(outputs)) {
    const text = `// Generated from proto/ by packages/wire/generator. Do not edit.\n${generate(root)}`;
    // An unchanged file keeps its modification time, so that nothing is rebuilt.
    if (!hasContent(join(target, name), text)) writeFileSync(join(target, name), text);
  }
  writeFileSync(stamp, digest);
};
