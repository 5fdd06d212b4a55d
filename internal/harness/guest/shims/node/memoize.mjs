/**
 * @template T
 * @param {(key: string) => T} compute
 * @param {Map<string, T>} known
 */
export function memoize(compute, known = new Map()) {
  return (/** @type {string} */ key) => {
    if (!known.has(key)) known.set(key, compute(key));
    return /** @type {T} */ (known.get(key));
  };
}
