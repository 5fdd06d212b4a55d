// Reads what picklock needs of a tsconfig.json. The compiler reads the rest itself.
import { existsSync, readFileSync } from 'node:fs';
import Module from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { memoize } from './memoize.mjs';

const { createRequire } = Module; // Node's own, before it is replaced

/**
 * Directories and the targets of paths are absolute.
 * @typedef {object} Project
 * @property {string} file
 * @property {Record<string, string[]>} paths
 * @property {string} [outDir]
 * @property {string} [target] in lower case, as are the next two
 * @property {string} [module]
 * @property {string} [jsx]
 * @property {string[]} references the files of other projects
 * @property {boolean} isSolution it has no sources, and only lists those projects
 * @property {(file: string) => boolean} includes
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

/**
 * @param {string} specifier
 * @param {string} parent
 */
function findJSON(specifier, parent) {
  try {
    const found = createRequire(parent).resolve(specifier);
    return /\.[cm]?js$/.test(found) ? undefined : found;
  } catch {
    return undefined;
  }
}

/** A package can name its configuration in the field tsconfig of its package.json. */
function namedByPackage(/** @type {string} */ name, /** @type {string} */ parent) {
  const manifest = findJSON(`${name}/package.json`, parent);
  const named = manifest && parse(manifest).tsconfig;
  return manifest && typeof named === 'string' ? findJSON(resolve(dirname(manifest), named), parent) : undefined;
}

function findBase(/** @type {unknown} */ name, /** @type {string} */ file) {
  const withSuffix = (/** @type {string} */ suffix) => findJSON(name + suffix, file);
  const found = withSuffix('') ?? withSuffix('.json') ?? namedByPackage(`${name}`, file) ?? withSuffix('/tsconfig.json');
  if (found) return found;
  throw new ProjectError(`${file} extends ${JSON.stringify(name)}, which was not found: install it, or correct the name`);
}

/**
 * Merges the options and the lists of sources of a file with those that it extends.
 * @param {string[]} chain the file, and then those that have led to it
 * @returns {Record<string, {value: any, directory: string} | undefined>}
 */
function optionsOf(...chain) {
  const [file] = chain;
  if (chain.includes(file, 1)) throw new ProjectError(`${file} extends itself`);
  const config = parse(file);
  const inherited = [config.extends ?? []].flat().map((name) => optionsOf(findBase(name, file), ...chain));
  const lists = Object.entries(config).filter(([name]) => ['files', 'include', 'exclude'].includes(name));
  const own = [...Object.entries(config.compilerOptions ?? {}), ...lists].map(([name, value]) => ({
    [name]: value === null ? undefined : { value, directory: dirname(file) },
  }));
  return Object.assign({}, ...inherited, ...own);
}

/** Turns an entry of files, include or exclude into a test. A directory stands for all that is below it. */
function patternOf(/** @type {string} */ glob) {
  const wildcards = new Map([['/**', '(/[^/]+)*'], ['*', '[^/]*'], ['?', '[^/]']]);
  return new RegExp(`^${glob.replace(/\/\*\*|[^\w/]/g, (part) => wildcards.get(part) ?? `\\${part}`)}(/|$)`);
}

function referencesOf(/** @type {string} */ file) {
  return [parse(file).references ?? []].flat().map((reference) => {
    const path = resolve(dirname(file), `${reference?.path}`);
    return path.endsWith('.json') ? path : join(path, 'tsconfig.json');
  });
}

/** @type {(file: string) => Project} */
const read = memoize((file) => {
  const options = optionsOf(file);
  const absolute = (/** @type {unknown} */ path, from = '') => resolve(from, `${path}`.replace('${configDir}', () => dirname(file)));
  const [baseUrl, outDir] = [options.baseUrl, options.outDir].map((option) => option && absolute(option.value, option.directory));
  /** @type {Project['paths']} */
  const paths = {};
  for (const [pattern, targets] of Object.entries(options.paths?.value ?? {})) {
    paths[pattern] = [targets].flat().map((target) => absolute(target, baseUrl ?? options.paths?.directory));
  }
  if (baseUrl) (paths['*'] ??= []).push(join(baseUrl, '*'));
  const [listed, included, excluded] = [options.files, options.include, options.exclude].map(
    (list) => list && [list.value].flat().map((glob) => patternOf(absolute(glob, list.directory))),
  );
  const sources = included ?? (listed ? [] : [patternOf(dirname(file))]);
  const [target, module, jsx] = [options.target, options.module, options.jsx].map((option) => option && `${option.value}`.toLowerCase());
  return {
    file, paths, outDir, target, module, jsx,
    references: referencesOf(file),
    isSolution: !listed?.length && sources.length === 0,
    includes: (source) => matches(listed, source) || (matches(sources, source) && !matches(excluded, source)),
  };
});

const matches = (/** @type {RegExp[] | undefined} */ patterns, /** @type {string} */ file) =>
  patterns?.some((pattern) => pattern.test(file)) ?? false;

/** @type {(directory: string) => Project | undefined} */
const nearestProject = memoize((directory) => {
  const file = join(directory, 'tsconfig.json');
  if (existsSync(file)) return read(file);
  return directory === dirname(directory) ? undefined : nearestProject(dirname(directory));
});

/**
 * Yields a project, and then those that it refers to.
 * @param {Project} project
 * @returns {Generator<Project>}
 */
function* withReferences(project, seen = new Set([project.file])) {
  yield project;
  for (const file of project.references) {
    if (seen.has(file)) continue;
    if (!existsSync(file)) throw new ProjectError(`${project.file} refers to ${file}, which was not found: correct its references`);
    yield* withReferences(read(file), seen.add(file));
  }
}

/**
 * The project of a source or of its output: the nearest one, or one that this refers to. A file that none of them has,
 * such as a job beside the sources, gets the first that has any sources.
 * @type {(file: string) => Project | undefined}
 */
export const projectOf = memoize((file) => {
  const nearest = nearestProject(dirname(file));
  let fallback;
  for (const project of nearest ? withReferences(nearest) : []) {
    if (project.includes(file) || (project.outDir && file.startsWith(`${project.outDir}/`))) return project;
    if (!project.isSolution) fallback ??= project;
  }
  return fallback ?? nearest;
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
