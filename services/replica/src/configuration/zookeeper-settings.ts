import { ConfigurationError } from './configuration-error';
import { mustHave, zooKeeperTlsPort } from './constraints';
import { optionsOf, type Options } from './setting-options';
import type { SettingValues } from './settings';
import { splitList } from './split-list';
import { fourLetterWords } from './zookeeper-words';

export interface ZooKeeperSettings extends Options<'zooKeeper'> {
  /** A second port that accepts only TLS, or null. */
  readonly tlsPort: number | null;
  /** The separate port for the AdminServer commands, or null if there is none. */
  readonly adminPort: number | null;
  /** The read-only port that is open during an import, or null if there is none. */
  readonly rehearsalPort: number | null;
  readonly words: ReadonlySet<string>;
  /** Maximum response size, in bytes. */
  readonly bufferBytesMax: number;
  /** True if `bufferBytesMax` was set explicitly, false if it is derived from `--client-backlog-max-bytes`. */
  readonly knowsClientBuffer: boolean;
}

/** The default `jute.maxbuffer` of Java clients. */
const JUTE_BUFFER_BYTES = 1024 * 1024 - 1;
const BUFFER_BYTES_MIN = 64 * 1024;
/**
 * Space reserved in a client's backlog (its queue of unread responses), so that a maximum-size response fits even if earlier responses are
 * still unread.
 */
const BACKLOG_HEADROOM_BYTES = 2 * 1024 * 1024;

export function zooKeeperSettings(values: SettingValues): ZooKeeperSettings {
  const bufferBytesMax = values['zookeeper-buffer-max-bytes'];
  if (bufferBytesMax !== 0 && bufferBytesMax < BUFFER_BYTES_MIN)
    throw new ConfigurationError(`--zookeeper-buffer-max-bytes must be 0 or at least ${BUFFER_BYTES_MIN}.`);
  if (bufferBytesMax > JUTE_BUFFER_BYTES && bufferBytesMax + BACKLOG_HEADROOM_BYTES > values['client-backlog-max-bytes'])
    throw new ConfigurationError('--zookeeper-buffer-max-bytes must be at least 2 MiB below --client-backlog-max-bytes.');
  mustHave(values, 'zookeeper-await-migration', 'zookeeper');
  mustHave(values, 'zookeeper-admin-port', 'zookeeper');
  mustHave(values, 'zookeeper-rehearsal-port', 'zookeeper');
  return {
    ...optionsOf(values, 'zooKeeper'),
    tlsPort: zooKeeperTlsPort(values),
    adminPort: values['zookeeper-admin-port'] === 0 ? null : values['zookeeper-admin-port'],
    rehearsalPort: values['zookeeper-rehearsal-port'] === 0 ? null : values['zookeeper-rehearsal-port'],
    words: parseWords(values['four-letter-words']),
    bufferBytesMax:
      bufferBytesMax > 0 ? bufferBytesMax : Math.max(JUTE_BUFFER_BYTES, values['client-backlog-max-bytes'] - BACKLOG_HEADROOM_BYTES),
    knowsClientBuffer: bufferBytesMax > 0,
  };
}

function parseWords(list: string): ReadonlySet<string> {
  const words = splitList(list);
  if (words.includes('*')) return new Set(fourLetterWords);
  if (words.some((word) => !fourLetterWords.includes(word)))
    throw new ConfigurationError(`--four-letter-words must be * or a comma-separated subset of: ${fourLetterWords.join(', ')}.`);
  return new Set(words);
}
