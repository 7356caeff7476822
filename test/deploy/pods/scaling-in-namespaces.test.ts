import { testScenarios } from './scenario-runner';

testScenarios('pods in network namespaces', {}, ['apply', 'scale from 3 to 5', 'scale from 5 to 3', 'scale from 3 to 0 and back']);
