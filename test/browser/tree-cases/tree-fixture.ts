import type { GroveClient } from '@grove/client';
import type { Locator, Page } from 'playwright-core';

/** What tree.test.ts shares with the groups of cases in this directory. The values are available only while a test runs. */
export interface TreeFixture {
  /** A new page for each test. The console is anonymous. */
  readonly page: Page;
  /** A superuser's client. */
  readonly client: GroveClient;
  /** Runs the CLI as a superuser. */
  readonly grove: (...args: readonly string[]) => Promise<unknown>;
  readonly open: (path: string) => Promise<unknown>;
  /** Creates `parent` and `count` children, a multiple of 1,000, named n000000 and so on. */
  readonly createChildren: (parent: string, count: number) => Promise<void>;
}

export const caseTimeoutMs = 60_000;

export const markup = '<img src=x onerror=alert(1)>';

export function button(within: Page | Locator, name: string): Locator {
  return within.getByRole('button', { name, exact: true });
}

/** Returns a znode's data after all acknowledged writes. */
export async function dataOf(client: GroveClient, path: string): Promise<Buffer> {
  await client.sync();
  return Buffer.from((await client.getData(path)).data);
}
