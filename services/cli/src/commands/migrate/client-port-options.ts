import type { Command } from 'commander';
import type { PortOptions } from '@grove/migration/migrate/client-port/port-access';
import type { Context } from '../../client/context';
import { usageError } from '../../errors/cli-error';
import type { Environment, Handler } from '../declaration';
import { addZooKeeperOptions, zooKeeperOptionsOf, type Direction } from '../zookeeper-options';

/** Adds the options with which a subcommand of `grove migrate` reaches ZooKeeper's client port. */
export function addClientPortOptions(command: Command, environment: Environment, direction: Direction = 'from'): Command {
  command.option(
    `--${direction} <host:port,...>`,
    "ZooKeeper's client port, for the comparison; default: as in the servers' configuration",
  );
  addZooKeeperOptions(command, direction, environment);
  return command;
}

/** Validates those options, and passes them to the handler as the option `clientPort`. */
export function withClientPort(handler: Handler, environment: Environment, direction: Direction = 'from'): Handler {
  return async (context: Context, servers: never, options: Readonly<Partial<Record<Direction, string>>>) => {
    const { parseConnectString } = await import('../../zookeeper/address.ts');
    const { readSecurity } = await import('../../zookeeper/security.ts');
    const text = options[direction];
    const address = text === undefined ? null : parseConnectString(text);
    if (address !== null && address.path !== '/')
      throw usageError(`--${direction} takes only servers, without a chroot; remove ${address.path}`);
    const clientPort: PortOptions = {
      addresses: address?.servers ?? null,
      security: readSecurity(`--${direction}`, zooKeeperOptionsOf(options, direction, environment)),
    };
    return handler(context, servers, { ...options, clientPort } as never);
  };
}
