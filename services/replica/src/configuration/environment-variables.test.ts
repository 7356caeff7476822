import { REPLICA_VARIABLES } from '@grove/wire/dist/encoding/environment-variables';
import { readConfiguration } from './configuration';
import { environmentName, settingGroups } from './settings';

test('the list of known variables has exactly the settings', () => {
  const flags = Object.values(settingGroups).flatMap((group) => Object.keys(group));
  expect([...REPLICA_VARIABLES].sort()).toEqual(flags.map(environmentName).sort());
});

test('the variables of Services named grove-client and grove-peer do not set the ports', () => {
  const links = { GROVE_CLIENT_PORT: 'tcp://10.0.0.1:80', GROVE_PEER_PORT: 'tcp://10.0.0.2:80' };
  const result = readConfiguration(['--replica', '1', '--members', '1=a:7420', '--data-dir', 'data'], links, 'host', '0');
  expect(result).toMatchObject({ configuration: { clientPort: 7410, peerPort: 7420 } });
});
