/**
 * Recognizes database servers, which need exclusive use of their data directory, from a container's image, command and
 * environment.
 */
import { posix } from 'node:path';
import { DATA_FOLDER, findProgramByImage, PROGRAMS, SERVER_KINDS, type ServerKind } from '../../lib/programs.js';
import type { ContainerSpec } from '../../proto/types.js';
import { cleanPath } from '../host-paths/entries.js';

/** What a container runs. */
export interface ContainerInvocation {
  image: string;
  /** The entrypoint and its arguments, as far as they are known. */
  words: readonly string[];
  env: readonly string[];
}

export interface DatabaseServer {
  kind: ServerKind;
  /** The data directories, as paths in the container. */
  dataPaths: readonly string[];
  /** The data directory that a flag or variable selects, as written. */
  chosenPath: string | undefined;
  /** The server was recognized only by environment variables, which a client may have too. */
  isGuess: boolean;
}

const CLIENT_VARIABLES = ['DB_HOST', ...SERVER_KINDS.flatMap(({ hostVariables }) => hostVariables ?? [])];

/** Returns undefined if the container runs an unknown program, or a client or Redis Sentinel from a server's image. */
export function recognizeServer({ image, words, env }: ContainerInvocation): DatabaseServer | undefined {
  const commands = splitCommands(words);
  const programs = commands.map(findProgram);
  const imageProgram = findProgramByImage(image);
  const runsDefault = runsImageDefault(words);
  const runsServer = (server: ServerKind, index: number): boolean =>
    server.executables.includes(programs[index] ?? '') ||
    (server.invocation?.test([...(commands[index] ?? []), ...env].join(' ')) ?? false);
  const recognized = SERVER_KINDS.find((server) =>
    runsDefault ? server === imageProgram : commands.some((_, index) => runsServer(server, index)),
  );
  const mayBeServer = runsDefault && CLIENT_VARIABLES.every((name) => findVariable(env, name) === undefined);
  const kind =
    recognized ??
    SERVER_KINDS.find(({ setupVariable }) => mayBeServer && env.some((entry) => setupVariable?.test(entry)));
  if (!kind) return undefined;
  const serverArgs = commands.filter((_, index) => runsDefault || runsServer(kind, index)).flat();
  if (serverArgs.includes('--sentinel')) return undefined;
  const chosen = findChosenPath(kind, serverArgs, env);
  const defaultPaths =
    kind.role && serverArgs.includes(kind.role.flag) ? [...kind.dataPaths, kind.role.dataPath] : kind.dataPaths;
  return {
    kind,
    dataPaths: chosen?.startsWith('/') ? [cleanPath(chosen)] : defaultPaths,
    chosenPath: chosen,
    isGuess: !recognized,
  };
}

export const recognizeContainerServer = (container: ContainerSpec): DatabaseServer | undefined =>
  recognizeServer({ ...container, words: [...container.command, ...container.args] });

/** Whether a mount at `target` has the data of a server whose default data path is `dataPath`. */
export const isDataTarget = (target: string, dataPath: string): boolean =>
  DATA_FOLDER.test(posix.relative(dataPath, target));

/** Whether a mount at this path most likely has the files of a database, whatever the image's name. */
export const isDatabasePath = (target: string): boolean =>
  SERVER_KINDS.some(({ dataPaths, mayBeCache }) => !mayBeCache && dataPaths.some((path) => isDataTarget(target, path)));

/** Whether the words at most add flags to the image's own command. */
export const runsImageDefault = (words: readonly string[]): boolean =>
  splitCommands(words).every((command) => findProgram(command) === undefined);

/** Splits a command line at shell operators, since servers are often started by `sh -c`. */
export function splitCommands(words: readonly string[]): string[][] {
  const commands = words
    .join(' ')
    .replaceAll('\\\n', ' ')
    .split(/[;&|\n]+/);
  return commands.map((command) => command.match(/[^\s'"]+/g) ?? []).filter(({ length }) => length > 0);
}

/** Programs and shell keywords that only run the next word. */
const WRAPPERS = new Set([
  ...['sh', 'ash', 'bash', 'dash', 'exec', 'env', 'tini', 'dumb-init', 'then', 'else', 'do'],
  ...SERVER_KINDS.flatMap(({ wrappers }) => wrappers ?? []),
]);
/** Programs that take a user name, and then run the next word. */
const USER_SWITCH = /^(gosu|su-exec)$/;
/** The scripts with which images start their own server. */
const IMAGE_START_SCRIPT = /(^|\/)docker-entrypoint\.sh$|^\/opt\/bitnami\/scripts\/[\w-]+\/run\.sh$/;

/**
 * Returns the program that a command runs. Returns undefined if the image's default runs, as with `-c
 * max_connections=200`.
 */
function findProgram(command: readonly string[]): string | undefined {
  if (command[0]?.startsWith('-')) return undefined;
  let wrapper = '';
  for (let index = 0; index < command.length; index++) {
    const word = command[index] ?? '';
    const name = posix.basename(word);
    if (word.startsWith('-') && IMAGE_START_SCRIPT.test(wrapper)) break;
    if (USER_SWITCH.test(name)) index++;
    else if (word.startsWith('-') || word.includes('=')) continue;
    else if (WRAPPERS.has(name) || name.includes('entrypoint') || IMAGE_START_SCRIPT.test(word)) wrapper = word;
    else return name;
  }
  return IMAGE_START_SCRIPT.test(wrapper) ? undefined : wrapper;
}

/** Returns the data directory that a flag or variable selects, if the container runs the server with this name. */
export function findServerDataPath(name: string, { command, args, env }: ContainerSpec): string | undefined {
  const kind = SERVER_KINDS.find((server) => server.name === name);
  return kind && findChosenPath(kind, splitCommands([...command, ...args]).flat(), env);
}

/** Returns the data directory that a program is told to use, also if it is no known server. */
export const findDataDirOption = ({ command, args, env }: ContainerSpec): string | undefined =>
  findFlag(splitCommands([...command, ...args]).flat(), ['--data-dir', '--datadir']) ??
  PROGRAMS.map(({ dataVariable }) => findVariable(env, dataVariable)).find((path) => path !== undefined);

const findChosenPath = (kind: ServerKind, args: readonly string[], env: readonly string[]): string | undefined =>
  findFlag(args, kind.dataFlags ?? []) ?? findVariable(env, kind.dataVariable);

function findFlag(words: readonly string[], flags: readonly string[]): string | undefined {
  const parts = words.flatMap((word) => (word.startsWith('--') ? word.split('=') : word));
  const index = parts.findLastIndex((part) => flags.includes(part));
  return index < 0 ? undefined : parts[index + 1];
}

const findVariable = (env: readonly string[], name: string | undefined): string | undefined =>
  name && env.findLast((entry) => entry.startsWith(`${name}=`))?.slice(name.length + 1);
