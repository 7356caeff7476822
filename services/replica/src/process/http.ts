import type { CountRefusal } from '@grove/telemetry';
import { HttpListener, notFound, plain, type Reply } from './http-listener';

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

/** Serves `/metrics`, `/livez`, `/readyz`, `/status` and the paths of the features. */
export class HttpEndpoints {
  private readonly listener: HttpListener;

  constructor(
    private readonly sources: HttpSources,
    refused?: CountRefusal,
    connectionsMax?: number,
  ) {
    this.listener = new HttpListener((path, query) => this.reply(path, query), refused, connectionsMax);
  }

  /** Starts listening and returns the bound port. */
  listen(host: string, port: number): Promise<number> {
    return this.listener.listen(host, port);
  }

  close(): void {
    this.listener.close();
  }

  private async reply(path: string, query: string): Promise<Reply> {
    switch (path) {
      case '/metrics': {
        const { contentType, text } = await this.sources.metrics();
        return { code: 200, contentType, body: text };
      }
      // The liveness probe always succeeds: it only checks that the event loop is running, and any response shows that.
      case '/livez':
        return plain(200, 'ok');
      case '/readyz': {
        const reason = this.sources.whyNotReady();
        if (new URLSearchParams(query).has('verbose')) return this.verbose(reason === null);
        if (reason !== null) return plain(503, reason);
        // A replica with limited functionality is still ready, because it serves reads and maintains sessions and watches.
        const limitation = this.sources.limitation();
        return plain(200, limitation === null ? 'ok' : `ok, but ${limitation}`);
      }
      case '/status': {
        const status = this.sources.status();
        if (status === null) return plain(503, 'starting');
        return { code: 200, contentType: 'application/json; charset=utf-8', body: `${JSON.stringify(status)}\n` };
      }
      default:
        return (await this.sources.other?.(path)) ?? notFound('metrics', NOT_FOUND);
    }
  }

  /** Builds the response to `/readyz?verbose`, in the same format as the Kubernetes API server. */
  private verbose(isReady: boolean): Reply {
    const lines = [...this.sources.readinessLines(), `readyz check ${isReady ? 'passed' : 'failed'}`];
    return plain(isReady ? 200 : 503, lines.join('\n'));
  }
}
