/**
 * The load generator. It runs in a separate process, so that its CPU use is measured separately. It receives one Job over IPC, reports the
 * result and exits.
 */
import { alternate } from './alternate';
import { failover } from './failover';
import { fill } from './fill';
import { fleet } from './fleet';
import { flood } from './flood';
import { intervals } from './intervals';
import type { Job, JobReport, GeneratorCommand } from './job';
import { list } from './list';
import { probe } from './probe';
import { run } from './run';
import { watchers } from './watchers';

process.once('message', (job: Job) => {
  work(job).then(finish, (error: unknown) => finish({ type: 'failed', reason: error instanceof Error ? error.message : String(error) }));
});
// Exit when the parent process exits. Ignore Ctrl-C, because the parent stops this process during its own cleanup.
process.once('disconnect', () => process.exit(1));
process.on('SIGINT', () => undefined);

function report(message: JobReport): void {
  process.send?.(message);
}

function finish(message: JobReport): void {
  process.send?.(message, () => process.exit(0));
}

function work(job: Job): Promise<JobReport> {
  switch (job.type) {
    case 'fill':
      return fill(job);
    case 'run':
      return run(job, report);
    case 'intervals':
      return intervals(job, report, nextCommand);
    case 'failover':
      return failover(job, report, waitForCommand('stop'));
    case 'alternate':
      return alternate(job, report);
    case 'probe':
      return probe(job, report, waitForCommand);
    case 'watchers':
      return watchers(job, report, () => waitForCommand('next'));
    case 'flood':
      return flood(job, report, waitForCommand('stop'));
    case 'fleet':
      return fleet(job, report, nextCommand);
    case 'list':
      return list(job);
  }
}

function nextCommand(): Promise<GeneratorCommand> {
  return new Promise((resolve) => process.once('message', resolve));
}

/** Waits for the parent's next command, which must be `word`. */
async function waitForCommand(word: GeneratorCommand): Promise<void> {
  const command = await nextCommand();
  if (command !== word) throw new Error(`received command ${command}, expected ${word}`);
}
