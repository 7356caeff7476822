import { testScenarios } from './scenario-runner';

testScenarios('pods that are replaced', {}, ['rollout restart', 'drain all nodes at once', 'lose the node of the leader with its volume']);

testScenarios('pods that are replaced while names are cached', { namesKeptMs: 30_000 }, ['rollout restart', 'scale from 3 to 0 and back']);
