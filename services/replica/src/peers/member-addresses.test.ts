import type { EngineApi } from '@grove/engine';
import type { Configuration } from '../configuration/configuration';
import { MemberAddresses } from './member-addresses';

test.each([
  ['of-1', ['the data directory belongs to replica 1, but --replica is 2']],
  ['of-2', []],
  ['unknown', []],
  ['', []],
])('replica 2 with the incarnation %j logs %j', (incarnation, expected) => {
  const members = ['of-1', 'of-2', ''].map((each, at) => ({ id: at + 1, incarnation: each }));
  const engine = { status: () => ({ replica: 2, config: { members } }) } as unknown as EngineApi;
  const messages: string[] = [];
  new MemberAddresses(engine, {} as Configuration, { log: (_level, message) => void messages.push(message) }).checkOwner(incarnation);
  expect(messages).toEqual(expected);
});
