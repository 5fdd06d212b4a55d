// Links ES modules synchronously, as require needs. Node has a public way from 22.21 and 24.8 on. In the releases
// before, this does what their asynchronous link does, with the handle that it uses.
import vm from 'node:vm';

const IS_PUBLIC = 'linkRequests' in vm.SourceTextModule.prototype;
/** The first argument of the handle's link, which has changed twice. A wrong one would abort the process. */
const FORM = /\[kWrap\]\.link\((\w+)/.exec(String(vm.SourceTextModule))?.[1];
const HANDLE = Object.getOwnPropertySymbols(new vm.SourceTextModule('')).find((key) => key.description === 'kWrap');

const handleOf = (/** @type {any} */ module) => module[/** @type {symbol} */ (HANDLE)];

/**
 * Tells a module what its specifiers stand for.
 * @param {any} module
 * @param {(specifier: string) => vm.Module} find
 */
export function link(module, find) {
  /** @type {string[]} */
  const specifiers = module.moduleRequests?.map((/** @type {any} */ r) => r.specifier) ?? module.dependencySpecifiers;
  const found = specifiers.map(find);
  if (IS_PUBLIC) return module.linkRequests(found);
  const handles = found.map(handleOf);
  if (FORM === 'modules') return handleOf(module).link(handles);
  if (FORM === 'specifiers') return handleOf(module).link(specifiers, handles);
  return handleOf(module).link((/** @type {string} */ specifier) => Promise.resolve(handles[specifiers.indexOf(specifier)]));
}

/**
 * Binds the imports of a module whose whole graph has been linked.
 * @param {any} module
 */
export function instantiate(module) {
  if (module.status === 'unlinked') (module.instantiate ? module : handleOf(module)).instantiate();
}

/**
 * Whether the graph of an instantiated module has a top-level await. A Node that cannot require it does not say.
 * @param {any} module
 * @returns {boolean}
 */
export const awaits = (module) => module.hasAsyncGraph?.() ?? handleOf(module).isGraphAsync?.() ?? false;
