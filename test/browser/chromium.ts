import { existsSync } from 'node:fs';
import { chromium, type Browser } from 'playwright-core';

const { GROVE_BROWSER: chosen } = process.env;
const candidatePaths = chosen === undefined ? ['/usr/bin/chromium', '/usr/bin/chromium-browser', '/usr/bin/google-chrome'] : [chosen];
const program = candidatePaths.find((candidate) => existsSync(candidate));
const HEADLESS_SHELL = '/usr/bin/chromium-headless-shell';

/** Runs the tests if Chromium is installed. Otherwise skips them with a note, or fails if GROVE_BROWSER_REQUIRED is 1. */
export function describeInBrowser(name: string, tests: () => void): void {
  if (program !== undefined) {
    describe(name, tests);
  } else if (process.env['GROVE_BROWSER_REQUIRED'] === '1') {
    test(name, () => {
      throw new Error(
        'GROVE_BROWSER_REQUIRED is set, but Chromium was not found; run apt-get install chromium or set GROVE_BROWSER to its path',
      );
    });
  } else {
    describe.skip(`${name} (needs Chromium: apt-get install chromium)`, tests);
  }
}

/** Starts the complete browser, without a window. */
export function startBrowser(...args: readonly string[]): Promise<Browser> {
  return launch(program ?? '', args);
}

/**
 * Starts Chromium's headless shell if it is installed, and otherwise the complete browser. The shell renders pages in the same way, but
 * opens them much faster. Tests of what a browser forbids must use `startBrowser`, because the shell lacks some of its policies.
 */
export function startHeadlessShell(): Promise<Browser> {
  return chosen === undefined && existsSync(HEADLESS_SHELL) ? launch(HEADLESS_SHELL, []) : startBrowser();
}

function launch(executablePath: string, args: readonly string[]): Promise<Browser> {
  // CI runs as root, and Chromium's sandbox does not work as root.
  return chromium.launch({ executablePath, args: ['--no-sandbox', ...args] });
}
