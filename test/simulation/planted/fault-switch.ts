import { createRequire } from 'node:module';

const { cache } = createRequire(__filename);

/** Returns every object that a planted fault can patch: the exports of the loaded modules, and the exported classes with their prototypes. */
function patchableObjects(): Set<object> {
  const found = new Set<object>();
  for (const [file, module] of Object.entries(cache)) {
    if (module === undefined || file.includes('node_modules')) continue;
    const exported = module.exports as Record<string, unknown>;
    found.add(exported);
    for (const value of Object.values(exported))
      if (typeof value === 'function') found.add(value).add((value.prototype ?? value) as object);
  }
  return found;
}

/** Calls `plant`, and returns a function that restores the properties that it changed. */
function plantRemovably(plant: () => void): () => void {
  const modules = Object.keys(cache).length;
  const before = [...patchableObjects()].map((target) => ({ target, originals: Object.getOwnPropertyDescriptors(target) }));
  plant();
  if (Object.keys(cache).length !== modules)
    throw new Error('a planted fault loaded a module, so it cannot be removed; import that module');
  const changes = before.flatMap(({ target, originals }) =>
    Object.entries(Object.getOwnPropertyDescriptors(target))
      .map(([name, now]) => ({ target, name, now, original: Object.hasOwn(originals, name) ? originals[name] : undefined }))
      .filter(({ now, original }) => original === undefined || !Object.is(now.value, original.value) || now.get !== original.get),
  );
  return () => {
    for (const { target, name, original } of changes)
      if (!(original === undefined ? Reflect.deleteProperty(target, name) : Reflect.defineProperty(target, name, original)))
        throw new Error(`cannot remove the planted fault from ${name}; make the property configurable`);
  };
}

/**
 * Returns a function that plants the named fault, or none, in place of the previous one. One process can thus search for many faults,
 * which matters because a new process needs longer to compile a scenario than to run a seed.
 */
export function faultSwitch<Fault extends string>(
  faults: readonly Fault[],
  plant: (fault: Fault) => void,
): (name: string | null) => Fault | null {
  let planted: { readonly fault: Fault; readonly remove: () => void } | null = null;
  return (name) => {
    const fault = faults.find((each) => each === name) ?? null;
    if (fault === (planted?.fault ?? null)) return fault;
    planted?.remove();
    planted = fault === null ? null : { fault, remove: plantRemovably(() => plant(fault)) };
    return fault;
  };
}
