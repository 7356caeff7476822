/** The entry point of a client worker process. */
import { serveHttp } from './nodes-api/http-feature';
import { runWorker } from './workers/run-worker';

runWorker(serveHttp);
