import { testScenarios } from './scenario-runner';

testScenarios('pods with IPv6 alone, in another namespace', { family: 'IPv6', namespace: 'coordination' }, [
  'apply',
  'scale from 3 to 5',
  'scale from 5 to 3',
]);
