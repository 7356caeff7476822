/** The entry point of a replica. */
import { Engine } from '@grove/engine';
import { openStores } from './disk/stores';
import { createFeatures, prepareProcess } from './features';
import { BackgroundThreads } from './process/background-threads';
import { startIdleMemory } from './process/idle-memory';
import { runReplica } from './replica-process';

let engine: Engine | undefined;
startIdleMemory((bytesMin) => engine?.releaseFreed(bytesMin) === true);
new BackgroundThreads().watch();
runReplica({ openStores, createEngine: (options, ports) => (engine = new Engine(options, ports)), createFeatures }, prepareProcess);
