// Maps the positions of compiled code, such as TypeScript's, to its source.
import { existsSync, readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isTypeScript, outputOf } from './typescript.mjs';

const COMMENT = /^\/\/# sourceMappingURL=(\S+)\s*$/gm;
const INLINE = /^data:application\/json.*;base64,/;

/** @type {Map<string, {map: SourceMap, base: URL} | undefined>} */
const maps = new Map();

/** A map that is missing or damaged leaves the compiled positions, which are true too. */
function load(/** @type {string} */ file) {
  try {
    const link = [...readFileSync(isTypeScript(file) ? outputOf(file) : file, 'utf8').matchAll(COMMENT)].at(-1)?.[1];
    if (!link) return undefined;
    const inline = INLINE.test(link);
    const url = new URL(inline ? '' : link, pathToFileURL(file));
    const payload = JSON.parse(String(inline ? Buffer.from(link.replace(INLINE, ''), 'base64') : readFileSync(url)));
    return { map: new SourceMap(payload), base: new URL(payload.sourceRoot?.replace(/([^/])$/, '$1/') ?? '', url) };
  } catch {
    return undefined;
  }
}

/**
 * Installed packages keep their own lines: few of them come with their sources.
 * @param {string} file
 * @param {number} line
 * @param {number} column
 */
export function original(file, line, column) {
  if (!maps.has(file)) maps.set(file, file.includes('/node_modules/') && !isTypeScript(file) ? undefined : load(file));
  const found = maps.get(file);
  const entry = found?.map.findEntry(line - 1, column - 1);
  if (!found || !entry || !('originalSource' in entry) || !URL.canParse(entry.originalSource, found.base.href)) {
    return { file, line };
  }
  if (isTypeScript(file)) return { file, line: entry.originalLine + 1 };
  const source = new URL(entry.originalSource, found.base);
  return source.protocol === 'file:' && existsSync(source)
    ? { file: fileURLToPath(source), line: entry.originalLine + 1 }
    : { file, line };
}
