/** The entry point of a replica. */
import { Engine } from '@grove/engine';
import { openStores } from './disk/stores';
import { createFeatures, prepareProcess } from './features';
import { BackgroundThreads } from './process/background-threads';
import { startBufferGcTrigger } from './process/buffer-gc-trigger';
import { startIdleMemory } from './process/idle-memory';
import { setUpV8 } from './process/v8-settings';
import { runReplica } from './replica-process';

setUpV8();
startIdleMemory(startBufferGcTrigger().collect);
new BackgroundThreads().watch();
runReplica({ openStores, createEngine: (options, ports) => new Engine(options, ports), createFeatures }, prepareProcess);
