import type { CountRefusal } from '../telemetry';
import { HttpListener, notFound, plain, type Reply } from '../connections/http-listener';

const NOT_FOUND = 'not found; the endpoints are /metrics, /livez, /readyz, /status and, with --zookeeper, /commands';

/** The data sources of the HTTP endpoints. */
export interface HttpSources {
  /** Returns the metrics in the Prometheus text format. */
  metrics(): Promise<{ readonly contentType: string; readonly text: string }>;
  /** Returns the reason why the replica is not ready, or null if it is ready. */
  whyNotReady(): string | null;
  /** Describes any functionality that is unavailable although the replica is ready, or returns null. */
  limitation(): string | null;
  /** Returns one line per readiness check and per certificate. */
  readinessLines(): readonly string[];
  /** Returns the body of the `/status` response, or null during startup. */
  status(): object | null;
  /** Answers any other path, or returns null if it is unknown. */
  readonly other?: (path: string) => Promise<Reply | null>;
}

/** Returns the listener that serves `/metrics`, `/livez`, `/readyz`, `/status` and the paths of the features. */
export function httpEndpoints(sources: HttpSources, refused?: CountRefusal, connectionsMax?: number): HttpListener {
  return new HttpListener((path, query) => reply(sources, path, query), refused, connectionsMax);
}

async function reply(sources: HttpSources, path: string, query: string): Promise<Reply> {
  switch (path) {
    case '/metrics': {
      const { contentType, text } = await sources.metrics();
      return { code: 200, contentType, body: text };
    }
    // The liveness probe always succeeds: it only checks that the event loop is running, and any response shows that.
    case '/livez':
      return plain(200, 'ok');
    case '/readyz': {
      const reason = sources.whyNotReady();
      if (new URLSearchParams(query).has('verbose')) return verbose(sources, reason === null);
      if (reason !== null) return plain(503, reason);
      // A replica with limited functionality is still ready, because it serves reads and maintains sessions and watches.
      const limitation = sources.limitation();
      return plain(200, limitation === null ? 'ok' : `ok, but ${limitation}`);
    }
    case '/status': {
      const status = sources.status();
      if (status === null) return plain(503, 'starting');
      return { code: 200, contentType: 'application/json; charset=utf-8', body: `${JSON.stringify(status)}\n` };
    }
    default:
      return (await sources.other?.(path)) ?? notFound('metrics', NOT_FOUND);
  }
}

/** Builds the response to `/readyz?verbose`, in the same format as the Kubernetes API server. */
function verbose(sources: HttpSources, isReady: boolean): Reply {
  const lines = [...sources.readinessLines(), `readyz check ${isReady ? 'passed' : 'failed'}`];
  return plain(isReady ? 200 : 503, lines.join('\n'));
}
