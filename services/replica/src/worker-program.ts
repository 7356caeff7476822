/** The entry point of a client worker process. */
import { serveHttp } from './nodes-api/http-feature';
import { startBufferGcTrigger } from './process/buffer-gc-trigger';
import { setUpV8 } from './process/v8-settings';
import { runWorker } from './workers/run-worker';

setUpV8();
startBufferGcTrigger();
runWorker(serveHttp);
