// Reads what picklock needs of a tsconfig.json. The compiler reads the rest itself.
import { existsSync, readFileSync } from 'node:fs';
import Module from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { memoize } from './memoize.mjs';

const { createRequire } = Module; // Node's own, before it is replaced

/**
 * Directories and the targets of paths are absolute.
 * @typedef {{file: string, paths: Record<string, string[]>, outDir?: string, target?: string, jsx?: string}} Project
 */

/** Says why TypeScript cannot be compiled. */
export class ProjectError extends Error {}

/** @type {Set<string>} The files that have been read. */
export const files = new Set();

/** Reads JSON with comments and trailing commas. */
function parse(/** @type {string} */ file) {
  files.add(file);
  try {
    const bytes = readFileSync(file);
    const text = new TextDecoder({ 0xff: 'utf-16le', 0xfe: 'utf-16be' }[bytes[0]])
      .decode(bytes)
      .replace(/("(?:[^"\\]|\\.)*")|\/\/.*|\/\*[^]*?\*\/|\s/g, (_, string) => string ?? ' ')
      .replace(/("(?:[^"\\]|\\.)*")|,(?= *[}\]])/g, '$1');
    return JSON.parse(text.trim() || '{}') ?? {};
  } catch {
    throw new ProjectError(`${file} is not valid JSON; "npx tsc --noEmit" shows where`);
  }
}

function findBase(/** @type {unknown} */ name, /** @type {string} */ file) {
  for (const suffix of ['', '.json', '/tsconfig.json']) {
    try {
      const found = createRequire(file).resolve(name + suffix);
      if (!/\.[cm]?js$/.test(found)) return found;
    } catch {
      continue;
    }
  }
  throw new ProjectError(`${file} extends ${JSON.stringify(name)}, which was not found: install it, or correct the name`);
}

/**
 * Merges the options of a file with those that it extends.
 * @param {string[]} chain the file, and then those that have led to it
 * @returns {Record<string, {value: any, directory: string} | undefined>}
 */
function optionsOf(...chain) {
  const [file] = chain;
  if (chain.includes(file, 1)) throw new ProjectError(`${file} extends itself`);
  const config = parse(file);
  const inherited = [config.extends ?? []].flat().map((name) => optionsOf(findBase(name, file), ...chain));
  const own = Object.entries(config.compilerOptions ?? {}).map(([name, value]) => ({
    [name]: value === null ? undefined : { value, directory: dirname(file) },
  }));
  return Object.assign({}, ...inherited, ...own);
}

/** @returns {Project} */
function read(/** @type {string} */ file) {
  const options = optionsOf(file);
  const absolute = (/** @type {unknown} */ path, from = '') => resolve(from, `${path}`.replace('${configDir}', () => dirname(file)));
  const [baseUrl, outDir] = [options.baseUrl, options.outDir].map((option) => option && absolute(option.value, option.directory));
  /** @type {Project['paths']} */
  const paths = {};
  for (const [pattern, targets] of Object.entries(options.paths?.value ?? {})) {
    paths[pattern] = [targets].flat().map((target) => absolute(target, baseUrl ?? options.paths?.directory));
  }
  if (baseUrl) (paths['*'] ??= []).push(join(baseUrl, '*'));
  return { file, paths, outDir, target: options.target?.value, jsx: options.jsx?.value };
}

/** @type {(directory: string) => Project | undefined} The nearest one. */
export const projectOf = memoize((directory) => {
  const file = join(directory, 'tsconfig.json');
  if (existsSync(file)) return read(file);
  return directory === dirname(directory) ? undefined : projectOf(dirname(directory));
});

/**
 * The paths that a specifier may stand for. An exact pattern wins, and otherwise the longest prefix.
 * @param {Project} project
 * @param {string} specifier
 */
export function aliasesOf({ paths }, specifier) {
  if (Object.hasOwn(paths, specifier)) return paths[specifier];
  for (const pattern of Object.keys(paths).sort((a, b) => b.indexOf('*') - a.indexOf('*'))) {
    const [prefix, suffix] = pattern.split('*');
    if (suffix === undefined || !specifier.startsWith(prefix) || !specifier.endsWith(suffix)) continue;
    const rest = specifier.slice(prefix.length, specifier.length - suffix.length);
    return paths[pattern].map((target) => target.replace('*', () => rest));
  }
  return [];
}
