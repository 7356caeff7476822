import { readConfiguration, type Configuration } from '../configuration/configuration';
import { FakeEngine } from '../testing/fake-engine.testkit';
import { MemberAddresses } from './member-addresses';

test('a --previous-members that is not the stored list is named, with the right value', () => {
  const flags = '--replica 1 --data-dir data --members 1=c:7420,2=a:7420 --previous-members 1=b:7420,2=a:7420'.split(' ');
  const { configuration } = readConfiguration(flags, {}, 'host', '0') as { configuration: Configuration };
  const members = ['a', 'b'].map((host, at) => ({
    id: at + 1,
    incarnation: host,
    voter: true,
    peerAddress: `${host}:7420`,
    clientAddress: `${host}:7410`,
  }));
  const status = { ...new FakeEngine().state, replica: 1, ready: true, config: { members } };
  const log = jest.fn();
  new MemberAddresses({ status: () => status, changeMembers: jest.fn() }, configuration, { log }).poll();
  expect(log).toHaveBeenCalledWith(
    'warn',
    expect.stringContaining('--previous-members does not match the stored addresses'),
    expect.objectContaining({ remedy: expect.stringContaining('--previous-members 1=a:7420/a:7410,2=b:7420/b:7410') as string }),
  );
});
