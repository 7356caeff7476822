/** Fakes the timers as Vitest does, with the same library. A fake `process.nextTick` would stop the sockets of Node.js itself. */
const useClient = require('./use-client.cjs');

const [library, order] = process.argv.slice(2);
process.env.VITEST = 'true';
let clock;
const install = () => (clock ??= require(library).install({ toNotFake: ['nextTick'] }));
if (order === 'before') install();
void useClient(require('grovekeeper'), install, () => clock.tick(3_600_000)).then(() => {
  clock.uninstall();
  console.log('ok');
});
