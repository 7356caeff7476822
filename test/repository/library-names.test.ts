import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';

interface Library {
  readonly files: string;
  /** Matches the start of a type or of a function outside any type. It captures `owner`, `name`, or both. */
  readonly topLevel: RegExp;
  /** Matches a public member of the current type. */
  readonly member: RegExp;
  /** The types whose members the table names without a type. */
  readonly clients: readonly string[];
  /** The members of those types that are no operations, or that only this library has. */
  readonly unlisted: string;
  /** For a base class, the public class that inherits its members. */
  readonly heirs?: Readonly<Record<string, string>>;
}

/** In the order of the table's columns. */
const libraries: Readonly<Record<string, Library>> = {
  TypeScript: {
    files: 'packages/typescript/src/{client,connect,recipes/*}.ts',
    topLevel: /^(?:export )?(?:(?:class|interface) (?<owner>\w+)|(?:async )?function (?<name>\w+))/,
    member: /^ {2}(?: {2}(?=readonly))?(?:readonly |get |async |\*)*(?!private |constructor)([a-z]\w*)[(<:]/,
    clients: ['GroveClient', 'Recipes'],
    unlisted: `addAuth checkWatches chroot client closing clusterId credentials endpoint getChildrenPages getSubtreePages giveUpAfterMs
      lastZxid onAccessChange onEvent removeWatches sessionId sessionTimeoutMs`,
  },
  Python: {
    files: 'packages/python/src/grovekeeper/aio/*.py',
    topLevel: /^(?:class (?<owner>\w+)|(?:async )?def (?<name>\w+))/,
    member: /^ {4}(?:(?:async )?def | {4}self\.(?=\w+ = ))([a-z]\w*)/,
    clients: ['Client', 'Tree'],
    unlisted: 'cluster_id endpoint session server_info',
    heirs: { Hold: 'Lock' },
  },
  Go: {
    files: 'packages/go/*.go',
    topLevel: /^func (?:\(\w+ \*?(?<owner>\w+)\) )?(?<name>[A-Z]\w*)/,
    member: /(?!)/,
    clients: ['Client'],
    unlisted: 'ClusterID NewSession ServerInfo Zxid',
  },
  Java: {
    files: 'packages/java/client/src/main/java/grovekeeper/*.java',
    topLevel: /^(?:public )?(?:\w+ )*class (?<owner>\w+)/,
    member: /^ {4}public (?!record )[^(=]* (\w+)(?:\(| =)/,
    clients: ['GroveClient', 'Znodes'],
    unlisted: 'clusterId ABSENT ANY_VERSION withTimeout linearizable atLeast',
  },
};

/** Returns the library's declarations as `Type.member`. A function has an empty type. */
function declarationsOf({ files, topLevel, member, heirs }: Library): string[] {
  return globSync(files, { cwd: repositoryRoot }).flatMap((file) => {
    let owner = '';
    return readFileSync(join(repositoryRoot, file), 'utf8')
      .replace(/@internal[^/]*\/\n.*/g, '')
      .split('\n')
      .flatMap((line) => {
        const found = topLevel.exec(line)?.groups;
        if (found !== undefined) owner = found['owner'] ?? '';
        const name = found === undefined ? member.exec(line)?.[1] : found['name'];
        return name === undefined ? [] : `${heirs?.[owner] ?? owner}.${name}`;
      });
  });
}

const rows = readFileSync(join(repositoryRoot, 'docs/reference/library-names.md'), 'utf8')
  .split('\n')
  .map((line) => line.split('|').slice(2));

describe.each(Object.entries(libraries).map(([name, library], column) => ({ name, library, column })))('$name', ({ library, column }) => {
  const declared = declarationsOf(library);
  const listed = rows.flatMap((cells) => cells[column]?.match(/(?<=`)[\w.]+(?=`)/g) ?? []);

  test('has every name in its column of the table', () => {
    const exists = (name: string): boolean =>
      declared.includes(name) || ['', ...library.clients].some((owner) => declared.includes(`${owner}.${name}`));
    expect(listed.length).toBeGreaterThan(40);
    expect(listed.filter((name) => !exists(name))).toEqual([]);
  });

  test('has no operation that the table omits', () => {
    const members = declared
      .map((each) => each.split('.'))
      .flatMap(([owner = '', name = '']) => (library.clients.includes(owner) ? name : []));
    expect(new Set(members).difference(new Set(listed))).toEqual(new Set(library.unlisted.split(/\s+/)));
  });
});
