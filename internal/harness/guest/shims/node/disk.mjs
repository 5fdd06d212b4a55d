// Gives a machine its own files. It reads the real ones until it changes them, and then works on private copies.
// The copies are in a directory of the machine. Paths stay as they are, so they are equal on all machines and in all runs.
import fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { local, machine, patch } from './machine.mjs';

/** Is empty on each new machine. For a lock, only this is private. */
export const DIRECTORY = '/picklock';

const COPIES = fileURLToPath(new URL(`../files-${process.pid}-${Date.now()}`, import.meta.url));
const DEVICES = /^\/(dev|proc|sys)\//;
const WRITES = fs.constants.O_WRONLY | fs.constants.O_RDWR | fs.constants.O_CREAT | fs.constants.O_TRUNC;
/** In milliseconds. A later time is not from a simulated clock. */
const REAL_TIMES = 1.5e12;

/** @type {Record<string, any>} */
const functions = fs;
let disks = 0;
let translating = false; // the file operations of this module are real

const statOf = (/** @type {string} */ path) => (fs.existsSync(path) ? fs.statSync(path) : undefined);
const isCopy = (/** @type {unknown} */ path) => typeof path === 'string' && path.startsWith(COPIES);

class Disk {
  root = `${COPIES}/${disks++}`;
  scope = `${DIRECTORY}/`;
  /** No real file shows at or below these. */
  removed = [`${DIRECTORY}/`];
  /** @type {Map<unknown, number>} On the machine's clock, in seconds. */
  modified = new Map();

  /** The absolute form of a path that is private; otherwise empty. */
  nameOf(/** @type {unknown} */ path) {
    if (!path || !(typeof path === 'string' || path instanceof URL || Buffer.isBuffer(path))) return '';
    const name = resolve(path instanceof URL ? fileURLToPath(path) : String(path));
    if (`${name}/`.startsWith(`${DIRECTORY}/`)) fs.mkdirSync(this.root + DIRECTORY, { recursive: true });
    return `${name}/`.startsWith(this.scope) && !DEVICES.test(name) ? name : '';
  }

  shows(/** @type {string} */ name) {
    return !this.removed.some((prefix) => `${name}/`.startsWith(prefix));
  }

  read(/** @type {unknown} */ path) {
    const name = this.nameOf(path);
    return name && (fs.existsSync(this.root + name) || !this.shows(name)) ? this.root + name : path;
  }

  write(/** @type {unknown} */ path) {
    const name = this.nameOf(path);
    if (!name) return path;
    const [copy, real] = [this.root + name, this.shows(name) ? statOf(name) : undefined];
    const directory = real?.isDirectory() ? name : dirname(name);
    if (this.shows(directory) && statOf(directory)?.isDirectory()) fs.mkdirSync(this.root + directory, { recursive: true });
    if (real?.isFile() && !fs.existsSync(copy)) fs.copyFileSync(name, copy);
    return copy;
  }

  /** Prepares a file or a whole directory for being removed, renamed or copied. */
  move(/** @type {unknown} */ path) {
    const [copy, name] = [this.write(path), this.nameOf(path)];
    if (!name || !this.shows(name) || !fs.existsSync(name)) return copy;
    if (fs.lstatSync(name).isDirectory()) for (const entry of fs.readdirSync(name)) this.move(join(name, entry));
    this.removed.push(`${name}/`);
    return copy;
  }

  /** A file lock compares the time of its file with the clock. */
  date(/** @type {unknown} */ path) {
    const found = this.read(path);
    if (isCopy(found) && (statOf(String(found))?.mtimeMs ?? 0) > REAL_TIMES) {
      fs.utimesSync(String(found), this.modified.get(found) ?? 0, this.modified.get(found) ?? 0);
    }
    return found;
  }

  keep(/** @type {unknown} */ target) {
    return target;
  }
}

const disk = local(() => new Disk());

