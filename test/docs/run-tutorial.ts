/**
 * Follows docs/tutorial.md in three interactive shells, and compares their output with the page. Only two things differ from a reader's
 * run: the cluster uses free ports, and it has longer election timeouts, so that a busy machine causes no additional elections.
 */
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { freePorts } from '../cluster/ports';
import { repositoryRoot } from '../cluster/repository';
import { keys, runInTerminal, type TerminalCommand } from '../cluster/terminal-command';
import { FatalProbeError, until } from '../cluster/until';
import { maskedLines, withoutProgress } from './tutorial-output';
import { parseTutorial } from './tutorial-steps';

const WAIT_MS = 60_000;
const DEFAULT_BASE_PORT = 7400;
/** Three replicas use ports up to 43 above the base port. */
const PORT_COUNT = 44;
/** The commands that run until Ctrl-C. */
const KEEPS_RUNNING = /^(?:grove (?:start|watch|lock)|node worker)/m;
const PROMPT = /\[exit code (\d+)\]/;

/** An interactive shell, whose output is consumed as it is read. */
class Shell {
  private readonly terminal: TerminalCommand;
  private consumed = 0;

  constructor(environment: Readonly<Record<string, string>>) {
    const shell = `sh -c 'stty -echo; PS1="[exit code \\$?]" PS2= exec bash --norc --noediting +H -i'`;
    this.terminal = runInTerminal(shell, { environment, columns: 120 });
  }

  type(text: string): void {
    void this.terminal.type(text, '');
  }

  /** Waits for the prompt. Returns the output before it, and the exit code of the last command. */
  async finish(): Promise<{ output: string; code: number }> {
    const prompt = await until('the command ends', WAIT_MS, () => {
      const found = PROMPT.exec(this.unread());
      if (found === null) throw new Error(this.unread());
      return found;
    });
    this.consumed += prompt.index + prompt[0].length;
    return { output: withoutProgress(prompt.input.slice(0, prompt.index)), code: Number(prompt[1]) };
  }

  /** Waits until a running command has printed all lines of `excerpt`, in any order. `…` stands for omitted lines. */
  async shows(excerpt: string): Promise<void> {
    const expected = maskedLines(excerpt).filter((line) => line !== '…');
    await until(`the terminal shows:\n${excerpt}\n`, WAIT_MS, () => {
      const output = this.unread();
      if (PROMPT.test(output)) throw new FatalProbeError(`the command ended, but should still be running:\n${output}`);
      const lines = maskedLines(output.replaceAll('\r', '\n'));
      if (!expected.every((line) => lines.includes(line))) throw new Error(output);
      this.consumed += output.length;
      return true;
    });
  }

  /** Closes the terminal, which sends SIGHUP to its commands. */
  async close(): Promise<void> {
    this.terminal.kill();
    await this.terminal.ended;
  }

  private unread(): string {
    return stripVTControlCharacters(this.terminal.screen()).replaceAll('\r\n', '\n').slice(this.consumed);
  }
}

const firstZxid = (output: string): number => Number(/zxid (\d+)/.exec(output)?.[1] ?? 0);

async function follow(shells: readonly Shell[], project: string, basePort: number): Promise<void> {
  const onFreePorts = (code: string): string =>
    code
      .replace(/\b74\d\d\b/g, (port) => String(Number(port) - DEFAULT_BASE_PORT + basePort))
      .replace(/^grove start$/m, `$& --base-port ${basePort} --console-port ${basePort}`);
  /** The first zxid in the previous command's output, minus the one that the page shows. The reader adjusts `--at` by this amount. */
  let zxidOffset = 0;

  for (const step of parseTutorial(readFileSync(join(repositoryRoot, 'docs', 'tutorial.md'), 'utf8'))) {
    if (step.kind === 'save') {
      writeFileSync(join(project, step.file), onFreePorts(step.content));
      continue;
    }
    for (const shell of shells.filter((_, index) => step.terminals.includes(index + 1))) {
      if (step.kind === 'read') await shell.shows(step.output);
      else if (step.kind === 'interrupt') {
        shell.type(keys.ctrlC);
        const ended = await shell.finish();
        if (ended.code !== 0 && ended.code !== 130) throw new Error(`exit code ${ended.code} after Ctrl-C:\n${ended.output}`);
      } else {
        const command = onFreePorts(step.command).replace(/(?<=--at )\d+/, (zxid) => String(Number(zxid) + zxidOffset));
        // The braces make the shell print one prompt for the whole block.
        shell.type(`{\n${command}\n}\n`);
        if (KEEPS_RUNNING.test(command)) await shell.shows(step.output);
        else {
          const { output, code } = await shell.finish();
          const expected = { command, lines: maskedLines(step.output), code: step.output.startsWith('grove: ') ? 1 : 0 };
          expect({ command, lines: maskedLines(output), code }).toEqual(expected);
          zxidOffset = firstZxid(output) - firstZxid(step.output);
        }
      }
    }
  }
}

/** Runs the tutorial from its second step. `project` is a directory in which the package is installed, as after the first step. */
export async function runTutorial(project: string): Promise<void> {
  const [basePort = 0] = await freePorts(PORT_COUNT);
  const home = mkdtempSync(join(tmpdir(), 'grove-tutorial-'));
  symlinkSync(project, join(home, 'grove-tutorial'));
  const environment = {
    HOME: home,
    // A shell would otherwise write its history after its terminal has closed, while the directory is being deleted.
    HISTFILE: '',
    NODE_OPTIONS: '',
    GROVE_ENDPOINTS: [11, 12, 13].map((offset) => `127.0.0.1:${basePort + offset}`).join(','),
    GROVE_ELECTION_TIMEOUT_MIN_MS: '1500',
    GROVE_ELECTION_TIMEOUT_MAX_MS: '2000',
  };
  const shells = [1, 2, 3].map(() => new Shell(environment));
  try {
    await Promise.all(shells.map((shell) => shell.finish()));
    await follow(shells, project, basePort);
  } finally {
    await Promise.all(shells.map((shell) => shell.close()));
    rmSync(home, { recursive: true, force: true });
  }
}
