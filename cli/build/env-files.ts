/**
 * Finds the variables of imported env files that a build may read from its copy of the file. Under Compose, `COPY . .`
 * gives it the real one. After the import, a checkout has no such file, or one with a developer's values.
 */
import { existsSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import type { DeployContext } from '../../client/context.js';
import { matchSealedValues } from '../../client/stack/local-values.js';
import { tryCall } from '../../lib/errors.js';
import { DEFAULT_ENV_FILE, formatVariableName, isCommandVariable } from '../../model/variables/names.js';
import type { VariableFinding } from '../../proto/gen/swarm/v1/VariableFinding.js';
import type { ServiceBuild } from '../../stackfiles/builds.js';
import { getSubpath } from '../../stackfiles/project-files/paths.js';
import type { Project } from '../../stackfiles/project.js';
import { parseDotenv } from '../../stackfiles/variables/dotenv.js';
import { listServiceEnvFiles } from '../../stackfiles/variables/local-values.js';
import type { Io } from '../app.js';
import { listWithDependencies, type LinkedBuild } from './build-graph.js';
import { createIgnoreMatcher, isFileCopied, readIgnoreFile } from './context-files.js';
import { findDockerfileInputs, readDockerfile } from './dockerfile.js';

/** Bundlers write variables with these prefixes into the files that browsers get. */
const BUNDLED_VARIABLE = /^(VITE|NEXT_PUBLIC|REACT_APP|VUE_APP|NUXT_PUBLIC|NUXT_ENV|GATSBY|EXPO_PUBLIC|NG_APP)_/;
/** Their prefix is PUBLIC_, which many servers use too. */
const PUBLIC_PREFIX_CONFIGS = ['svelte.config.js', 'astro.config.mjs', 'astro.config.ts'];
/** Bundlers prefer these files to `.env`. */
const OVERRIDE_SUFFIXES = ['.production', '.local', '.production.local'];

export function listCopyingBuilds(builds: readonly ServiceBuild[], path: string): ServiceBuild[] {
  return builds.filter((build) => {
    const inContext = isAbsolute(build.context) ? getSubpath(build.context, path) : undefined;
    if (!inContext || createIgnoreMatcher(readIgnoreFile(build))(inContext, false)) return false;
    return isFileCopied(findDockerfileInputs(readDockerfile(build), build).sources, inContext);
  });
}

/** Returns the keys of the env file at `path` that a bundler would read, and that no build gets as an argument. */
export function listBundledKeys(builds: readonly ServiceBuild[], path: string, keys: readonly string[]): string[] {
  const readsPublic = PUBLIC_PREFIX_CONFIGS.some((name) => existsSync(join(dirname(path), name)));
  return keys
    .filter((key) => BUNDLED_VARIABLE.test(key) || (readsPublic && key.startsWith('PUBLIC_')))
    .filter((key) => !builds.some(({ args = {} }) => Object.hasOwn(args, key)));
}

function readValues(io: Io, path: string): Map<string, string> | undefined {
  return tryCall(() => parseDotenv(io.readFile(path), {}).variables);
}

/** If nothing in the stack files uses a variable, only the app can have read it, as with the package dotenv. */
function listUnusedKeys(project: Project, keys: readonly string[]): string[] {
  const { stored, usedVariables } = project.source;
  if (listServiceEnvFiles(project).includes(DEFAULT_ENV_FILE)) return [];
  const expanded = keys.flatMap((key) => stored.get(key)?.derived_from ?? []);
  return keys.filter((key) => !usedVariables.has(key) && !expanded.includes(key) && !isCommandVariable(key));
}

/** Returns the stored variables that the builds would not get with their stored values. */
export async function findBuildVariables(
  context: DeployContext,
  io: Io,
  { stack, project, linked }: { stack: string; project: Project; linked: readonly LinkedBuild[] },
): Promise<VariableFinding[]> {
  const { stored, folder } = project.source;
  const builds = listWithDependencies(linked).map(({ build }) => build);
  const candidates = stored.importedFiles.flatMap((file) => {
    const path = resolve(folder, file);
    const copying = listCopyingBuilds(builds, path);
    const services = linked
      .filter((item) => listWithDependencies([item]).some(({ build }) => copying.includes(build)))
      .map(({ build }) => `${stack}_${build.service}`);
    if (services.length === 0) return [];
    const [keys, local] = [[...stored.getPlaceholders(file).keys()], readValues(io, path)];
    const overridden = OVERRIDE_SUFFIXES.flatMap((suffix) => [...(readValues(io, path + suffix)?.keys() ?? [])]);
    const unused = file === DEFAULT_ENV_FILE && !local ? listUnusedKeys(project, keys) : [];
    return [...new Set([...listBundledKeys(builds, path, keys), ...unused])].flatMap((key) => {
      const [name, value] = [formatVariableName(file, key), local?.get(key)];
      const variable = stored.get(name);
      const isSame = variable?.shape === 'empty' ? !value : variable?.is_plain && value === variable.value;
      return isSame || overridden.includes(key) ? [] : { name, services, readings: value === undefined ? [] : [value] };
    });
  });
  const matching = await matchSealedValues(context, stack, candidates, stored);
  return candidates
    .filter(({ name }) => !matching.has(name))
    .map(({ name, services, readings }) => ({ name, services, use: 'other', is_missing: readings.length === 0 }));
}
