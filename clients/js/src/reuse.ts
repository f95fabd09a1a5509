const results = new WeakMap<object, [inputs: unknown[], result: unknown]>();

/** @internal Returns whether two lists have identical items, in the same order. */
export const sameItems = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && a.every((item, i) => item === b[i]);

/** @internal Returns the last result for an owner if its inputs are identical, and otherwise computes a new one. */
export function reuse<T>(owner: object, inputs: unknown[], compute: () => T): T {
  let last = results.get(owner);
  if (!last || !sameItems(last[0], inputs)) {
    last = [inputs, compute()];
    results.set(owner, last);
  }
  return last[1] as T;
}
