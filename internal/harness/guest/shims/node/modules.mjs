// Gives each machine its own instances of the lock's modules, and so its own variables. Node's loaders keep one
// instance per process, so they only resolve names here, and load the shared packages.
import { realpathSync } from 'node:fs';
import Module from 'node:module';
import { dirname, extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import vm from 'node:vm';
import * as frameworks from './frameworks.mjs';
import { followCommands } from './handoffs.mjs';
import { newModuleClass } from './hooks.mjs';
import * as linking from './linking.mjs';
import { drawingFrom, forAllMachines, local, machine, patch } from './machine.mjs';
import { memoize } from './memoize.mjs';
import * as pristine from './pristine.mjs';
import * as replacements from './replacements.mjs';
import { fileOf, importResolver, isInstalled, nodeResolver, requireResolver, unlessMissing, urlOf } from './resolution.mjs';
import { COMMONJS_VARIABLES, filesRead, isESModule, read, syntaxError } from './sources.mjs';
import { asLoadError, LIBRARIES, NativeAddonError, refusal, replacing } from './stacks.mjs';
import { isTypeScript } from './typescript.mjs';

const { createRequire, isBuiltin } = Module;
const nodeRequire = createRequire(import.meta.url);
const sharedPackages = [...LIBRARIES];
/** @type {string[]} The packages of --shared, if each machine loads them all the same. */
const unsharedPackages = [];
/** @type {Set<string>} The files that those have required. */
const unsharedImports = new Set();
let mainFile = '';

/** These teach Node's loader what this one does itself. */
const TYPESCRIPT_HOOKS = /^((ts-node|tsconfig-paths|@swc-node)\/register(\/.*)?|tsx(\/cjs|\/esm)?)$/;
const PACKAGE_NAME = /^(@[\w.-]+(?=\/)|\w[\w.-]*)/;

const isIn = (/** @type {string[]} */ packages, /** @type {string} */ id) =>
  packages.some((name) => id.includes(`/node_modules/${name}/`));
const isShared = memoize((id) => isBuiltin(id) || isIn(sharedPackages, id));
const isUnshared = (/** @type {string} */ file) => unsharedImports.has(file) || isIn(unsharedPackages, file);
const isFramework = memoize(
  (file) => isIn(frameworks.PACKAGES, file.slice(file.lastIndexOf('/node_modules/'))) && !isShared(file) && !isUnshared(file),
);
const requireShared = memoize((id) => forAllMachines(() => pristine.loading(id, () => followCommands(id, nodeRequire(id)))));

/** The modules of the running machine. */
const own = local(() => ({
  ...new frameworks.Registry(),
  /** @type {Record<string, (module: any, file: string) => void>} */
  extensions: {
    '.js': (module, file) => module._compile(read(file), file),
    '.json': (module, file) => (module.exports = JSON.parse(read(file))),
    '.node': (module, file) => process.dlopen(module, file),
  },
  /** @type {Set<string>} The files of frameworks that it has imported. */
  borrowed: new Set(),
  /** How many unshared modules it has loaded. */
  loaded: 0,
  /** @type {any} Its class Module, once it has imported that. */
  Module: undefined,
}));

function ownModuleClass() {
  const fileOfParent = (/** @type {import('./hooks.mjs').Parent} */ parent) => parent?.filename ?? mainFile;
  return (own().Module ??= newModuleClass({
    load: (id, parent) => requireFrom(id, fileOfParent(parent)),
    resolve(id, parent, _, options) {
      const needsNoFile = TYPESCRIPT_HOOKS.test(id) || replacements.find(id, fileOfParent(parent));
      return needsNoFile ? id : resolveFrom(id, fileOfParent(parent), options);
    },
    cache: own().commonJS,
    extensions: own().extensions,
  }));
}

const registryOf = (/** @type {string} */ file) => (isFramework(file) ? frameworks.instance() : own());

/** Adds the remedy, and the line of a static import, which is on no stack. */
function explainMissing(/** @type {Error} */ error, /** @type {string} */ specifier, /** @type {string} */ parent) {
  const name = PACKAGE_NAME.exec(specifier)?.[0];
  const remedy = name && !LIBRARIES.includes(name) ? `install it, or ${replacing(specifier)}` : 'install it';
  if (name) error.message = error.message.replace(/$/m, ` (${remedy})`);
  Error.captureStackTrace(error, locate);
  if (error.stack?.includes(`${parent}:`) || !registryOf(parent).esModules.has(parent)) return;
  const lines = read(parent).split('\n');
  const line = lines.findIndex((text) => text.replaceAll('"', "'").includes(`'${specifier}'`)) + 1;
  if (line) error.stack = error.stack?.replace(/^ +at /m, (at) => `${at}import (${parent}:${line}:1)\n${at}`);
}

/**
 * Makes exports whose functions call those of the machine that is running at that time. The loading of a framework
 * belongs to no machine, since most get it loaded.
 */
const forwarding = memoize((file) => {
  let calls = 0;
  const call = (/** @type {string} */ name, /** @type {unknown[]} */ ...args) =>
    frameworks.instance().isLoading
      ? drawingFrom(`framework/${calls++}`, () => requireShared(file)[name](...args))
      : requireFile(file)[name](...args);
  return Object.fromEntries(Object.keys(requireShared(file)).map((name) => [name, call.bind(null, name)]));
});

/**
 * Finds the replacement of a module, or else its file.
 * @param {string} specifier
 * @param {string} parent
 * @param {typeof requireResolver} resolver
 * @returns {string | {exports: any, isInert?: boolean}}
 */
function locate(specifier, parent, resolver) {
  if (TYPESCRIPT_HOOKS.test(specifier)) return { exports: {} };
  if (/^(node:)?module$/.test(specifier) && !isFramework(parent)) return { exports: ownModuleClass() };
  let found;
  try {
    const file = () => resolver(parent)(specifier);
    found = replacements.find(specifier, parent) ?? replacements.find(fileOf(file()), parent) ?? file();
  } catch (/** @type {any} */ error) {
    if (/MODULE_NOT_FOUND$/.test(error.code)) explainMissing(error, specifier, parent);
    throw error;
  }
  if (typeof found !== 'string') {
    if (isFramework(parent)) frameworks.instance().isBound = true;
  } else if (!isFramework(parent)) {
    if (isFramework(found)) own().borrowed.add(found);
  } else if (specifier === frameworks.FORWARDED) {
    return { exports: forwarding(requireResolver(parent)(specifier)) };
  } else if (!isFramework(found) && !isShared(found)) {
    frameworks.instance().isBound = true;
  }
  return found;
}

/**
 * Gives the machine other exports for a module, and returns them. They are inert if none are given.
 * @param {string} specifier as the user's file would import it
 * @param {unknown} [exports]
 */
export function replace(specifier, exports) {
  if (typeof specifier !== 'string' || !specifier) throw refusal("m.replace: want the name of a module, such as './db.js'");
  const { commonJS, esModules, borrowed } = own();
  const files = filesNamed(specifier);
  if (files.some((file) => file in commonJS || esModules.has(file) || borrowed.has(file))) {
    throw refusal(`m.replace('${specifier}') comes after its import: import the application after it`);
  }
  return replacements.add([specifier, ...files.filter((file) => !isInstalled(file))], mainFile, exports);
}

/** There are none if the module is not installed. */
const filesNamed = memoize((specifier) =>
  [requireResolver, importResolver].flatMap((resolver) => unlessMissing(() => resolver(mainFile)(specifier)) ?? []),
);

/** Stands for the program that has loaded the user's file. */
const entryPoint = () => ({ id: '.', filename: mainFile, path: dirname(mainFile), paths: pathsOf(mainFile) });

/** @type {(file: string) => string[]} */
const searchPaths = memoize((file) => /** @type {any} */ (Module)._nodeModulePaths(dirname(file)));
const pathsOf = (/** @type {string} */ file) => [...searchPaths(file)];

/**
 * @param {string} id
 * @param {string} parent
 * @param {{paths?: string[]}} [options]
 */
const resolveFrom = (id, parent, options) => (options?.paths ? nodeResolver(parent)(id, options) : requireResolver(parent)(id));

/**
 * @param {string} id
 * @param {string} parent
 */
function requireFrom(id, parent) {
  const found = locate(id, parent, requireResolver);
  if (typeof found !== 'string') return found.exports;
  if (isUnshared(parent)) unsharedImports.add(found);
  return requireFile(found);
}

/**
 * @param {string} parent
 * @param {object} module what a hook gets as the parent
 */
function requireFor(parent, module = { id: parent, filename: parent, path: dirname(parent), paths: pathsOf(parent) }) {
  const hooks = () => (isFramework(parent) ? undefined : own().Module);
  const resolve = (/** @type {string} */ id, /** @type {{paths?: string[]}} */ options) =>
    resolveFrom(hooks()?._resolveFilename(id, module, false, options) ?? id, parent, options);
  resolve.paths = (/** @type {string} */ id) => nodeResolver(parent).paths(id);
  const require = (/** @type {string} */ id) => (hooks() ? hooks().prototype.require.call(module, id) : requireFrom(id, parent));
  return Object.assign(require, { resolve, cache: own().commonJS, extensions: own().extensions, main: entryPoint() });
}

/** By file and by text, which a hook in require.extensions may have changed. */
const compiled = memoize((file) =>
  memoize((text) => {
    try {
      return vm.compileFunction(text, COMMONJS_VARIABLES, { filename: file, importModuleDynamically: importerFor(file) });
    } catch (error) {
      throw syntaxError(file, error);
    }
  }),
);

class CommonJSModule {
  exports = {};
  loaded = false;
  /** @type {unknown[]} */
  children = [];

  /** @param {string} file */
  constructor(file) {
    this.id = this.filename = file;
    this.path = dirname(file);
    this.paths = pathsOf(file);
    this.require = requireFor(file, this);
    this.parent = this.require.main;
  }

  _compile(/** @type {string} */ text, /** @type {string} */ file) {
    compiled(file)(text).call(this.exports, this.exports, this.require, this, file, this.path);
  }
}

/**
 * @param {string} file
 * @returns {any}
 */
function requireFile(file) {
  const { commonJS } = registryOf(file);
  const known = own().commonJS[file] ?? commonJS[file];
  if (known) return known.exports;
  if (isShared(file) || (isUnshared(file) && extname(file) === '.node')) return requireShared(file);
  if (extname(file) === '.node') throw new NativeAddonError(file);
  if (isESModule(file)) return requireESModule(file);
  const module = (commonJS[file] = new CommonJSModule(file));
  const { extensions } = own();
  const load = () => ((!isTypeScript(file) && extensions[extname(file)]) || extensions['.js'])(module, file);
  try {
    if (isFramework(file)) frameworks.instance().loading(load);
    // Unless the state of an unshared module matters, the run is the same as with a shared one.
    else if (isUnshared(file) && extname(file) !== '.json') drawingFrom(`${machine.entropy.seed}/${own().loaded++}`, load);
    else load();
  } catch (error) {
    delete commonJS[file];
    throw asLoadError(error);
  }
  module.loaded = true;
  return module.exports;
}

const errorWithCode = (/** @type {string} */ code, /** @type {string} */ text) => Object.assign(new Error(text), { code });

/** @type {WeakMap<object, object>} What require gives for the namespace of a module with a default export. */
const facades = new WeakMap();

/** @param {string} file */
function requireESModule(file) {
  const module = new Graph().load(file, file);
  if (linking.awaits(module)) throw errorWithCode('ERR_REQUIRE_ASYNC_MODULE', `${file} has a top-level await: import it`);
  const { namespace } = evaluateNow(module);
  if ('module.exports' in namespace) return namespace['module.exports'];
  if (!('default' in namespace) || '__esModule' in namespace) return namespace;
  if (!facades.has(namespace)) {
    const live = Object.keys(namespace).map((name) => [name, { enumerable: true, get: () => Reflect.get(namespace, name) }]);
    facades.set(namespace, Object.defineProperties({ __esModule: true }, Object.fromEntries(live)));
  }
  return facades.get(namespace);
}

/** Runs a module up to its first top-level await. */
function evaluateNow(/** @type {vm.Module} */ module) {
  linking.instantiate(module);
  if (module.status === 'linked') module.evaluate().catch(() => {}); // a failure is thrown below
  if (module.status === 'errored') throw asLoadError(module.error);
  return module;
}

/** @param {string} id */
function parseESModule(id) {
  const file = fileOf(id);
  const text = read(file);
  const initializeImportMeta = (/** @type {ImportMeta} */ meta) => {
    const url = urlOf(id);
    const resolve = (/** @type {string} */ specifier) => import.meta.resolve(specifier, url);
    Object.assign(meta, { url, resolve }, file.startsWith('/') && { filename: file, dirname: dirname(file) });
  };
  try {
    return new vm.SourceTextModule(text, { identifier: file, initializeImportMeta, importModuleDynamically: importerFor(file) });
  } catch (error) {
    throw syntaxError(file, error);
  }
}

/** Presents the exports of a CommonJS module as an ES module. */
function wrap(/** @type {any} */ exports, byDefault = exports, keys = Object.keys(exports ?? {})) {
  const names = [...new Set(keys)].filter((name) => name !== 'default');
  return new vm.SyntheticModule(['default', ...names], function () {
    this.setExport('default', byDefault);
    for (const name of names) this.setExport(name, exports[name]);
  });
}

/** An ES module declares its exports, so an inert one offers each name that its importer has in braces or after a dot. */
const namesIn = memoize((file) => read(file).match(/(?<=[{,.]\s*|\n\s*)[A-Za-z_$][\w$]*/g) ?? []);

/** @type {WeakMap<vm.Module, Graph>} The modules whose imports are being followed. */
const open = new WeakMap();

/** Links the modules that one import or require leads to. */
class Graph {
  /** @type {vm.Module[]} Those that can run already, in the order in which Node would run them. */
  #ready = [];
  #hasCycle = false;
  /** @type {string[]} */
  #files = [];

  /**
   * @param {ReturnType<typeof locate>} found
   * @param {string} parent
   */
  load(found, parent) {
    try {
      const module = this.#moduleOf(found, parent);
      linking.instantiate(module);
      return module;
    } catch (error) {
      for (const file of this.#files) {
        const { esModules } = registryOf(file);
        if (esModules.get(file)?.status === 'unlinked') esModules.delete(file);
      }
      throw asLoadError(error);
    }
  }

  /**
   * @param {ReturnType<typeof locate>} found
   * @param {string} parent
   * @returns {vm.Module}
   */
  #moduleOf(found, parent) {
    if (typeof found !== 'string') {
      const { exports, isInert } = found;
      const keys = [...Object.keys(exports ?? {}), ...(isInert ? namesIn(parent) : [])];
      return wrap(exports, Object.hasOwn(exports ?? {}, 'default') ? exports.default : exports, keys);
    }
    const known = registryOf(found).esModules.get(found);
    if (known) {
      if ((open.get(known) ?? this) !== this || known.status === 'evaluating') {
        throw errorWithCode('ERR_REQUIRE_CYCLE_MODULE', `the ES module ${found} is required in a cycle`);
      }
      this.#hasCycle ||= open.has(known);
      return known;
    }
    if (!isFramework(found) || frameworks.instance().isLoading) return this.#add(found);
    return frameworks.instance().loading(() => evaluateNow(new Graph().load(found, parent)));
  }

  /** @param {string} id */
  #add(id) {
    const file = fileOf(id);
    const isCommonJS = !isESModule(file);
    // It must run now, to show the names of its exports. So must the modules before it, which may configure it.
    if (isCommonJS && !isShared(file) && !isFramework(file)) this.#ready.splice(0).forEach(evaluateNow);
    const module = isCommonJS ? wrap(requireFile(file)) : parseESModule(id);
    registryOf(file).esModules.set(id, module);
    if (isCommonJS) return module;
    this.#files.push(id);
    open.set(module, this);
    linking.link(module, memoize((specifier) => this.#moduleOf(locate(specifier, file, importResolver), file)));
    open.delete(module);
    if (!this.#hasCycle) this.#ready.push(module);
    return module;
  }
}

/**
 * @param {ReturnType<typeof locate>} found
 * @param {string} parent
 */
async function importModule(found, parent) {
  await null; // the importer runs to its end first
  const module = new Graph().load(found, parent);
  try {
    await module.evaluate();
  } catch (error) {
    throw asLoadError(error);
  }
  return module;
}

/**
 * @param {string} parent
 * @returns {any}
 */
function importerFor(parent) {
  return async (/** @type {string} */ specifier) => importModule(locate(specifier, parent, importResolver), parent);
}

/** The exports of the running machine's instance of the user's file. */
export async function main() {
  return isESModule(mainFile) ? (await importModule(mainFile, mainFile)).namespace : requireFile(mainFile);
}

export const sources = () => [...filesRead(), ...Object.keys(nodeRequire.cache)];

/**
 * @param {string} file
 * @param {string[]} shared
 * @param {boolean} unshared
 */
export function install(file, shared, unshared) {
  mainFile = realpathSync(file);
  (unshared ? unsharedPackages : sharedPackages).push(...shared);
  process.argv.splice(2);
  patch(Module, {
    createRequire: (/** @type {string | URL} */ at) => requireFor(`${at}`[0] === '/' ? `${at}` : fileURLToPath(at)),
  });
}
