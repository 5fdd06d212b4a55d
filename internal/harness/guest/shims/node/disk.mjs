// Gives a machine its own files. It reads the real ones until it changes them, and then works on private copies.
// The copies are in a directory of the machine. Paths stay as they are, so they are equal on all machines and in all runs.
import fs from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { encode } from './host.mjs';
import { local, machine } from './machine.mjs';

/** Is empty on each new machine. Only this is private until the machine is isolated. */
export const DIRECTORY = '/picklock';

const COPIES = fileURLToPath(new URL(`../files-${process.pid}-${Date.now()}`, import.meta.url));
const DEVICES = /^\/(dev(?!\/shm)|proc|sys)\//;
const START = process.cwd();
/** In milliseconds. A later time is not from a simulated clock. */
const REAL_TIMES = 1.5e12;
/** As in Linux. */
const MOST_LINKS = 40;

let disks = 0;
/** The file operations of the shim itself are real. */
export let translating = false;

export const isCopy = (/** @type {unknown} */ path) => typeof path === 'string' && path.startsWith(COPIES);
const isBelow = (/** @type {string} */ name, /** @type {string} */ directory) => `${name}/`.startsWith(`${directory}/`);

function entryAt(/** @type {string} */ path) {
  try {
    return fs.lstatSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined; // the operation itself reports it
  }
}

/** It is empty for a descriptor, and for what Node will refuse. */
export function textOf(/** @type {any} */ path) {
  if (path instanceof Uint8Array) return Buffer.from(path).toString();
  return typeof path === 'string' ? path : path?.href ? fileURLToPath(path) : '';
}

/** The methods that take a path return the one that the operation must be given instead. */
class Disk {
  root = `${COPIES}/${disks++}`;
  cwd = START;
  /** What is below this is private. */
  scope = DIRECTORY;
  /** No real file shows at or below these. */
  removed = [DIRECTORY];
  hasCopies = false;
  /** @type {Map<unknown, number>} On the machine's clock, in seconds. */
  modified = new Map();
  /** @type {Map<unknown, string>} The file behind each descriptor. */
  opened = new Map();

  /**
   * Sends the action "file". The host follows only the files of isolated machines.
   * @param {'root' | 'removed' | 'database'} what
   * @param {string} name
   */
  report(what, name) {
    if (!this.scope) machine.send(`file 0 ${what} ${encode(name)}`);
  }

  shows(/** @type {string} */ name) {
    return !this.removed.some((directory) => isBelow(name, directory));
  }

  /** @param {string} name */
  #locate(name) {
    return this.hasCopies && (entryAt(this.root + name) || !this.shows(name)) ? this.root + name : name;
  }

  /**
   * The absolute form of a path, without symbolic links. The kernel would follow a private link to a real file.
   * @param {unknown} path
   */
  nameOf(path, follows = true) {
    const rest = resolve(textOf(path)).split('/');
    let name = '/';
    for (let links = 0; rest.length > 0; ) {
      name = join(name, rest.shift() ?? '');
      if (name === DIRECTORY) this.#makeDirectory(DIRECTORY);
      if ((rest.length === 0 && !follows) || !entryAt(this.#locate(name))?.isSymbolicLink()) continue;
      if (++links > MOST_LINKS) throw Object.assign(new Error(`ELOOP: too many symbolic links in '${path}'`), { code: 'ELOOP' });
      const target = fs.readlinkSync(this.#locate(name)).replace(this.root, '');
      rest.unshift(...target.split('/'));
      name = isAbsolute(target) ? '/' : dirname(name);
    }
    return name;
  }

  /**
   * @param {unknown} path
   * @param {boolean} follows a link at the end of the path
   * @param {(name: string) => string} find is given a private name
   */
  #translate(path, follows, find) {
    if (!textOf(path)) return path;
    const [absolute, name] = [resolve(textOf(path)), this.nameOf(path, follows)];
    const found = DEVICES.test(name) ? absolute : isBelow(name, this.scope) ? find(name) : name;
    return found === absolute && this.cwd === START ? path : found;
  }

  /** @param {string} name */
  #makeDirectory(name) {
    this.hasCopies = true;
    fs.mkdirSync(this.root + name, { recursive: true });
  }

  /** @param {string} name */
  #copy(name) {
    const copy = this.root + name;
    if (entryAt(copy)) return copy;
    let directory = name;
    while (!entryAt(this.#locate(directory))?.isDirectory()) directory = dirname(directory);
    this.#makeDirectory(directory);
    const real = this.shows(name) ? entryAt(name) : undefined;
    if (real?.isFile()) fs.copyFileSync(name, copy);
    if (real?.isSymbolicLink()) fs.symlinkSync(fs.readlinkSync(name), copy);
    return copy;
  }

  read(/** @type {unknown} */ path, follows = true) {
    if (!this.hasCopies && this.cwd === START && !isBelow(resolve(textOf(path)), DIRECTORY)) return path;
    return this.#translate(path, follows, (name) => this.#locate(name));
  }

  write(/** @type {unknown} */ path, follows = true) {
    return this.#translate(path, follows, (name) => this.#copy(name));
  }

  /** Prepares a file or a whole directory for being removed, renamed or copied. */
  move(/** @type {unknown} */ path) {
    return this.#translate(path, false, (name) => {
      const copy = this.#copy(name);
      const real = this.shows(name) ? entryAt(name) : undefined;
      if (real?.isDirectory()) for (const entry of fs.readdirSync(name)) this.move(join(name, entry));
      if (real) {
        this.removed.push(name);
        this.report('removed', name);
      }
      return copy;
    });
  }

  /** A file lock compares the time of its file with the clock. */
  date(/** @type {unknown} */ path, follows = true) {
    const found = this.read(path, follows);
    if (isCopy(found) && (entryAt(String(found))?.mtimeMs ?? 0) > REAL_TIMES) {
      fs.lutimesSync(String(found), this.modified.get(found) ?? 0, this.modified.get(found) ?? 0);
    }
    return found;
  }

  keep(/** @type {unknown} */ target) {
    return target;
  }

  touch(/** @type {unknown} */ copy) {
    this.modified.set(copy, machine.wall / 1e6);
  }
}

export const disk = local(() => new Disk());

/** Makes all files of the running machine private. */
export function isolate() {
  disk().scope = '';
  disk().report('root', disk().root);
}

/**
 * @template T
 * @param {(own: Disk) => T} operate
 */
export function withRealFiles(operate) {
  const [own, before] = [disk(), translating];
  translating = true;
  try {
    return operate(own);
  } catch (/** @type {any} */ error) {
    for (const key of ['message', 'stack', 'path', 'dest']) error[key] &&= error[key].replaceAll(own.root, '');
    throw error;
  } finally {
    translating = before;
  }
}

/** Removes the files of the running machine. */
export function discard() {
  if (disk().hasCopies) withRealFiles(({ root }) => fs.rmSync(root, { recursive: true, force: true }));
}
