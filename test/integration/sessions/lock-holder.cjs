// Holds a lock like a typical application, which does its work whenever its session is connected. Each time it checks the connection,
// it appends a line to FILE with the time at which the check began, and the state.
// Usage: node lock-holder.cjs ENDPOINTS FILE
const { appendFileSync } = require('node:fs');
require('../../../.config/register.cjs');
const { connect } = require('@grove/typescript');

async function main([endpoints = '', file = '']) {
  const client = await connect({ endpoints: endpoints.split(','), sessionTimeoutMs: 4_000 });
  await client.create('/lock', 'holder', { ephemeral: true });
  setInterval(() => {
    appendFileSync(file, `${process.hrtime.bigint()} ${client.state}\n`);
    if (client.state === 'EXPIRED') process.exit(0);
  }, 5);
}

void main(process.argv.slice(2));
