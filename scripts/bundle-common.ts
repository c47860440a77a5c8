import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Metafile, Plugin } from 'esbuild';

/*
 * esbuild makes a file for each set of commands that use the same modules. With 130 commands, each would load about a
 * hundred small files, and finding them takes longer than reading some unused code. If all commands import the common
 * modules, these end up in one file.
 */

/** A module is common if this share of the commands uses it. */
const COMMON = 0.45;

/** Returns the modules that loading `roots` loads at once. */
function loadedWith({ inputs }: Metafile, roots: readonly string[]): Set<string> {
  const found = new Set(roots);
  for (const module of found) {
    for (const { path, kind, external } of inputs[module]?.imports ?? [])
      if (kind !== 'dynamic-import' && !external) found.add(path);
  }
  return found;
}

/** `plain`: describes the bundle of `main` without this plugin. Its paths are relative to `root`. */
export function commonModulesTogether(root: string, main: string, plain: Metafile): Plugin {
  const isOurs = (module: string): boolean => module.startsWith('dist/') && module !== main;
  const commands = Object.values(plain.outputs)
    .flatMap(({ entryPoint }) => entryPoint ?? [])
    .filter(isOurs);
  const always = loadedWith(plain, [main]);
  const needs = commands.map((command) => loadedWith(plain, [command]));
  const isCommon = (module: string): boolean =>
    always.has(module) || needs.filter((each) => each.has(module)).length >= COMMON * commands.length;
  const common = Object.keys(plain.inputs).filter(isOurs).filter(isCommon);
  const imports = common.map((module) => `import ${JSON.stringify(join(root, module))};`).join('');
  const others = new Set(commands.filter((command) => !isCommon(command))); // a common one would import itself
  return {
    name: 'common modules together',
    setup: (build) =>
      build.onLoad({ filter: /\.js$/ }, ({ path }) =>
        others.has(relative(root, path)) ? { contents: `${readFileSync(path, 'utf8')}\n${imports}` } : undefined,
      ),
  };
}
