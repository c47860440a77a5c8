/** Reads from a Dockerfile what a deploy must know before it builds. The builder reports all mistakes in the file. */
import { existsSync, readFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { trySystemCall } from '../../lib/system-errors.js';
import type { ServiceBuild } from '../../stackfiles/builds.js';
import { interpolate } from '../../stackfiles/variables/interpolate.js';

export interface DockerfileInstruction {
  /** In upper case. For `ONBUILD`, that of the instruction after it. */
  keyword: string;
  isOnBuild: boolean;
  rest: string;
  line: number;
  hasHeredoc: boolean;
}

/** An image that `FROM`, `COPY --from` or `RUN --mount` names. */
export interface DockerfileImage {
  image: string;
  /** As it is written, with variables and quotes. */
  word: string;
  instruction: DockerfileInstruction;
}

/** What the stages use that the target needs. */
export interface DockerfileInputs {
  images: DockerfileImage[];
  /** Patterns of paths in the context. */
  sources: string[];
}

const HEREDOC = /(?:^|\s)\d*<<-?\s*([^\s<]+)/g;
const HEREDOC_KEYWORDS = ['RUN', 'COPY', 'ADD'];

/** Returns undefined if the Dockerfile is inline, or not on this machine. */
export function findDockerfilePath({ context, dockerfile, dockerfile_inline }: ServiceBuild): string | undefined {
  if (dockerfile_inline !== undefined || !isAbsolute(context)) return undefined;
  const lowerCase = join(context, 'dockerfile');
  const usual = join(context, 'Dockerfile');
  return dockerfile ?? (!existsSync(usual) && existsSync(lowerCase) ? lowerCase : usual);
}

/** Returns the path of the Dockerfile's own ignore file, which replaces the context's, if there is one. */
export function findOwnIgnoreFile(build: ServiceBuild): string | undefined {
  const path = findDockerfilePath(build);
  return path !== undefined && existsSync(`${path}.dockerignore`) ? `${path}.dockerignore` : undefined;
}

/** Returns "" for a file that cannot be read. The docker command will say why. */
export const readBuildFile = (path: string | undefined): string =>
  path === undefined
    ? ''
    : trySystemCall(
        () => readFileSync(path, 'utf8'),
        () => '',
      );

export const readDockerfile = (build: ServiceBuild): string =>
  build.dockerfile_inline ?? readBuildFile(findDockerfilePath(build));

/** Parser directives count only before any other line. */
export function findDirective(text: string, name: string): string | undefined {
  for (const line of text.split('\n')) {
    const [, key, value] = /^#\s*([a-z]+)\s*=\s*(.+)$/i.exec(line.trim()) ?? [];
    if (key === undefined || key.toLowerCase() === name) return value;
  }
  return undefined;
}

export function listInstructions(text: string): DockerfileInstruction[] {
  const escape = findDirective(text, 'escape') ?? '\\';
  const lines = text.split('\n');
  const trimmed = lines.map((line) => line.trim());
  const instructions: DockerfileInstruction[] = [];
  let [joined, first] = ['', -1];
  for (let index = 0; index <= lines.length; index++) {
    if (trimmed[index] === '' || trimmed[index]?.startsWith('#')) continue;
    const part = lines[index]?.trimEnd() ?? '';
    if (first < 0) first = index;
    joined += part.endsWith(escape) ? part.slice(0, -1) : part;
    if (part.endsWith(escape)) continue;
    const [start = '', onBuild, word = ''] = /^\s*(ONBUILD\s+)?(\S*)/i.exec(joined) ?? [];
    const [keyword, rest, last] = [word.toUpperCase(), joined.slice(start.length), index];
    // Without a later line that ends it, "<<" is a shift or quoted text, or else every builder reports an error.
    for (const [, end = ''] of HEREDOC_KEYWORDS.includes(keyword) ? rest.matchAll(HEREDOC) : [])
      index = Math.max(index, trimmed.indexOf(end.replaceAll(/["'\\]/g, ''), index + 1));
    const isOnBuild = onBuild !== undefined;
    if (keyword !== '') instructions.push({ keyword, isOnBuild, rest, line: first + 1, hasHeredoc: index > last });
    [joined, first] = ['', -1];
  }
  return instructions;
}

export const splitWords = ({ rest }: Pick<DockerfileInstruction, 'rest'>): string[] => rest.trim().split(/\s+/);

/** Returns the flags, such as "--from=a", and the words after them. */
function splitFlags(instruction: DockerfileInstruction): { flags: string[]; operands: string[] } {
  const words = splitWords(instruction);
  const count = words.findIndex((word) => !word.startsWith('--'));
  return count < 0 ? { flags: words, operands: [] } : { flags: words.slice(0, count), operands: words.slice(count) };
}

const dropQuotes = (word: string): string => word.replaceAll(/["']/g, '');

export function findDockerfileInputs(
  text: string,
  { args = {}, target }: Pick<ServiceBuild, 'args' | 'target'>,
): DockerfileInputs {
  const variables = new Map<string, string | undefined>();
  /** Returns undefined for a word that only the builder can expand, as with $TARGETARCH. */
  const expand = (word: string): string | undefined => {
    const result = interpolate(dropQuotes(word), (name) => variables.get(name));
    return 'text' in result && result.unset.every((name) => variables.has(name) && !/^(TARGET|BUILD)/.test(name))
      ? result.text
      : undefined;
  };
  interface Stage extends DockerfileInputs {
    name: string | undefined;
    /** Names and numbers of other stages, and of images. */
    references: { name: string | undefined; word: string; instruction: DockerfileInstruction }[];
  }
  const stages: Stage[] = [];
  for (const instruction of listInstructions(text).filter(({ isOnBuild }) => !isOnBuild)) {
    const { keyword, rest } = instruction;
    const { flags, operands } = splitFlags(instruction);
    if (keyword === 'FROM') stages.push({ name: operands[2]?.toLowerCase(), references: [], images: [], sources: [] });
    const stage = stages.at(-1);
    if (keyword === 'ARG' && !stage)
      for (const [, name = '', value] of rest.matchAll(/([^\s=]+)(?:=((?:"[^"]*"|'[^']*'|\S)*))?/g))
        variables.set(name, Object.hasOwn(args, name) ? args[name] : value && expand(value));
    const words = keyword === 'FROM' ? operands.slice(0, 1) : flags.flatMap((flag) => findOption(flag, 'from') ?? []);
    stage?.references.push(...words.map((word) => ({ name: expand(word), word, instruction })));
    stage?.sources.push(...listContextSources(keyword, flags, operands));
  }
  const last = target === undefined ? stages.at(-1) : stages.find(({ name }) => name === target.toLowerCase());
  const needed = new Set(last ? [last] : []);
  for (const stage of needed)
    for (const { name, word, instruction } of stage.references) {
      // `FROM` knows only earlier stages, so "FROM node AS node" names an image.
      const known = instruction.keyword === 'FROM' ? stages.slice(0, stages.indexOf(stage)) : stages;
      const others = known.filter(
        (other, index) => name === undefined || other.name === name.toLowerCase() || String(index) === name,
      );
      for (const other of others) needed.add(other);
      if (name && name !== 'scratch' && others.length === 0) stage.images.push({ image: name, word, instruction });
    }
  const used = stages.filter((stage) => needed.has(stage));
  return { images: used.flatMap(({ images }) => images), sources: used.flatMap(({ sources }) => sources) };
}

/** Finds `name` in "--name=value" and in "--mount=type=bind,name=value". */
const findOption = (flag: string, name: string): string | undefined =>
  new RegExp(`(?:^--|^--mount=(?:.*,)?["']?)(?:${name})=([^,]*)`).exec(flag)?.[1];

function listContextSources(keyword: string, flags: readonly string[], operands: readonly string[]): string[] {
  const isFromContext = (flag: string): boolean => findOption(flag, 'from') === undefined;
  if (keyword === 'RUN')
    return flags
      .filter((flag) => flag.startsWith('--mount=') && isFromContext(flag))
      .filter((flag) => dropQuotes(findOption(flag, 'type') ?? 'bind') === 'bind')
      .map((flag) => dropQuotes(findOption(flag, 'source|src') ?? '.'));
  if ((keyword !== 'COPY' && keyword !== 'ADD') || !flags.every(isFromContext)) return [];
  const isJson = /^\[\s*"/.test(operands.join(' '));
  return (isJson ? (operands.join(' ').match(/"[^"]*"/g) ?? []) : operands).slice(0, -1).map(dropQuotes);
}

/** Keeps the numbers of all lines. Returns undefined if a name is split over two lines. */
export function replaceImages(
  text: string,
  replacements: readonly (readonly [DockerfileImage, string])[],
): string | undefined {
  const lines = text.split('\n');
  const starts = listInstructions(text).map(({ line }) => line);
  for (const [{ word, instruction }, image] of replacements) {
    const before = instruction.keyword === 'FROM' ? String.raw`^|\s` : 'from=';
    const pattern = new RegExp(String.raw`(?<=${before})${RegExp.escape(word)}(?=[\s,\\\x60]|$)`);
    const end = starts.find((start) => start > instruction.line) ?? Infinity;
    const index = lines.findIndex(
      (line, at) => at + 1 >= instruction.line && at + 1 < end && !/^\s*#/.test(line) && pattern.test(line),
    );
    if (index < 0) return undefined;
    lines[index] = lines[index]?.replace(pattern, image) ?? '';
  }
  return lines.join('\n');
}
