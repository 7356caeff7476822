// Holds a lock like a typical application, which does its work whenever its session is connected. Appends one line to FILE each time it
// checks the connection.
// Usage: node lock-holder.cjs ENDPOINTS FILE
const { appendFileSync } = require('node:fs');
const { connect } = require('@grove/client');

async function main([endpoints = '', file = '']) {
  const client = await connect({ endpoints: endpoints.split(','), sessionTimeoutMs: 4_000 });
  await client.create('/lock', 'holder', { ephemeral: true });
  setInterval(() => {
    appendFileSync(file, `${client.state}\n`);
    if (client.state === 'EXPIRED') process.exit(0);
  }, 5);
}

void main(process.argv.slice(2));
