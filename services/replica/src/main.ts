#!/usr/bin/env node
import { Engine } from '@grove/engine';
import { openStores } from './disk/stores';
import { QUERY_ARGUMENT } from './history/query-protocol';
import { runQueryProcess } from './history/run-query-process';
import { BackgroundThreads } from './process/background-threads';
import { startBufferGcTrigger } from './process/buffer-gc-trigger';
import { setUpV8 } from './process/v8-settings';
import { runRecovery } from './recovery/run-recovery';
import { runReplica } from './replica-process';
import { runWorker } from './workers/run-worker';
import { WORKER_ARGUMENT } from './workers/worker-protocol';

setUpV8();
startBufferGcTrigger();
if (process.argv[2] === 'recover') {
  runRecovery(process.argv.slice(3));
} else if (process.argv[2] === WORKER_ARGUMENT && process.connected) {
  runWorker();
} else if (process.argv[2] === QUERY_ARGUMENT && process.send !== undefined) {
  runQueryProcess();
} else {
  new BackgroundThreads().watch();
  runReplica({ openStores, createEngine: (options, ports) => new Engine(options, ports) });
}
