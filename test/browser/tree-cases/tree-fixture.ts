import type { GroveClient } from '@grove/typescript';
import type { Browser, Locator, Page } from 'playwright-core';
import type { UnaryClient } from '../../cluster/unary-client';

/** What tree.test.ts shares with the groups of cases in this directory. The values are available only while a test runs. */
export interface TreeFixture {
  /** A new page for each test. The console is anonymous. */
  readonly page: Page;
  /** A superuser's client. */
  readonly client: GroveClient;
  /** Runs the CLI as a superuser. */
  readonly grove: (...args: readonly string[]) => Promise<unknown>;
  /** Restarts the console on its port, and returns its new URL. */
  readonly restartConsole: () => Promise<string>;
  readonly open: (path: string) => Promise<unknown>;
  /** Creates `parent` and `count` children, a multiple of 1,000, named n000000 and so on. */
  readonly createChildren: (parent: string, count: number) => Promise<void>;
}

export const caseTimeoutMs = 60_000;

export const markup = '<img src=x onerror=alert(1)>';

export function button(within: Page | Locator, name: string): Locator {
  return within.getByRole('button', { name, exact: true });
}

/** Delays the page's calls of an RPC until the returned function is called. */
export async function holdCalls(page: Page, method: string): Promise<() => void> {
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  await page.route(`**/${method}`, (route) => released.then(() => route.continue()));
  return release;
}

/** Returns a znode's data after all acknowledged writes. */
export async function dataOf(client: GroveClient, path: string): Promise<Buffer> {
  await client.sync();
  return Buffer.from((await client.getData(path)).data);
}

/** Opens the console's Tree view. `faults` collects the page's uncaught exceptions and violations of the Content Security Policy. */
export async function openConsolePage(browser: Browser, url: string): Promise<{ page: Page; faults: string[] }> {
  const page = await browser.newPage();
  page.setDefaultTimeout(20_000);
  page.on('dialog', () => {
    throw new Error('the page has run what it was to show');
  });
  const faults: string[] = [];
  page.on('pageerror', ({ message }) => faults.push(message));
  page.on('console', (message) => message.text().includes('Content Security Policy') && faults.push(message.text()));
  await page.goto(url);
  await openPath(page, '');
  return { page, faults };
}

export function openPath(page: Page, path: string): Promise<unknown> {
  return page.evaluate(`location.hash = ${JSON.stringify(`#/tree${path}`)}`);
}

export async function createChildren(writer: UnaryClient, parent: string, count: number): Promise<void> {
  await writer.create(parent);
  for (let first = 0; first < count; first += 1_000) {
    const names = Array.from({ length: 1_000 }, (_, index) => `n${String(first + index).padStart(6, '0')}`);
    await writer.call('Multi', { parts: names.map((name) => ({ create: { path: `${parent}/${name}` } })) });
  }
}
