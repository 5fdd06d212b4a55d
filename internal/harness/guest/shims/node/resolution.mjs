// Finds the file of a specifier: by Node's rules, and by those of the importer's tsconfig.json.
import { existsSync, realpathSync, statSync } from 'node:fs';
import Module from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { memoize } from './memoize.mjs';
import { aliasesOf, projectOf } from './tsconfig.mjs';
import { isTypeScript, withJavaScriptName } from './typescript.mjs';

const { createRequire, isBuiltin } = Module; // Node's own, before it is replaced

export const isPath = (/** @type {string} */ specifier) => /^\.{0,2}(\/|$)/.test(specifier);
export const isInstalled = (/** @type {string} */ file) => file.includes('/node_modules/');
export const isData = (/** @type {string} */ id) => id.startsWith('data:');

/** A module is known by its path. One that is imported with a query is another instance, and is known by its URL. */
export const fileOf = (/** @type {string} */ id) => (id.startsWith('file:') ? fileURLToPath(id) : id);
export const urlOf = (/** @type {string} */ id) => (id.startsWith('/') ? pathToFileURL(id).href : id);

const isFile = (/** @type {string} */ path) => existsSync(path) && statSync(path).isFile();

/**
 * @template T
 * @param {() => T} find
 */
export function unlessMissing(find) {
  try {
    return find();
  } catch {
    return undefined;
  }
}

/** TypeScript names a source without its extension, or by that of its output. */
function sourceAt(/** @type {string} */ path) {
  const sources = [path.replace(/\.([cm]?)js$/, '.$1ts'), path.replace(/\.jsx?$/, '.tsx')].filter(isTypeScript);
  const others = ['', '.ts', '.tsx', '.js', '.json', '/index.ts', '/index.tsx', '/index.js'].map((end) => path + end);
  const found = [...sources, ...others].find(isFile);
  return found && realpathSync(found);
}

/** tsc drops the directories that all sources have in common, so the longest match is the output. */
function outputIn(/** @type {string} */ outDir, /** @type {string} */ source) {
  const parts = withJavaScriptName(source).split('/');
  return parts.map((_, i) => join(outDir, ...parts.slice(i))).find(isFile);
}

function byProject(/** @type {string} */ specifier, /** @type {string} */ parent) {
  if (isData(parent)) return undefined;
  if (isPath(specifier)) {
    const source = sourceAt(resolve(dirname(parent), specifier));
    return source && [parent, source].some(isTypeScript) ? source : undefined;
  }
  const project = isInstalled(parent) || isBuiltin(specifier) ? undefined : projectOf(parent);
  const source = project && aliasesOf(project, specifier).map(sourceAt).find((file) => file && !file.endsWith('.d.ts'));
  if (!source || !project.outDir || isTypeScript(parent) || !parent.startsWith(`${project.outDir}/`)) return source;
  return outputIn(project.outDir, source) ?? source;
}

export const nodeResolver = memoize((parent) => createRequire(parent).resolve);
const byRequire = (/** @type {string} */ specifier, /** @type {string} */ parent) => nodeResolver(parent)(specifier);

function byImport(/** @type {string} */ specifier, /** @type {string} */ parent) {
  const url = import.meta.resolve(specifier, urlOf(parent));
  if (!url.startsWith('file:')) return url;
  const { search, hash } = new URL(url);
  const path = fileURLToPath(url);
  const found = isFile(path) ? path : byProject(path, parent);
  if (found) return search || hash ? pathToFileURL(found).href + search + hash : found;
  throw Object.assign(new Error(`Cannot find module '${path}' imported from ${parent}`), { code: 'ERR_MODULE_NOT_FOUND' });
}

/** @param {typeof byRequire} byNode */
function resolver(byNode) {
  return memoize((parent) =>
    memoize((specifier) => {
      if (isTypeScript(parent)) return byProject(specifier, parent) ?? byNode(specifier, parent);
      // The last attempt is for its error.
      const [first, second] = [byNode, byProject].map((find) => () => find(specifier, parent));
      return unlessMissing(first) ?? unlessMissing(second) ?? byNode(specifier, parent);
    }),
  );
}

export const requireResolver = resolver(byRequire);
export const importResolver = resolver(byImport);
