import { testScenarios } from './scenario-runner';

testScenarios('IPv6-only pods in a non-default namespace', { family: 'IPv6', namespace: 'coordination' }, [
  'apply',
  'scale from 3 to 5',
  'scale from 5 to 3',
]);
