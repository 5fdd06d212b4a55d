// Compiles TypeScript with the project's own tsc. Its command line, unlike its API, is the same in all versions.
import childProcess from 'node:child_process';
import fs from 'node:fs';
import Module from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ProjectError, projectOf } from './tsconfig.mjs';

// Node's own, before they are replaced.
const { spawnSync } = childProcess;
const { createRequire } = Module;

/** A confined guest must not write Node's cache. */
const ENVIRONMENT = { ...process.env, NODE_DISABLE_COMPILE_CACHE: '1' };

/** Has the output for each source, below the source's own path. All guests of a command use it. */
const CACHE = fileURLToPath(new URL('../typescript', import.meta.url));

/** The codes from 1190 on include type errors, which a tsc without noCheck reports too. */
const SYNTAX_ERROR = /^(.+\.[cm]?tsx?)\((\d+),\d+\): error TS1(?:0\d\d|1[0-8]\d|43[4-9]): (.*)/m;

const WITHOUT_PROJECT = { target: 'es2022', module: 'esnext', moduleResolution: 'bundler', esModuleInterop: true };

/** These options would move the output, or prevent it. */
const UNSET = `allowJs baseUrl checkJs composite declaration declarationDir declarationMap emitDeclarationOnly incremental
  mapRoot noEmit noEmitOnError outFile sourceMap sourceRoot tsBuildInfoFile`.split(/\s+/);

export const isTypeScript = (/** @type {string} */ file) => /\.([cm]?ts|tsx)$/.test(file);
export const withJavaScriptName = (/** @type {string} */ file) => file.replace(/\.([cm]?)tsx?$/, '.$1js');
export const outputOf = (/** @type {string} */ file) => CACHE + withJavaScriptName(file);

function compilerFor(/** @type {string} */ file) {
  let manifest;
  try {
    manifest = createRequire(file).resolve('typescript/package.json');
  } catch {
    throw new ProjectError(`${file} needs a compiler: run "npm install --save-dev typescript" in its project`);
  }
  const { version, bin } = JSON.parse(fs.readFileSync(manifest, 'utf8'));
  const [major, minor] = version.split('.').map(Number);
  return { program: join(dirname(manifest), bin.tsc ?? Object.values(bin)[0]), major, hasNoCheck: major * 100 + minor >= 506 };
}

/**
 * Chooses a target that Node runs correctly. It does not run the decorators of ESNext. In ES5, a subclass of Error
 * loses its class and a loop over a Set does nothing; projects with that target leave the output to another tool.
 * @param {import('./tsconfig.mjs').Project} project
 * @param {number} major the release of TypeScript
 */
function targetOf({ target, module }, major) {
  const implied = major >= 6 || module?.startsWith('node') ? 'esnext' : 'es5';
  if ((target ?? implied) === 'esnext') return { target: 'es2022' };
  // ES2021 is the last in which class fields are assigned, as in ES5. The default of module depends on the target.
  return /^es[35]$/.test(target ?? implied) ? { target: 'es2021', module: module ?? 'commonjs' } : {};
}

/**
 * Makes a configuration that compiles a file and its imports as the project does, without checking their types.
 * @param {string} file
 * @param {string} outDir
 * @param {number} major the release of TypeScript
 */
function configure(file, outDir, major) {
  const project = projectOf(file);
  const compilerOptions = {
    ...(project ? { paths: project.paths, ...targetOf(project, major) } : WITHOUT_PROJECT),
    ...(['preserve', 'react-native'].includes(`${project?.jsx}`) && { jsx: 'react-jsx' }),
    ...Object.fromEntries(UNSET.map((name) => [name, null])),
    outDir,
    rootDir: '/',
    inlineSourceMap: true,
    skipLibCheck: true,
    types: [],
  };
  return { extends: project?.file, compilerOptions, files: [file], include: [] };
}

/**
 * @param {import('./tsconfig.mjs').Project | undefined} project
 * @param {string} output the path of the source, with the extension of its output
 */
function hasSourceIn(project, output) {
  const source = ['.$1ts', '.tsx'].map((extension) => output.replace(/\.([cm]?)js$/, extension)).find((path) => fs.existsSync(path));
  return source !== undefined && projectOf(source) === project;
}

/** Fills the cache for a file and for what it imports from its own project, unless that has been done. */
export function compile(/** @type {string} */ file) {
  if (fs.existsSync(outputOf(file))) return;
  const { program, major, hasNoCheck } = compilerFor(file);
  const work = fs.mkdtempSync(`${CACHE}-`);
  const outDir = join(work, 'out');
  fs.writeFileSync(join(work, 'tsconfig.json'), JSON.stringify(configure(file, outDir, major)));
  const args = [program, '--project', work, '--pretty', 'false', ...(hasNoCheck ? ['--noCheck'] : [])];
  const run = spawnSync(process.execPath, args, { cwd: '/', env: ENVIRONMENT, encoding: 'utf8', maxBuffer: 1 << 26 });
  const [, source, line, message] = SYNTAX_ERROR.exec(run.stdout) ?? [];
  if (source) throw new ProjectError(`SyntaxError: ${message} (${join('/', source)}:${line})`);
  if (!fs.existsSync(outDir + withJavaScriptName(file))) {
    const output = String(run.error ?? run.stdout + run.stderr);
    throw new ProjectError(`tsc wrote nothing for ${file}: ${/\w*error.*/i.exec(output)?.[0] ?? 'it has only declarations'}`);
  }
  for (const name of fs.readdirSync(outDir, { recursive: true, encoding: 'utf8' })) {
    if (!fs.statSync(join(outDir, name)).isFile() || !hasSourceIn(projectOf(file), `/${name}`)) continue;
    fs.mkdirSync(dirname(join(CACHE, name)), { recursive: true });
    fs.renameSync(join(outDir, name), join(CACHE, name)); // so another guest never reads half a file
  }
}
