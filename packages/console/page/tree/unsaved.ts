import { absolutePath, relativePath } from '@grove/subtree';
import { Store, useStore } from '../store';
import type { ZnodeTab } from './znode-tab';

export interface UnsavedInput {
  readonly form: Form<object>;
  readonly path: string;
  readonly value: object;
}

/**
 * What the user has entered into the forms of znodes, and has neither saved nor discarded. It outlives the components, which are removed
 * by a navigation or a restart of the console. It stays out of the browser's storage, because it can contain secrets.
 */
export const unsaved = new Store<readonly UnsavedInput[]>([]);

/** A form that acts on a znode, and its unsaved input by path. */
export class Form<Value extends object> {
  constructor(
    /** The label of the button that opens the form. */
    readonly label: string,
    /** The tab that contains the form, if any. */
    readonly tab?: ZnodeTab,
    /** The fields to set if the znode is moved. */
    readonly afterMove?: Partial<Value>,
  ) {}

  get(path: string): Value | undefined {
    return unsaved.get().find((input) => input.form === this && input.path === path)?.value as Value | undefined;
  }

  has(path: string): boolean {
    return this.get(path) !== undefined;
  }

  set(path: string, value: Value): void {
    unsaved.set([...this.without(path), { form: this, path, value }]);
  }

  discard(path: string): void {
    unsaved.set(this.without(path));
  }

  private without(path: string): readonly UnsavedInput[] {
    return unsaved.get().filter((input) => input.form !== this || input.path !== path);
  }
}

/** Returns the form's unsaved input, or `initial` if there is none, and a function that changes some of its fields. */
export function useForm<Value extends object>(form: Form<Value>, path: string, initial: Value): [Value, (change: Partial<Value>) => void] {
  useStore(unsaved);
  return [form.get(path) ?? initial, (change) => form.set(path, { ...(form.get(path) ?? initial), ...change })];
}

/** Lets the input follow the znodes of a moved subtree, except that of the form which made the move. */
export function moveUnsaved(source: string, destination: string, mover: Form<object>): void {
  const moved = (input: UnsavedInput): UnsavedInput => {
    const below = input.form === mover ? null : relativePath(source, input.path);
    const path = below === null ? input.path : absolutePath(destination, below);
    return input.form.has(path) ? input : { form: input.form, path, value: { ...input.value, ...input.form.afterMove } };
  };
  unsaved.set(unsaved.get().map(moved));
}

addEventListener('beforeunload', (event) => {
  if (unsaved.get().length > 0) event.preventDefault();
});
