// Reads the code of modules, once for all machines, and tells ES modules from CommonJS.
import childProcess from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, extname, join } from 'node:path';
import vm from 'node:vm';
import { withRealFiles } from './disk.mjs';
import { memoize } from './memoize.mjs';
import { isData } from './resolution.mjs';
import { refusal } from './stacks.mjs';
import * as tsconfig from './tsconfig.mjs';
import { compile, isTypeScript, outputOf } from './typescript.mjs';

const { spawnSync } = childProcess; // Node's own, before it is replaced

export const COMMONJS_VARIABLES = ['exports', 'require', 'module', '__filename', '__dirname'];

function compiled(/** @type {string} */ file) {
  try {
    withRealFiles(() => compile(file));
  } catch (error) {
    throw error instanceof tsconfig.ProjectError ? refusal(error.message) : error;
  }
  return outputOf(file);
}

/** @type {Map<string, string>} */
const texts = new Map();
const readFile = memoize(
  (file) => readFileSync(isTypeScript(file) ? compiled(file) : file, 'utf8').replace(/^\uFEFF/, ''),
  texts,
);

/** The ES module that a data: URL stands for. */
function readData(/** @type {string} */ url) {
  const [, type = '', parameters = '', body = ''] = /^([^;,]*)([^,]*),(.*)/s.exec(new URL(url).pathname) ?? [];
  const text = Buffer.from(decodeURIComponent(body), parameters.endsWith(';base64') ? 'base64' : 'utf8').toString();
  if (/^(text|application)\/javascript$/i.test(type)) return text;
  if (type === 'application/json') return `export default JSON.parse(${JSON.stringify(text)})`;
  throw Object.assign(new RangeError(`Unknown module format: ${type} for URL ${url}`), { code: 'ERR_UNKNOWN_MODULE_FORMAT' });
}

export const read = (/** @type {string} */ file) => (isData(file) ? readData(file) : readFile(file));

export const filesRead = () => [...texts.keys(), ...tsconfig.files];

/** @type {(directory: string) => string | undefined} */
const packageType = memoize((directory) => {
  const file = join(directory, 'package.json');
  if (existsSync(file)) return JSON.parse(read(file)).type;
  return directory === dirname(directory) ? undefined : packageType(dirname(directory));
});

export const isESModule = memoize((file) => {
  if (isData(file)) return true;
  if (!isTypeScript(file)) {
    if (extname(file) !== '.js') return extname(file) === '.mjs';
    const type = packageType(dirname(file));
    if (type) return type === 'module';
  }
  const text = read(file);
  try {
    if (/\b(import|export|await)\b/.test(text)) vm.compileFunction(text, COMMONJS_VARIABLES);
    return false;
  } catch (error) {
    return /import|export|await/.test(String(error));
  }
});

/** V8 keeps the position of a module's syntax error to itself, so another process has to find it. */
export function syntaxError(/** @type {string} */ file, /** @type {unknown} */ error) {
  if (!(error instanceof SyntaxError)) return error;
  if (isTypeScript(file)) return refusal(`${error} in the JavaScript that tsc has made of ${file}`);
  const args = ['--check', `--input-type=${isESModule(file) ? 'module' : 'commonjs'}`];
  const [excerpt] = spawnSync(process.execPath, args, { input: read(file), encoding: 'utf8' }).stderr.split('\n\n');
  return refusal(`${error}; correct it, or name another Node with --runtime`, excerpt.replace('[stdin]', file));
}
