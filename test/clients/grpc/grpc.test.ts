import { grpcClients } from './grpc-clients';

/** Runs the quick clients whose toolchains are installed. `npm run clients` runs all of them. */
describe('official gRPC clients and h2spec', () => {
  for (const { name, prepare } of grpcClients.filter(({ quick }) => quick)) {
    const found = prepare();
    if ('missing' in found) {
      test.skip(`${name} (${found.missing})`, () => undefined);
      continue;
    }
    test(name, async () => expect((await found.run([]))[0]).toMatch(/^ok /), 180_000);
  }
});
