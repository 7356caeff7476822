import { testScenarios } from './scenario-runner';

testScenarios('pod replacement', {}, ['rollout restart', 'drain all nodes at once', 'lose the node of the leader with its volume']);

testScenarios('pod replacement with DNS caching', { namesKeptMs: 30_000 }, ['rollout restart', 'scale from 3 to 0 and back']);
