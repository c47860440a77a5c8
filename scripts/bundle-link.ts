import { transform } from 'esbuild';

/*
 * esbuild splits a program only into ES modules, which `vm.Script` cannot run. This turns such a module into a function
 * for host/loader/chunks.ts. Imports from other chunks become constants: esbuild's own conversion would call two getters
 * at each use.
 */

const IMPORT = /^import (?:\{([^}]*)\} from )?("\.\/[^"]+");$/gm;
const EXPORT = /^export \{([^}]*)\};$/m;
const VARIABLE = /^var ([\w$]+)(?=[ ;,])/gm;

/** Parses "a, b as c". */
function parseBindings(list = ''): { from: string; to: string }[] {
  return [...list.matchAll(/([\w$]+)(?: as ([\w$]+))?/g)].map(([, from = '', to = from]) => ({ from, to }));
}

/**
 * `module`: as esbuild prints it without minifying. Throws if it awaits at the top level, or assigns to a variable that
 * it exports, since other chunks would keep the first value.
 */
export async function linked(name: string, module: string): Promise<string> {
  const exported = parseBindings(EXPORT.exec(module)?.[1]);
  const isExported = (variable: string): boolean => exported.some(({ from }) => from === variable);
  const body = module
    .replace(/^#!.*/, '')
    .replace(IMPORT, (_, list: string | undefined, path: string) => {
      const pattern = parseBindings(list).map(({ from, to }) => `${from}: ${to}`);
      return `const { ${pattern.join()} } = __loadChunk(${path});`;
    })
    .replace(VARIABLE, (declaration, variable: string) => (isExported(variable) ? `const ${variable}` : declaration))
    .replace(EXPORT, '');
  const exports = ['__esModule: true', ...exported.map(({ from, to }) => `${to}: ${from}`)];
  const { code } = await transform(`${body}\n__exports = { ${exports.join()} };`, {
    sourcefile: name,
    format: 'cjs',
    target: 'node26',
    supported: { 'dynamic-import': false },
    define: { 'import.meta.dirname': '__chunkFolder' },
    minifySyntax: true,
    minifyWhitespace: true, // names stay, for stack traces in the log
    logOverride: { 'assign-to-constant': 'error', 'empty-import-meta': 'error' },
  });
  // The database looks for its native code below `__dirname`.
  const head = '"use strict";var __exports,__dirname=__chunkFolder+"/..";';
  return `(function(__loadChunk,require,__chunkFolder){${head}${code}return __exports})\n`;
}
