import { setTimeout as pause } from 'node:timers/promises';
import {
  SettingError,
  Shipper,
  StalledError,
  encrypterFor,
  messageOf,
  openStorage,
  type ShippingEvents,
  type ShippingSource,
} from '@grove/backup/continuous';
import { tolerateClosedTerminal } from '../process/closed-terminal';
import { STOP_SIGNALS } from '../process/stop-signals';
import type { ShipperCommand, ShipperEvent, ShipperSettings } from './shipper-protocol';

/** Runs this process as the shipper of a replica. It pulls data from the replica at the pace of the storage. */
export function runShipper(): void {
  // Ignore signals sent to the whole process group, because the replica needs its shipper during graceful shutdown.
  for (const signal of STOP_SIGNALS) process.on(signal, () => undefined);
  tolerateClosedTerminal();
  // `process.exit` would wait for a thread that hangs in a file system call.
  process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
  const shipper = new ShipperProcess();
  process.on('message', (command: ShipperCommand) => shipper.onCommand(command));
}

function send(event: ShipperEvent): void {
  process.send?.(event, () => undefined);
}

const events: ShippingEvents = {
  onComplete: (ageMs) => send({ type: 'complete', ageMs }),
  onFailure: (error) => send({ type: 'failure', reason: messageOf(error), isStalled: error instanceof StalledError }),
  log: (...entry) => send({ type: 'log', entry }),
};

class ShipperProcess {
  private readonly calls = new Map<number, { resolve(value: unknown): void; reject(error: Error): void }>();
  private lastId = 0;
  private isStopping = false;
  private shipper: Shipper | null = null;

  private readonly source: ShippingSource = {
    status: () => this.call('status'),
    catchUp: () => this.call('catchUp'),
    confirmStored: (index) => this.call('confirmStored', index),
    readLog: (after) => this.call('readLog', after),
    openSnapshot: (indexMin) => this.call('openSnapshot', indexMin),
    readChunk: (chunk) => this.call('readChunk', chunk),
    closeSnapshot: () => this.call('closeSnapshot'),
  };

  onCommand(command: ShipperCommand): void {
    if (command.type === 'start') {
      this.run(command.settings).catch((error: unknown) => {
        if (!(error instanceof SettingError)) throw error;
        send({ type: 'started', problem: error.message });
      });
    } else if (command.type === 'stop') {
      this.isStopping = true;
      this.shipper?.stop();
    } else {
      const call = this.calls.get(command.id);
      this.calls.delete(command.id);
      if (command.type === 'result') call?.resolve(command.value);
      else call?.reject(new Error(command.message));
    }
  }

  private async run({ location, s3, dataDir, intervalMs, ...settings }: ShipperSettings): Promise<void> {
    const encrypter = await encrypterFor(settings.recipients);
    send({ type: 'started', problem: null });
    const deps = { ...settings, source: this.source, events, pause, nowMs: () => performance.now() };
    const warn = (message: string, fields: Readonly<Record<string, string>>): void => events.log('warn', message, fields);
    const storage = await openStorage(location, s3, { dataDir, retentionMs: settings.retentionMs, warn });
    const shipper = new Shipper(storage, encrypter, deps);
    this.shipper = shipper;
    if (this.isStopping) shipper.stop();
    await shipper.run(intervalMs);
    process.disconnect?.();
  }

  private call<T>(method: keyof ShippingSource, argument?: unknown): Promise<T> {
    return new Promise((resolve, reject) => {
      this.lastId += 1;
      this.calls.set(this.lastId, { resolve, reject });
      send({ type: 'call', id: this.lastId, method, argument });
    });
  }
}
