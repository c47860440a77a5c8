/**
 * Finds what a build needs BuildKit for. The classic builder parses most of BuildKit's syntax, and then ignores it: a
 * heredoc gives an empty file, `ADD --checksum` checks nothing, and `$TARGETARCH` is empty.
 */
import { basename, isAbsolute } from 'node:path';
import type { ServiceBuild } from '../../stackfiles/builds.js';
import {
  findDirective,
  findOwnIgnoreFile,
  listInstructions,
  readDockerfile,
  splitWords,
  type DockerfileInstruction,
} from './dockerfile.js';

const BUILDKIT_KEYS = [
  ...['secrets', 'ssh', 'additional_contexts', 'cache_to', 'no_cache_filter', 'entitlements', 'privileged'],
] as const;

/** An allowlist, since each release of BuildKit adds flags. `--link` changes only the layers. */
const CLASSIC_FLAGS = new Map([
  ['RUN', []],
  ['COPY', ['from', 'chown', 'link']],
  ['ADD', ['chown', 'link']],
]);

const PLATFORM_ARG = /\b(?:(?:TARGET|BUILD)(?:PLATFORM|OS|ARCH|VARIANT)|TARGETSTAGE)\b/g;
const GIT_SOURCE = /^(?:git@|git:\/\/|ssh:\/\/|https?:\/\/\S+\.git(?:[#?]|$))/;
const STANDARD_FRONTEND = /^(?:docker\.io\/)?docker\/dockerfile(?:-upstream)?(?:[:@]|$)/;

/** Returns the first such need, as in "the heredoc in line 2 of its Dockerfile". */
export function findBuildKitNeed(build: ServiceBuild): string | undefined {
  const key = BUILDKIT_KEYS.find((each) => isSet(build[each]));
  if (key !== undefined) return `its key "${key}"`;
  if (build.dockerfile_inline === undefined && !isAbsolute(build.context))
    return 'a remote Dockerfile, which may have any syntax';
  // The files that it excludes would get into the image.
  const ignoreFile = findOwnIgnoreFile(build);
  return ignoreFile === undefined
    ? findDockerfileNeed(readDockerfile(build), build)
    : `the file ${basename(ignoreFile)}`;
}

const isSet = (value: object | boolean = false): boolean => value === true || Object.keys(value).length > 0;

export function findDockerfileNeed(
  text: string,
  { args = {}, target }: Pick<ServiceBuild, 'args' | 'target'>,
): string | undefined {
  const frontend = findDirective(text, 'syntax');
  if (frontend !== undefined && !STANDARD_FRONTEND.test(frontend)) return 'the line "# syntax" of its Dockerfile';
  for (const instruction of dropStagesAfter(listInstructions(text), target)) {
    const need =
      (instruction.hasHeredoc ? 'the heredoc' : undefined) ??
      findFlag(instruction) ??
      (addsRepository(instruction) ? 'the git repository' : undefined) ??
      listPlatformArgs(instruction).find((name) => !Object.hasOwn(args, name));
    if (need !== undefined) return `${need} in line ${instruction.line} of its Dockerfile`;
  }
  return undefined;
}

function dropStagesAfter(
  instructions: readonly DockerfileInstruction[],
  target: string | undefined,
): readonly DockerfileInstruction[] {
  const stages = instructions.filter(({ keyword }) => keyword === 'FROM');
  const last = stages.findIndex((stage) => splitWords(stage).at(-1)?.toLowerCase() === target?.toLowerCase());
  const next = last < 0 ? undefined : stages[last + 1];
  return next ? instructions.slice(0, instructions.indexOf(next)) : instructions;
}

function findFlag(instruction: DockerfileInstruction): string | undefined {
  const known = CLASSIC_FLAGS.get(instruction.keyword);
  for (const word of splitWords(instruction)) {
    const name = /^--([\w-]+)/.exec(word)?.[1];
    if (!known || name === undefined) break;
    if (!known.includes(name)) return `${instruction.keyword} --${name}`;
  }
  return undefined;
}

/** The classic builder would add the repository's web page. */
const addsRepository = (instruction: DockerfileInstruction): boolean =>
  instruction.keyword === 'ADD' && instruction.rest.split(/[\s",[\]]+/).some((word) => GIT_SOURCE.test(word));

/** BuildKit sets these arguments for `FROM`, and in a stage that declares them without a value. */
function listPlatformArgs(instruction: DockerfileInstruction): string[] {
  const names = instruction.rest.match(PLATFORM_ARG) ?? [];
  if (instruction.keyword === 'FROM') return names;
  return instruction.keyword === 'ARG' ? names.filter((name) => splitWords(instruction).includes(name)) : [];
}
