// Leads each of Node's functions that takes a path to the running machine's disk.
import fs from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { disk, isCopy, textOf, translating, withRealFiles } from './disk.mjs';
import { local, machine, patch } from './machine.mjs';
import { noteRead } from './reads.mjs';

const WRITES = fs.constants.O_WRONLY | fs.constants.O_RDWR | fs.constants.O_CREAT | fs.constants.O_TRUNC;
const WRITING = /^[xs]?[wa][xs]?$|\+$/;

/** @type {Record<string, any>} */
const functions = fs;

/** @typedef {'read' | 'write' | 'move' | 'date' | 'keep'} Use */

/** @type {[string, ...Use[]][]} The use of each leading argument. */
const USES = [
  ['access exists opendir readlink realpath statfs', 'read'],
  ['lstat stat', 'date'],
  ['appendFile chmod chown lchown lutimes mkdir truncate utimes writeFile', 'write'],
  ['rm rmdir unlink', 'move'],
  ['copyFile', 'read', 'write'],
  ['cp rename', 'move', 'write'],
  ['link', 'write', 'write'],
  ['symlink', 'keep', 'write'],
];

/** These act on a symbolic link itself. */
const ON_LINKS = ['lchown', 'link', 'lstat', 'lutimes', 'readlink', 'rename', 'symlink'];

/**
 * @param {(...args: any[]) => any} real
 * @param {Use[]} uses
 */
function translated(real, uses, follows = true) {
  const changed = uses.lastIndexOf('write');
  return (/** @type {any[]} */ ...args) => {
    if (translating) return real(...args);
    if (uses[0] === 'read' || uses[0] === 'date') noteRead(args[0], uses.length > 1 ? 'contents' : 'entry', follows);
    return withRealFiles((own) => {
      const paths = uses.map((use, i) => own[use](args[i], follows));
      const result = real(...paths, ...args.slice(paths.length));
      if (changed >= 0) own.touch(paths[changed]);
      return isCopy(result) ? result.slice(own.root.length) : result;
    });
  };
}

/** Wraps a function whose second argument has the flags with which it opens a file. */
function opening(/** @type {(...args: any[]) => any} */ real) {
  const [toRead, toWrite] = [translated(real, ['read']), translated(real, ['write'])];
  return (/** @type {any[]} */ ...args) => {
    const flags = args[1]?.flag ?? args[1];
    const writes = typeof flags === 'string' ? WRITING.test(flags) : typeof flags === 'number' && flags & WRITES;
    if (!writes && !translating) noteRead(args[0], 'contents');
    return (writes ? toWrite : toRead)(...args);
  };
}

/**
 * Lists the copies in a directory together with its real files.
 * @param {any} path
 * @param {any} options
 */
function list(path, options) {
  const own = disk();
  noteRead(path, 'contents');
  const found = /** @type {string} */ (own.read(path));
  if (!isCopy(found)) return fs.readdirSync(found, options);
  const name = own.nameOf(path);
  const entriesOf = (/** @type {string} */ directory) =>
    fs.readdirSync(directory, options).map((/** @type {any} */ entry) => {
      if (!(entry instanceof fs.Dirent)) return /** @type {const} */ ([String(entry), entry]);
      const below = relative(directory, entry.parentPath);
      for (const key of ['parentPath', 'path']) if (key in entry) patch(entry, { [key]: join(textOf(path), below) });
      return /** @type {const} */ ([join(below, String(entry.name)), entry]);
    });
  const real = own.shows(name) && fs.existsSync(name) ? entriesOf(name).filter(([key]) => own.shows(join(name, key))) : [];
  return [...new Map([...real, ...entriesOf(found)])].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry);
}

/**
 * Wraps a function that reads a file which is open already.
 * @param {Function} real
 * @param {(receiver: any, first: unknown) => unknown} fileOf gives a path or a descriptor
 */
function reading(real, fileOf) {
  return /** @this {unknown} */ function (/** @type {unknown[]} */ ...args) {
    noteRead(fileOf(this, args[0]), 'contents');
    return real.apply(this, args);
  };
}

/** A descriptor that was opened for reading may be that of a real file, and can change its attributes all the same. */
function installDescriptors() {
  /** @type {() => Map<number, string | false>} */
  const realFiles = local(() => new Map());
  const { openSync } = fs;
  patch(fs, {
    openSync: opening((path, flags, mode) => {
      const descriptor = openSync(path, flags, mode);
      realFiles().set(descriptor, !isCopy(path) && !disk().scope && resolve(textOf(path)));
      disk().opened.set(descriptor, isCopy(path) ? path.slice(disk().root.length) : resolve(textOf(path)));
      return descriptor;
    }),
  });
  for (const name of ['readSync', 'readvSync']) patch(fs, { [name]: reading(functions[name], (_, descriptor) => descriptor) });
  for (const name of ['chmodSync', 'chownSync', 'utimesSync']) {
    const real = functions[`f${name}`];
    patch(fs, {
      [`f${name}`](/** @type {number} */ descriptor, /** @type {unknown[]} */ ...rest) {
        const path = realFiles().get(descriptor);
        return path ? functions[name](path, ...rest) : real(descriptor, ...rest);
      },
    });
  }
}

