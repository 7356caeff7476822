import { connect, type GroveClient } from '@grove/typescript';
import { clientOptions, type Context } from '../../client/context';
import { chooseEndpoints } from '../../client/resolve-cluster';
import type { Completer } from './completer';

/** Maximum number of completions to offer. */
const SHOWN_MAX = 100;
/** Time limit for one completion. */
const COMPLETION_TIMEOUT_MS = 1_500;

/** Completes znode paths, using one session that is opened on first use. */
export class ZnodePaths implements AsyncDisposable {
  private client: Promise<GroveClient> | null = null;

  constructor(private readonly context: () => Context) {}

  readonly of: Completer = async (beginning) => {
    const parent = beginning.slice(0, beginning.lastIndexOf('/')) || '/';
    const name = beginning.slice(beginning.lastIndexOf('/') + 1);
    const untilMs = performance.now() + COMPLETION_TIMEOUT_MS;
    try {
      const client = await (this.client ??= this.connect());
      const shown: string[] = [];
      /**
       * Common prefix of all matching paths, including the paths that are not offered because there are more than `SHOWN_MAX`. The shell
       * must not autocomplete the word beyond this prefix.
       */
      let common: string | null = null;
      let isCut = false;
      for await (const child of client.children(parent)) {
        if (!child.name.startsWith(name)) continue;
        common = common === null ? child.name : commonPrefix(common, child.name);
        isCut = shown.length === SHOWN_MAX;
        if (!isCut) shown.push(child.name);
        if (performance.now() > untilMs) common = name;
        if (isCut && common === name) break;
      }
      if (isCut && common !== null) shown.push(common);
      return shown.map((each) => `${parent === '/' ? '' : parent}/${each}`);
    } catch {
      // Offer no completions if the cluster is unreachable or the znode is missing or unreadable. Close the session, so that the next
      // completion reconnects.
      await this[Symbol.asyncDispose]();
      return [];
    }
  };

  async [Symbol.asyncDispose](): Promise<void> {
    const { client } = this;
    this.client = null;
    await client?.then(
      (open) => open.close(COMPLETION_TIMEOUT_MS),
      () => undefined,
    );
  }

  private async connect(): Promise<GroveClient> {
    const context = this.context();
    return connect({
      ...clientOptions(context),
      endpoints: await chooseEndpoints(context),
      connectTimeoutMs: COMPLETION_TIMEOUT_MS,
      giveUpAfterMs: COMPLETION_TIMEOUT_MS,
      allowReadOnly: true,
    });
  }
}

function commonPrefix(one: string, other: string): string {
  let length = 0;
  while (length < one.length && one[length] === other[length]) length += 1;
  return one.slice(0, length);
}
