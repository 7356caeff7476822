import type { CountRefusal } from '../telemetry';
import { HttpListener, notFound, type Reply } from '../connections/http-listener';
import { COMMAND_NAMES, failure, type AdminCommands } from './admin-commands';
import { formatAdminJson } from './admin-json';
import type { SuspendableListener } from './gated-port';
import { NOT_SERVING } from './server-facts';

const COMMAND_PATH = /^\/commands(?:\/(.*))?$/;
const INDEX = COMMAND_NAMES.map((name) => `<a href="/commands/${name}">${name}</a>\n<br/>\n`).join('');

/** Answers a request for `/commands` or `/commands/NAME`, and returns null for any other path. `commands` is null during startup. */
export async function commandReply(path: string, commands: AdminCommands | null): Promise<Reply | null> {
  const match = COMMAND_PATH.exec(path);
  if (match === null) return null;
  const [, name = ''] = match;
  if (name === '') return { code: 200, contentType: 'text/html; charset=utf-8', body: INDEX };
  const { code, body } = (await commands?.run(name)) ?? failure(name, NOT_SERVING);
  return { code, contentType: 'application/json', body: formatAdminJson(body) };
}

/** Serves the AdminServer commands, and nothing else, on `--zookeeper-admin-port`. */
export function adminServer(commands: AdminCommands, refused: CountRefusal): SuspendableListener {
  const listener = new HttpListener(
    async (path) => (await commandReply(path, commands)) ?? notFound('AdminServer', 'not found; this port serves only /commands'),
    refused,
  );
  return { listen: (host, port) => listener.listen(host, port), suspend: () => listener.close() };
}