/** Makes all files of the running machine private. */
export function isolate() {
  disk().scope = '/';
}

/**
 * @template T
 * @param {(own: Disk) => T} operate
 */
function withRealFiles(operate) {
  const own = disk();
  translating = true;
  try {
    return operate(own);
  } catch (/** @type {any} */ error) {
    for (const key of ['message', 'stack', 'path', 'dest']) error[key] &&= error[key].replaceAll(own.root, '');
    throw error;
  } finally {
    translating = false;
  }
}

/** Removes the files of the running machine. */
export const discard = () => withRealFiles(({ root }) => fs.rmSync(root, { recursive: true, force: true }));

/** @typedef {'read' | 'write' | 'move' | 'date' | 'keep'} Use */

/**
 * Wraps a function whose first arguments are paths, with one use for each.
 * @param {(...args: any[]) => any} real
 * @param {Use[]} uses
 */
function translated(real, ...uses) {
  const changed = uses.lastIndexOf('write');
  return (/** @type {any[]} */ ...args) => {
    if (translating) return real(...args);
    return withRealFiles((own) => {
      const paths = uses.map((use, i) => own[use](args[i]));
      const result = real(...paths, ...args.slice(paths.length));
      if (changed >= 0) own.modified.set(paths[changed], machine.wall / 1e6);
      return isCopy(result) ? result.slice(own.root.length) : result;
    });
  };
}

/**
 * Lists the copies in a directory together with its real files.
 * @param {any} path
 * @param {any} options
 */
function list(path, options) {
  const own = disk();
  const name = own.nameOf(path);
  if (!isCopy(own.read(path))) return fs.readdirSync(path, options);
  const nameOf = (/** @type {any} */ entry) => String(entry.name ?? entry);
  const real = own.shows(name) && fs.existsSync(name) ? fs.readdirSync(name, options) : [];
  const all = [...real.filter((entry) => own.shows(join(name, nameOf(entry)))), ...fs.readdirSync(own.root + name, options)];
  return [...new Map(all.map((entry) => [nameOf(entry), entry]))].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry);
}

/** @type {[string, ...Use[]][]} */
const USES = [
  ['access exists opendir readFile readlink realpath', 'read'],
  ['lstat stat', 'date'],
  ['appendFile chmod chown mkdir truncate utimes writeFile', 'write'],
  ['rm rmdir unlink', 'move'],
  ['copyFile', 'read', 'write'],
  ['cp rename', 'move', 'write'],
  ['link', 'write', 'write'],
  ['symlink', 'keep', 'write'],
];

export function install() {
  const [openToRead, openToWrite] = [translated(fs.openSync, 'read'), translated(fs.openSync, 'write')];
  const [listReal, listAll] = [fs.readdirSync, translated(list)];
  for (const [names, ...uses] of USES) {
    for (const name of names.split(' ')) {
      const real = functions[`${name}Sync`];
      const native = real.native && { native: translated(real.native, ...uses) };
      patch(fs, { [`${name}Sync`]: Object.assign(translated(real, ...uses), native) });
    }
  }
  const { mkdtempSync } = fs;
  patch(fs, {
    openSync(/** @type {unknown} */ path, /** @type {string | number | null} */ flags, /** @type {unknown} */ mode) {
      const writes = typeof flags === 'number' ? flags & WRITES : /[wa+]/.test(flags ?? 'r');
      return (writes ? openToWrite : openToRead)(path, flags, mode);
    },
    readdirSync: (/** @type {any} */ path, /** @type {any} */ options) => (translating ? listReal : listAll)(path, options),
    mkdtempSync(/** @type {string} */ prefix, /** @type {any} */ options) {
      if (!withRealFiles((own) => own.nameOf(`${prefix}x`))) return mkdtempSync(prefix, options);
      const name = prefix + machine.entropy.bytes(3).toString('hex');
      fs.mkdirSync(name);
      return name;
    },
  });
}
