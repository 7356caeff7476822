/** Remedies for command lines that follow the habits of other programs. */
import { settings } from './settings';

const NO_FILE = 'Grove reads no configuration file; use flags or GROVE_* variables. `grove migrate check` translates a zoo.cfg.';

/** The settings of ZooKeeper and etcd, and common guesses, in lower case and without punctuation. */
const EQUIVALENTS: readonly (readonly [names: RegExp, ours: string])[] = [
  [/^(my|server|node|replica)?id$|^name$/, '--replica'],
  [/^(initialcluster|peers|servers?\d*|initialadvertisepeerurls|advertise.*)$/, '--members'],
  [/^initialclusterstate$/, '--join'],
  [/^(initialclustertoken|clustername)$/, '--cluster'],
  [/^(bootstrap|init|standalone.*)$/, '--form'],
  [/^(data|dir|datalogdir|waldir)$/, '--data-dir'],
  [/^(p|port|listenclienturls)$/, '--client-port'],
  [/^clientport$/, '--client-port, or --zookeeper and --zookeeper-port for ZooKeeper clients'],
  [/^listenpeerurls$/, '--peer-port'],
  [/^(metricsport|listenmetricsurls)$/, '--http-port'],
  [/^(host|bind.*|listen|address|clientportaddress)$/, '--listen-host'],
  [/^secureclientport$/, '--zookeeper-tls-port'],
  [/^adminserverport$/, '--zookeeper-admin-port'],
  [/^maxclientcnxns$/, '--zookeeper-address-connections-max'],
  [/^4lw/, '--four-letter-words'],
  [/^(ticktime|initlimit|synclimit|electiontimeout)$/, '--heartbeat-interval-ms, --election-timeout-min-ms and --election-timeout-max-ms'],
  [/^(min|max)?sessiontimeout$/, '--session-timeout-min-ms and --session-timeout-max-ms'],
  [/^(jutemaxbuffer|maxrequestbytes)$/, '--data-max-bytes'],
  [/^(quotabackendbytes|xmx.*|maxmemory|memory)$/, '--memory-max-bytes'],
  [/^snap(shot)?count$/, '--snapshot-every-entries'],
  [/^(autopurge.*|maxsnapshots)$/, '--snapshots-kept'],
  [/^(tls|ssl.*|(tls)?(cert|key)(file)?)$/, '--client-tls-cert and --client-tls-key, with PEM files'],
  [/^(tls|trusted)?ca(file|cert)?$/, '--client-tls-ca'],
  [/^clientcertauth$/, '--client-tls-require'],
  [/^peer(cert|key|trustedca)file$/, '--peer-tls-cert, --peer-tls-key and --peer-tls-ca'],
  [/^(debug|verbose)$/, '--log-level debug'],
  [/^(log(file|dir|outputs?)|d|daemon)$/, 'a supervisor such as systemd; the replica stays in the foreground and logs to standard output'],
  [/^v$/, '--version'],
  [/^h$/, '--help'],
];

const bare = (name: string): string => name.toLowerCase().replaceAll(/[^a-z0-9]/g, '');

/** Returns a remedy for an unknown option, or null to keep Commander's guess. */
export function unknownOptionHint(option: string): string | null {
  const [flag = ''] = option.replace(/^-+/, '').split('=');
  if (option.startsWith('--') && settings.get(flag)?.kind === 'switch') return `--${flag} takes no value; pass it alone, or omit it.`;
  const name = bare(flag);
  if (/^(c|conf|config|configfile|envfile)$/.test(name)) return NO_FILE;
  const ours = EQUIVALENTS.find(([names]) => names.test(name))?.[1];
  if (ours !== undefined) return `Use ${ours}.`;
  const similar = [...settings.keys()].find((each) => [each, each.replace(/-(ms|bytes)$/, '')].map(bare).includes(name));
  return similar === undefined ? null : `Use --${similar}.`;
}

/** Returns the message for an argument that belongs to no flag. It does not quote the argument, which may be part of a secret. */
export function strayArgumentMessage(stray: string, args: readonly string[]): string {
  const before = args.slice(0, args.lastIndexOf(stray));
  const flag = before
    .filter((arg) => arg.startsWith('--'))
    .at(-1)
    ?.split('=')[0];
  if (stray === 'recover') return 'too many arguments: `recover` must be the first argument.';
  if (/\.(cfg|conf|ya?ml|json|toml|env|properties)$/.test(stray)) return `too many arguments. ${NO_FILE}`;
  if (flag === undefined)
    return 'too many arguments: the only subcommand is `recover`. To start a replica, pass only flags; for commands such as `status`, use `grove`.';
  return settings.get(flag.slice(2))?.kind === 'switch'
    ? `too many arguments: ${flag} takes no value; pass it alone, or omit it.`
    : `too many arguments after ${flag}, which takes one value. Separate the items of a list with commas and no spaces, and quote a value that has spaces.`;
}

const MS_PER_UNIT: Readonly<Record<string, number>> = { ms: 1, s: 1e3, sec: 1e3, m: 6e4, min: 6e4, h: 36e5, d: 864e5, w: 6048e5 };

/** Returns a sentence, with a leading space, on how to write a number that has a unit or an address. Otherwise returns ''. */
export function numberHint(flag: string, value: string): string {
  if (flag.endsWith('-port')) return value.includes(':') ? ' Give only the port; the address belongs in --listen-host.' : '';
  const [, digits, unit = ''] = /^(\d+(?:\.\d+)?) ?([a-z]+)$/.exec(value.toLowerCase()) ?? [];
  const inUnit = (name: string, factor: number): string =>
    ` The unit is ${name}, without a suffix${factor > 0 && digits !== undefined ? `: for ${value}, write ${Math.round(Number(digits) * factor)}` : ''}.`;
  if (flag.endsWith('-bytes')) return inUnit('bytes', /^([kmgt]i?)?b?$/.test(unit) ? 1024 ** 'bkmgt'.indexOf(unit.charAt(0)) : 0);
  if (flag.endsWith('-hours')) return inUnit('hours', (MS_PER_UNIT[unit] ?? 0) / 36e5);
  return flag.endsWith('-ms') ? inUnit('milliseconds', MS_PER_UNIT[unit] ?? 0) : '';
}
