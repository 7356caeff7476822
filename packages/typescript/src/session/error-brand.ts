/**
 * Makes `instanceof errorClass` true for the errors of every copy of this package in a process, such as the two npm packages or a bundle.
 * Subclasses keep the usual behavior, unless they have a brand of their own.
 * @internal
 */
export function brandError(errorClass: abstract new (...parameters: never[]) => Error, name: string): void {
  const brand = Symbol.for(`grove.${name}`);
  Object.defineProperty(errorClass.prototype, brand, { value: true });
  Object.defineProperty(errorClass, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      if (this !== errorClass) return Function.prototype[Symbol.hasInstance].call(this, value);
      return typeof value === 'object' && value !== null && brand in value;
    },
  });
}
