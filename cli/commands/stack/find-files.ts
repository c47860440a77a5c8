/** Finds the stack files if the command line names none, by the same rules as `docker compose`. */
import { dirname, join } from 'node:path';
import { ORDINARY, OVERRIDES } from '../../../lib/compose-names.js';
import { swarmError } from '../../../lib/errors.js';
import { addEnvFiles } from '../../../stackfiles/variables/env-files.js';
import { variable } from '../../../stackfiles/origin.js';
import type { Io } from '../../app.js';

export interface Found {
  files: string[];
  /** The env files that supply variables to the stack files. Default: only the .env next to the first stack file. */
  envFile?: string[] | undefined;
  /** The last of `files`, if that is an override file that was found automatically. */
  override?: string;
}

/** `explicitEnvFiles` replace the default `.env`. */
export function findFiles(io: Io, named: string[] | undefined, exists: (path: string) => boolean): Found {
  const envFiles = named ?? ['.env'].filter(exists);
  const texts = envFiles.map((name) => ({ name, text: io.readFile(name) }));
  // Errors in these files are reported when the stack is read.
  const { env } = addEnvFiles({ env: io.env, remarks: new Map() }, texts, new Set());
  const paths = (variable(env, 'COMPOSE_FILE') ?? '').split(variable(env, 'COMPOSE_PATH_SEPARATOR') || ':');
  const files = paths.filter((path) => path !== '');
  const [first] = files;
  if (first !== undefined) {
    if (named || variable(io.env, 'COMPOSE_FILE')) return { files };
    // The .env that sets COMPOSE_FILE also supplies variables, and takes precedence over the .env next to the stack
    // files.
    const beside = join(dirname(first), '.env');
    return { files, envFile: [...new Set([...[beside].filter(exists), '.env'])] };
  }

  const there = foldersFrom(io.cwd).find((folder) => ORDINARY.some((name) => exists(join(folder, name))));
  if (there === undefined) {
    const names = ORDINARY.join(', ');
    throw swarmError('USAGE', {
      why: `name the stack's file with -c FILE: this folder and those above have no ${names}`,
    });
  }
  const inside = (names: readonly string[]): string[] => names.map((name) => join(there, name)).filter(exists);
  const [file = '', ...others] = inside(ORDINARY);
  if (others.length > 0) io.err(`Reading ${file}, and not ${others.join(', ')}: name files with -c to read others.\n`);
  else if (there !== '') io.err(`Reading ${file}\n`);
  const [override] = inside(OVERRIDES);
  return override === undefined ? { files: [file] } : { files: [file, override], override };
}

/** Returns the current folder and all its ancestors, as relative paths: "", "..", "../..". */
export function foldersFrom(cwd: string): string[] {
  const depth = cwd.split('/').filter(Boolean).length;
  return Array.from({ length: depth + 1 }, (_, up) => Array<string>(up).fill('..').join('/'));
}
