import { ErrorCode, PATH_CHARACTER_RULE, forbiddenPathCharacter, type MultiPart, type Operation, type OperationResult } from '@grove/wire';

/**
 * Translates between the paths of a client, whose root is the chroot, and the paths of the cluster. A client without a chroot has null
 * instead of an instance.
 * @internal
 */
export class Chroot {
  private constructor(readonly path: string) {}

  /** Returns null for `/`, an empty string and no value. Throws a TypeError if the path is invalid. */
  static of(path: string | null | undefined): Chroot | null {
    if (path === undefined || path === null || path === '' || path === '/') return null;
    const invalid = `${JSON.stringify(path)} is not a valid chroot`;
    if (!/^(\/(?!\.\.?(\/|$))[^/]+)+$/.test(path))
      throw new TypeError(`${invalid}; use an absolute path without a trailing slash, empty names, . or .., for example /app`);
    const character = forbiddenPathCharacter(path);
    if (character !== null) throw new TypeError(`${invalid}: it contains ${character}; ${PATH_CHARACTER_RULE}`);
    return new Chroot(path);
  }

  /** Returns the cluster's path for a client's path. A relative path stays relative, so that the replica rejects it. */
  toServer(path: string): string {
    // Some calls take an empty path for the cluster's root.
    if (path === '') return '.';
    if (!path.startsWith('/')) return path;
    return path === '/' ? this.path : this.path + path;
  }

  /** Returns the client's path for a path of the cluster, or null if it is outside the chroot. */
  toClient(path: string): string | null {
    if (path === this.path) return '/';
    return path[this.path.length] === '/' && path.startsWith(this.path) ? path.slice(this.path.length) : null;
  }

  /** Returns the detail of an error. NONODE names the chroot if the path looks like a full path, or is empty as that of a multi. */
  explain(code: number, path: string, detail = ''): string {
    if (code !== ErrorCode.NONODE || (path !== '' && this.toClient(path) === null)) return detail;
    const remedy = path === '' ? '' : `, so this path means ${this.toServer(path)}; omit the chroot from the path`;
    return `${detail === '' ? '' : `${detail}; `}paths are relative to the chroot ${this.path}${remedy}`;
  }

  /** Translates the paths of items from the cluster, and omits the items that are outside the chroot. */
  itemsToClient<Item extends { readonly path: string }>(items: readonly Item[]): Item[] {
    return items.flatMap((item) => {
      const path = this.toClient(item.path);
      return path === null ? [] : { ...item, path };
    });
  }

  operationToServer<Type extends Operation>(operation: Type): Type;
  operationToServer(operation: Operation): Operation {
    const all = (paths: readonly string[]): string[] => paths.map((path) => this.toServer(path));
    switch (operation.type) {
      case 'multi':
        return { ...operation, parts: operation.parts.map((part) => this.partToServer(part)) };
      case 'multiRead':
        return { ...operation, parts: operation.parts.map((part) => this.partToServer(part)) };
      case 'getEphemerals':
        return { ...operation, prefix: this.toServer(operation.prefix || '/') };
      case 'listQuotas':
      case 'sync':
        return { ...operation, path: this.toServer(operation.path || '/') };
      case 'setWatches':
        return {
          ...operation,
          dataPaths: all(operation.dataPaths),
          existsPaths: all(operation.existsPaths),
          childPaths: all(operation.childPaths),
          persistentPaths: all(operation.persistentPaths),
          persistentRecursivePaths: all(operation.persistentRecursivePaths),
          persistentWatches: operation.persistentWatches?.map(({ watch }) => ({ watch: this.partToServer(watch) })) ?? [],
        };
      default:
        return 'path' in operation ? this.partToServer(operation) : operation;
    }
  }

  resultToClient<Result extends OperationResult>(result: Result): Result;
  resultToClient(result: OperationResult): OperationResult {
    switch (result.type) {
      case 'create':
        return { ...result, path: this.toClient(result.path) ?? '' };
      case 'multi':
        return { ...result, results: result.results.map((part) => ({ ...part, result: part.result && this.resultToClient(part.result) })) };
      case 'getSubtree':
        return { ...result, nodes: this.itemsToClient(result.nodes) };
      case 'getEphemerals':
        return { ...result, paths: result.paths.flatMap((path) => this.toClient(path) ?? []) };
      case 'listQuotas':
        return { ...result, quotas: this.itemsToClient(result.quotas) };
      default:
        return result;
    }
  }

  private partToServer<Part extends Extract<Operation | MultiPart, { readonly path: string }>>(part: Part): Part {
    // A sequential znode at `/` is a child of the chroot. Without the slash, it would be a sibling.
    const isNumberOnly = part.path === '/' && part.type === 'create' && part.sequential;
    return { ...part, path: isNumberOnly ? `${this.path}/` : this.toServer(part.path) };
  }
}