function installTemporaryDirectories() {
  const { mkdtempSync } = fs;
  patch(fs, {
    mkdtempSync(/** @type {string} */ prefix, /** @type {any} */ options) {
      if (translating) return mkdtempSync(prefix, options);
      const found = withRealFiles((own) => textOf(own.write(`${textOf(prefix)}X`)));
      if (!isCopy(found)) return mkdtempSync(found.slice(0, -1), options);
      const name = textOf(prefix) + machine.entropy.bytes(3).toString('hex');
      fs.mkdirSync(name);
      return name;
    },
  });
  if (!functions.mkdtempDisposableSync) return;
  const disposable = (/** @type {string} */ prefix) => {
    const path = fs.mkdtempSync(prefix);
    const remove = fs.rmSync.bind(fs, resolve(path), { recursive: true, force: true });
    return { path, remove, [Symbol.dispose]: remove };
  };
  patch(fs, { mkdtempDisposableSync: disposable });
  patch(fs.promises, { mkdtempDisposable: async (/** @type {string} */ prefix) => disposable(prefix) });
}

/**
 * The location of the machine's copy of a database, whose latest changes may be in the files beside it, and its name.
 * @param {unknown} location
 * @returns {[unknown, string?]}
 */
function privateDatabase(location) {
  const text = location instanceof URL ? location.href : textOf(location);
  const [, encoded, query] = /^file:(?:\/\/[^/]*)?([^?#]*)(.*)/s.exec(text) ?? [];
  const path = encoded === undefined ? text : decodeURIComponent(encoded);
  if (['', ':memory:'].includes(path) || /[?&]mode=memory/.test(query)) return [location];
  return withRealFiles((own) => {
    const name = own.nameOf(path);
    own.report('database', name);
    for (const suffix of ['-wal', '-journal']) own.move(name + suffix);
    const copy = textOf(own.write(path));
    return [encoded === undefined ? copy : `file:${copy.replace(/[%?#]/g, encodeURIComponent)}${query}`, name];
  });
}

/** @type {WeakMap<object, string>} The file of each database and statement. */
const databases = new WeakMap();

/**
 * SQLite reads its file in native code, so each statement that returns rows counts as a read.
 * @param {any} database the prototype
 * @param {any} statement the prototype
 */
function installStatements(database, statement) {
  const { prepare } = database;
  patch(database, {
    prepare(/** @type {unknown[]} */ ...args) {
      const [prepared, file] = [prepare.apply(this, args), databases.get(this)];
      if (file) databases.set(prepared, file);
      return prepared;
    },
  });
  for (const name of ['all', 'get', 'iterate'].filter((name) => name in statement)) {
    patch(statement, { [name]: reading(statement[name], (receiver) => databases.get(receiver)) });
  }
}

function installSQLite() {
  /** @type {any} */
  const sqlite = process.getBuiltinModule?.('node:sqlite');
  for (const name of Object.keys(sqlite ?? {}).filter((name) => name.startsWith('Database'))) {
    sqlite[name] = new Proxy(sqlite[name], {
      construct(real, [location, ...rest], target) {
        const [copy, file] = privateDatabase(location);
        const database = Reflect.construct(real, [copy, ...rest], target);
        if (file) databases.set(database, file);
        return database;
      },
    });
  }
  if (sqlite) installStatements(sqlite.DatabaseSync.prototype, sqlite.StatementSync.prototype);
}

function chdir(/** @type {string} */ path) {
  fs.opendirSync(path).closeSync(); // it fails with the same codes
  withRealFiles((own) => (own.cwd = own.nameOf(path)));
}

export function install() {
  const [listReal, listAll] = [fs.readdirSync, translated(list, [])];
  for (const [names, ...uses] of USES) {
    for (const name of names.split(' ')) {
      const real = functions[`${name}Sync`];
      const native = real.native && { native: translated(real.native, uses) };
      patch(fs, { [`${name}Sync`]: Object.assign(translated(real, uses, !ON_LINKS.includes(name)), native) });
    }
  }
  patch(fs, {
    readFileSync: opening(fs.readFileSync),
    readdirSync: (/** @type {any} */ path, /** @type {any} */ options) => (translating ? listReal : listAll)(path, options),
  });
  patch(process, { cwd: () => disk().cwd, chdir });
  installDescriptors();
  installTemporaryDirectories();
  installSQLite();
}
