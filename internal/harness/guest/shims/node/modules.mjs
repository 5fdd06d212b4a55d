// Gives each machine its own instances of the lock's modules, and so its own variables. Node's loaders keep one
// instance per process, so they only resolve names here, and load the shared packages.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import Module from 'node:module';
import { dirname, extname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import vm from 'node:vm';
import { drawingFrom, forAllMachines, machine, patch } from './machine.mjs';
import * as pristine from './pristine.mjs';
import * as replacements from './replacements.mjs';
import { LIBRARIES, NativeAddonError, refusal, replacing } from './stacks.mjs';

const { createRequire, isBuiltin } = Module;
const nodeRequire = createRequire(import.meta.url);
const spawn = spawnSync;
const sharedPackages = [...LIBRARIES];
/** @type {string[]} The packages of --shared, if each machine loads them all the same. */
const unsharedPackages = [];
/** @type {Set<string>} The files that those have required. */
const unsharedImports = new Set();
let mainFile = '';

/**
 * @template T
 * @param {(key: string) => T} compute
 * @param {Map<string, T>} known
 */
function memoize(compute, known = new Map()) {
  return (/** @type {string} */ key) => {
    if (!known.has(key)) known.set(key, compute(key));
    return /** @type {T} */ (known.get(key));
  };
}

/** @type {Map<string, string>} */
const texts = new Map();
const read = memoize((file) => readFileSync(file, 'utf8').replace(/^\uFEFF/, ''), texts);
const isIn = (/** @type {string[]} */ packages, /** @type {string} */ id) =>
  packages.some((name) => id.includes(`/node_modules/${name}/`));
const isShared = memoize((id) => isBuiltin(id) || isIn(sharedPackages, id));
const isUnshared = (/** @type {string} */ file) => unsharedImports.has(file) || isIn(unsharedPackages, file);
const requireShared = memoize((id) => forAllMachines(() => pristine.loading(id, () => nodeRequire(id))));
const requireResolver = memoize((parent) => memoize(createRequire(parent).resolve));
const importResolver = memoize((parent) =>
  memoize((specifier) => {
    const url = import.meta.resolve(specifier, pathToFileURL(parent).href);
    return url.startsWith('file:') ? fileURLToPath(url) : url;
  }),
);

/** @type {(directory: string) => string | undefined} */
const packageType = memoize((directory) => {
  const file = join(directory, 'package.json');
  if (existsSync(file)) return JSON.parse(read(file)).type;
  return directory === dirname(directory) ? undefined : packageType(dirname(directory));
});

const compile = memoize((file) =>
  vm.compileFunction(read(file), ['exports', 'require', 'module', '__filename', '__dirname'], {
    filename: file,
    importModuleDynamically: importerFor(file),
  }),
);

const isESModule = memoize((file) => {
  if (extname(file) !== '.js') return extname(file) === '.mjs';
  const type = packageType(dirname(file));
  try {
    if (!type) compile(file);
  } catch (error) {
    return /import|export|await/.test(String(error));
  }
  return type === 'module';
});

/** V8 keeps the position of a module's syntax error to itself, so another process has to find it. */
function syntaxError(/** @type {string} */ file, /** @type {unknown} */ error) {
  const args = ['--check', `--input-type=${isESModule(file) ? 'module' : 'commonjs'}`];
  const [excerpt] = spawn(process.execPath, args, { input: read(file), encoding: 'utf8' }).stderr.split('\n\n');
  return refusal(String(error), excerpt.replace('[stdin]', file));
}

/** The modules of one machine. */
class Registry {
  /** @type {Record<string, {exports: any}>} */
  commonJS = {};
  /** @type {Map<string, vm.Module>} */
  esModules = new Map();
  esModule = memoize(instantiate, this.esModules);
  /** @type {vm.Module[]} Node 20 crashes if a linked module is collected before it is evaluated. */
  replacements = [];
  linking = Promise.resolve();
  /** How many unshared modules it has loaded. */
  loaded = 0;
}

/** @type {WeakMap<object, Registry>} */
const registries = new WeakMap();

function registry() {
  const found = registries.get(machine) ?? new Registry();
  registries.set(machine, found);
  return found;
}

/** @param {string} parent */
function requireFor(parent) {
  const resolve = requireResolver(parent);
  const properties = { resolve, cache: registry().commonJS, main: entryPoint() };
  const require = (/** @type {string} */ id) => {
    const found = locate(id, parent, resolve);
    if (typeof found !== 'string') return found.exports;
    if (isUnshared(parent)) unsharedImports.add(found);
    return requireFile(found);
  };
  return Object.assign(require, properties);
}

/**
 * Finds the replacement of a module, or else its file.
 * @param {string} specifier
 * @param {string} parent
 * @param {(specifier: string) => string} resolve
 */
function locate(specifier, parent, resolve) {
  const replacement = replacements.find(specifier, parent);
  if (replacement) return replacement;
  try {
    const file = resolve(specifier);
    return replacements.find(file, parent) ?? file;
  } catch (/** @type {any} */ error) {
    if (/MODULE_NOT_FOUND$/.test(error.code) && !replacements.isPath(specifier)) {
      error.message = error.message.replace(/$/m, ` (install it, or ${replacing(specifier)})`);
    }
    throw error;
  }
}

/**
 * Gives the machine other exports for a module, and returns them. They are inert if none are given.
 * @param {string} specifier as the user's file would import it
 * @param {unknown} [exports]
 */
export function replace(specifier, exports) {
  if (typeof specifier !== 'string' || !specifier) throw refusal("m.replace: want the name of a module, such as './db.js'");
  const { commonJS, esModules } = registry();
  const isLoaded = [requireResolver, importResolver].some((resolver) => {
    try {
      const file = resolver(mainFile)(specifier);
      return file in commonJS || esModules.has(file);
    } catch {
      return false; // it need not be installed
    }
  });
  if (isLoaded) throw refusal(`m.replace('${specifier}') comes after its import: import the application after it`);
  return replacements.add(specifier, mainFile, exports);
}

/** Stands for the program that has loaded the user's file. */
const entryPoint = () => ({ id: '.', filename: mainFile, path: dirname(mainFile) });

/**
 * The ES modules that are loaded with require. Linking is asynchronous, so firstLoad finds them and main links them.
 * @type {Set<string>}
 */
const required = new Set();
let discovering = false;

/** @param {string} file */
function requireESModule(file) {
  const module = registry().esModule(file);
  if (module.status === 'unlinked' && discovering && !required.has(file)) {
    required.add(file);
    throw new Error(`${file} is not linked yet`);
  }
  if (module.status === 'linked') module.evaluate().catch(() => {}); // synchronous, and a failure is thrown below
  if (module.status === 'errored') throw module.error;
  if (module.status !== 'evaluated') throw refusal(`${file} is an ES module: import it, or require it at the top level`);
  const { namespace } = module;
  if ('module.exports' in namespace) return namespace['module.exports'];
  return 'default' in namespace ? { __esModule: true, ...namespace } : namespace;
}

/**
 * @param {string} file
 * @returns {any}
 */
function requireFile(file) {
  const { commonJS } = registry();
  if (file in commonJS) return commonJS[file].exports;
  if (isShared(file) || (isUnshared(file) && extname(file) === '.node')) return requireShared(file);
  if (extname(file) === '.json') return (commonJS[file] = { exports: JSON.parse(read(file)) }).exports;
  if (extname(file) === '.node') throw new NativeAddonError(file);
  if (/\.[cm]?ts$/.test(file)) throw refusal(`${file} is TypeScript: compile it with "npx tsc --sourceMap"`);
  if (isESModule(file)) return requireESModule(file);
  let body;
  try {
    body = compile(file);
  } catch (error) {
    throw error instanceof SyntaxError ? syntaxError(file, error) : error;
  }
  const module = { exports: {}, id: file, filename: file, parent: entryPoint(), require: requireFor(file) };
  commonJS[file] = module;
  const load = () => body.call(module.exports, module.exports, module.require, module, file, dirname(file));
  try {
    // Unless the state of an unshared module matters, the run is the same as with a shared one.
    if (isUnshared(file)) drawingFrom(`${machine.entropy.seed}/${registry().loaded++}`, load);
    else load();
  } catch (error) {
    delete commonJS[file];
    throw error;
  }
  return module.exports;
}

/**
 * @param {string} file
 * @returns {vm.Module}
 */
function instantiate(file) {
  if (!isESModule(file)) return wrap(requireFile(file));
  const text = read(file);
  const url = pathToFileURL(file).href;
  const resolve = (/** @type {string} */ specifier) => import.meta.resolve(specifier, url);
  try {
    return new vm.SourceTextModule(text, {
      identifier: file,
      initializeImportMeta: (meta) => Object.assign(meta, { url, filename: file, dirname: dirname(file), resolve }),
      importModuleDynamically: importerFor(file),
    });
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

/**
 * @param {string} specifier
 * @param {string} parent
 */
function moduleFor(specifier, parent) {
  const found = locate(specifier, parent, importResolver(parent));
  if (typeof found === 'string') return registry().esModule(found);
  const { exports, isInert } = found;
  const keys = [...Object.keys(exports ?? {}), ...(isInert ? namesIn(parent) : [])];
  const module = wrap(exports, Object.hasOwn(exports ?? {}, 'default') ? exports.default : exports, keys);
  registry().replacements.push(module);
  return module;
}

/**
 * @param {string} parent
 * @returns {any}
 */
function importerFor(parent) {
  return async (/** @type {string} */ specifier) => evaluate(moduleFor(specifier, parent));
}

/** @param {vm.Module} module */
async function linkModule(module) {
  const modules = registry();
  const link = async () => {
    if (module.status !== 'unlinked') return;
    await module.link((specifier, parent) => moduleFor(specifier, parent.identifier));
  };
  await (modules.linking = modules.linking.then(link, link)); // one at a time, since graphs overlap
  return module;
}

/** @param {vm.Module} module */
async function evaluate(module) {
  await linkModule(module);
  await module.evaluate();
  return module;
}

/** The exports of the running machine's instance of the user's file. */
export async function main() {
  for (const file of [...required].reverse()) await linkModule(registry().esModule(file));
  return isESModule(mainFile) ? (await evaluate(registry().esModule(mainFile))).namespace : requireFile(mainFile);
}

/** Loads the user's file again and again, until it requires no further ES module. */
export async function firstLoad() {
  discovering = true;
  for (;;) {
    const known = required.size;
    const loading = main();
    await loading.catch(() => {});
    discovering = required.size > known;
    if (!discovering) return loading;
    registries.delete(machine);
  }
}

export const sources = () => [...texts.keys(), ...Object.keys(nodeRequire.cache)];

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
