/**
 * Finds what a build needs BuildKit for. The classic builder parses most of BuildKit's syntax, and then ignores it: a
 * heredoc gives an empty file, `ADD --checksum` checks nothing, and `$TARGETARCH` is empty.
 */
import { existsSync, readFileSync } from 'node:fs';
import { basename, isAbsolute, join } from 'node:path';
import { trySystemCall } from '../../lib/system-errors.js';
import type { ServiceBuild } from '../../stackfiles/builds.js';

interface Instruction {
  /** In upper case. For `ONBUILD`, that of the instruction after it. */
  keyword: string;
  rest: string;
  line: number;
}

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
const HEREDOC = /(?:^|\s)\d*<<-?\s*([^\s<]+)/g;
const GIT_SOURCE = /^(?:git@|git:\/\/|ssh:\/\/|https?:\/\/\S+\.git(?:[#?]|$))/;
const STANDARD_FRONTEND = /^(?:docker\.io\/)?docker\/dockerfile(?:-upstream)?(?:[:@]|$)/;

/** Returns the first such need, as in "the heredoc in line 2 of its Dockerfile". */
export function findBuildKitNeed(build: ServiceBuild): string | undefined {
  const key = BUILDKIT_KEYS.find((each) => isSet(build[each]));
  if (key !== undefined) return `its key "${key}"`;
  if (build.dockerfile_inline !== undefined) return findDockerfileNeed(build.dockerfile_inline, build);
  if (!isAbsolute(build.context)) return 'a remote Dockerfile, which may have any syntax';
  const defaults = ['Dockerfile', 'dockerfile'].map((name) => join(build.context, name));
  const path = build.dockerfile ?? defaults.find((each) => existsSync(each)) ?? '';
  // The files that it excludes would get into the image.
  if (existsSync(`${path}.dockerignore`)) return `the file ${basename(path)}.dockerignore`;
  const text = trySystemCall(
    () => readFileSync(path, 'utf8'),
    () => '', // the docker command will say why it cannot be read
  );
  return findDockerfileNeed(text, build);
}

const isSet = (value: object | boolean = false): boolean => value === true || Object.keys(value).length > 0;

export function findDockerfileNeed(
  text: string,
  { args = {}, target }: Pick<ServiceBuild, 'args' | 'target'>,
): string | undefined {
  const lines = text.split('\n').map((line) => line.trim());
  const frontend = findDirective(lines, 'syntax');
  if (frontend !== undefined && !STANDARD_FRONTEND.test(frontend)) return 'the line "# syntax" of its Dockerfile';
  for (const instruction of dropStagesAfter(listInstructions(lines), target)) {
    const need =
      (hasHeredoc(instruction, lines) ? 'the heredoc' : undefined) ??
      findFlag(instruction) ??
      (addsRepository(instruction) ? 'the git repository' : undefined) ??
      listPlatformArgs(instruction).find((name) => !Object.hasOwn(args, name));
    if (need !== undefined) return `${need} in line ${instruction.line} of its Dockerfile`;
  }
  return undefined;
}

/** Parser directives count only before any other line. */
function findDirective(lines: readonly string[], name: string): string | undefined {
  for (const line of lines) {
    const [, key, value] = /^#\s*([a-z]+)\s*=\s*(.+)$/i.exec(line) ?? [];
    if (key === undefined || key.toLowerCase() === name) return value;
  }
  return undefined;
}

/** Takes the body of a heredoc for instructions too, which is harmless, since the search ends at the heredoc. */
function listInstructions(lines: readonly string[]): Instruction[] {
  const escape = findDirective(lines, 'escape') ?? '\\';
  const instructions: Instruction[] = [];
  let open: Instruction | undefined;
  for (const [index, line] of lines.entries()) {
    if (line === '' || line.startsWith('#')) continue;
    const isContinued = line.endsWith(escape);
    const text = isContinued ? line.slice(0, -1) : line;
    if (open) open.rest += ` ${text}`;
    else {
      const [start = '', keyword = ''] = /^(?:ONBUILD\s+)?(\S*)/i.exec(text) ?? [];
      open = { keyword: keyword.toUpperCase(), rest: text.slice(start.length), line: index + 1 };
      instructions.push(open);
    }
    if (!isContinued) open = undefined;
  }
  return instructions;
}

const splitWords = ({ rest }: Instruction): string[] => rest.trim().split(/\s+/);

function dropStagesAfter(instructions: readonly Instruction[], target: string | undefined): readonly Instruction[] {
  const stages = instructions.filter(({ keyword }) => keyword === 'FROM');
  const last = stages.findIndex((stage) => splitWords(stage).at(-1)?.toLowerCase() === target?.toLowerCase());
  const next = last < 0 ? undefined : stages[last + 1];
  return next ? instructions.slice(0, instructions.indexOf(next)) : instructions;
}

/** Without a later line that ends it, "<<" is a shift or quoted text, or else every builder reports an error. */
const hasHeredoc = ({ keyword, rest, line }: Instruction, lines: readonly string[]): boolean =>
  CLASSIC_FLAGS.has(keyword) &&
  rest.matchAll(HEREDOC).some(([, word = '']) => lines.includes(word.replaceAll(/["'\\]/g, ''), line));

function findFlag(instruction: Instruction): string | undefined {
  const known = CLASSIC_FLAGS.get(instruction.keyword);
  for (const word of splitWords(instruction)) {
    const name = /^--([\w-]+)/.exec(word)?.[1];
    if (!known || name === undefined) break;
    if (!known.includes(name)) return `${instruction.keyword} --${name}`;
  }
  return undefined;
}

/** The classic builder would add the repository's web page. */
const addsRepository = (instruction: Instruction): boolean =>
  instruction.keyword === 'ADD' && instruction.rest.split(/[\s",[\]]+/).some((word) => GIT_SOURCE.test(word));

/** BuildKit sets these arguments for `FROM`, and in a stage that declares them without a value. */
function listPlatformArgs(instruction: Instruction): string[] {
  const names = instruction.rest.match(PLATFORM_ARG) ?? [];
  if (instruction.keyword === 'FROM') return names;
  return instruction.keyword === 'ARG' ? names.filter((name) => splitWords(instruction).includes(name)) : [];
}
