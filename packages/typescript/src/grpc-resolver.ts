import {
  Channel,
  InterceptingCall,
  Metadata,
  experimental,
  status,
  type ChannelOptions,
  type ClientOptions,
  type Interceptor,
} from '@grpc/grpc-js';
import { demoteAddress, resolveHost } from '@grove/platform/name-cache';
import { hostnameOf } from './endpoints';

const SCHEME = 'grove-dns';
const FAILS_IF_SLOW = 'grove.fails_if_lookup_is_slow';
const DEFAULT_PORT = 443;
/** A failed resolution is repeated at most this often. grpc-js asks again after every failure. */
const RETRY_MS = 1_000;

/** Resolves names for grpc-js through the cache that session streams use. The resolver of grpc-js would repeat the lookup per channel. */
class CachingResolver implements experimental.Resolver {
  private nextMs = 0;
  private timer: NodeJS.Timeout | null = null;

  constructor(
    private readonly target: experimental.GrpcUri,
    private readonly listener: experimental.ResolverListener,
    private readonly options: ChannelOptions,
  ) {}

  static getDefaultAuthority(target: experimental.GrpcUri): string {
    return target.path;
  }

  updateResolution(): void {
    if (this.timer !== null) return;
    const timer = setTimeout(() => void this.resolve(timer), Math.max(0, this.nextMs - performance.now()));
    this.timer = timer;
  }

  /** grpc-js also calls this method if a channel becomes idle, and may use the resolver again later. */
  destroy(): void {
    if (this.timer !== null) clearTimeout(this.timer);
    this.timer = null;
  }

  private async resolve(timer: NodeJS.Timeout): Promise<void> {
    const { host = '', port = DEFAULT_PORT } = experimental.splitHostPort(this.target.path) ?? {};
    const result = await resolveHost(host, { failsIfSlow: this.options[FAILS_IF_SLOW] === 1 }).then(
      (addresses) => experimental.statusOrFromValue(addresses.map((address) => ({ addresses: [{ host: address, port }] }))),
      (error: unknown) =>
        experimental.statusOrFromError<experimental.Endpoint[]>({
          code: status.UNAVAILABLE,
          details: (error as Error).message,
          metadata: new Metadata(),
        }),
    );
    if (this.timer !== timer) return;
    this.timer = null;
    this.nextMs = performance.now() + RETRY_MS;
    this.listener(result, {}, null, '');
  }
}

/** Returns the options with which a channel resolves `endpoint`, and reports an unusable address so that the next channel avoids it. */
export function resolverOptions(endpoint: string, failsIfSlow: boolean): ClientOptions {
  const host = hostnameOf(endpoint);
  if (host === null) return {};
  // Registered here instead of at the top level, so that the CLI loads grpc-js only if it opens a channel.
  experimental.registerResolver(SCHEME, CachingResolver);
  /** The statuses of an unready replica, and of a call that was given up. */
  const unusable: readonly status[] = [status.UNAVAILABLE, status.DEADLINE_EXCEEDED, status.CANCELLED];
  const reportFailure: Interceptor = (options, nextCall) => {
    const call: InterceptingCall = new InterceptingCall(nextCall(options), {
      start: (metadata, _listener, next) =>
        next(metadata, {
          onReceiveStatus: (result, deliver) => {
            if (unusable.includes(result.code)) demoteAddress(host, experimental.splitHostPort(call.getPeer())?.host ?? '');
            deliver(result);
          },
        }),
    });
    return call;
  };
  return {
    channelFactoryOverride: (target, credentials, options) => new Channel(`${SCHEME}:${target}`, credentials, options),
    [FAILS_IF_SLOW]: Number(failsIfSlow),
    interceptors: [reportFailure],
  };
}
