interface PathNode {
  isQuota: boolean;
  /** The child nodes, keyed by path component. A child node exists only if there is a quota at or below it. */
  readonly below: Map<string, PathNode>;
}

/**
 * A trie of quota paths. Checking for a quota above or below a path takes one walk along that path, regardless of the number of quotas. The
 * check must be fast, because one log entry may create thousands of quotas.
 */
export class QuotaPaths {
  private readonly top: PathNode = { isQuota: false, below: new Map() };

  add(path: string): void {
    let node = this.top;
    for (const component of componentsOf(path)) {
      node = node.below.getOrInsertComputed(component, () => ({ isQuota: false, below: new Map() }));
    }
    node.isQuota = true;
  }

  /** Removes a quota path from the trie. Does nothing if the path has no quota. */
  remove(path: string): void {
    const components = componentsOf(path);
    const nodes = [this.top];
    for (const component of components) {
      const next = nodes[nodes.length - 1]?.below.get(component);
      if (next === undefined) {
        return;
      }
      nodes.push(next);
    }
    let node = nodes.pop();
    if (node !== undefined) {
      node.isQuota = false;
    }
    // Prune nodes that no longer lead to a quota.
    for (let at = components.length - 1; at >= 0 && node !== undefined && !node.isQuota && node.below.size === 0; at -= 1) {
      node = nodes.pop();
      node?.below.delete(components[at] ?? '');
    }
  }

  /** Returns true if an ancestor or descendant of the path has a quota. */
  hasAboveOrBelow(path: string): boolean {
    let node = this.top;
    for (const component of componentsOf(path)) {
      if (node.isQuota) {
        return true;
      }
      const next = node.below.get(component);
      if (next === undefined) {
        return false;
      }
      node = next;
    }
    return node.below.size > 0;
  }
}

function componentsOf(path: string): readonly string[] {
  return path === '/' ? [] : path.slice(1).split('/');
}
