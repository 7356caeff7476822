'use strict';
/**
 * A replica that logs its state checksum before and after each entry. `/status` cannot show the checksum of a recorded state, because a new
 * leader appends entries at once, and they advance the cluster's clock.
 */
const { writeSync } = require('node:fs');
const { join } = require('node:path');

const root = join(__dirname, '..', '..', '..');
const { Tree } = require(join(root, 'packages', 'tree', 'dist', 'index.js'));

// A new leader's no-op is the only entry that is certain to be applied before the replica is ready.
for (const name of ['apply', 'applyNoop']) {
  const original = Tree.prototype[name];
  Tree.prototype[name] = function (...args) {
    const before = this.digest();
    original.apply(this, args);
    writeSync(2, `digests ${before} ${this.digest()}\n`);
  };
}

require(join(root, 'services', 'replica', 'dist', 'main.js'));
