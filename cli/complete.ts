/**
 * Shell completion: suggests commands, flags, and the names of services, nodes and other objects. A command line is
 * `swarm [noun] verb`, such as `swarm service ls`.
 */
import { Command } from 'commander';
import { ignoreSwarmError } from '../lib/errors.js';
import type { ServiceSpec } from '../proto/gen/swarm/v1/ServiceSpec.js';
import { formatTaskName } from '../model/task/name.js';
import type { App } from './app.js';
import { ContextStore, LOCAL_CONTEXT } from './endpoint/contexts.js';
import type { TargetFlags } from './endpoint/target.js';
import { getNodeName } from '../model/node/name.js';
import { STACK_LABEL } from '../model/labels.js';
import { listKnownCopies, formatCopyRef } from '../model/volume/refs.js';
import type { CommandNoun, CommandVerb } from './verb.js';

/** The objects whose names can be completed. A 'copy' is a volume on one node, written NODE:VOLUME. */
const OBJECT_KINDS = [
  'context',
  'service',
  'task',
  'node',
  'stack',
  'network',
  'secret',
  'config',
  'volume',
  'copy',
] as const;
type ObjectKind = (typeof OBJECT_KINDS)[number];

/** A short timeout, since users will not wait longer for a suggestion. */
const COMPLETION_CALL_OPTIONS = { timeoutMs: 2_000 };

/** `swarmVerbs` are the commands without a noun, such as `swarm init`. */
export interface CommandTree {
  swarmVerbs: readonly CommandVerb[];
  nouns: readonly CommandNoun[];
}

/** Returns the completions of the last word, which may be empty. `words` is everything typed after `swarm`. */
export async function listCompletions(app: App, commands: CommandTree, words: readonly string[]): Promise<string[]> {
  const currentWord = words.at(-1) ?? '';
  const { flags, rest } = extractTargetFlags(rejoinSplitWords(words.slice(0, -1)));
  app.useCompletionFlags(flags);
  const root = { verbs: commands.swarmVerbs, nouns: commands.nouns };
  const candidates = await (words.at(-2) === '--context'
    ? suggestNames(app, 'context')
    : listCandidates(app, root, rest, currentWord.startsWith('-')));
  return [...new Set(candidates)].filter((word) => word.startsWith(currentWord)).sort();
}

/** Joins words that bash has split at "=", ":" and "@", such as an address. */
function rejoinSplitWords(words: readonly string[]): string[] {
  const joined: string[] = [];
  for (const [index, word] of words.entries()) {
    if ([word, words[index - 1]].some((token) => token === ':' || token === '@'))
      joined.push(`${joined.pop() ?? ''}${word}`);
    else if (word !== '=') joined.push(word);
  }
  return joined;
}

/** The global flags that select which swarm the command talks to. */
const TARGET_FLAGS: Readonly<Record<string, keyof TargetFlags>> = {
  '-H': 'host',
  '--host': 'host',
  '--context': 'context',
};

function extractTargetFlags(words: readonly string[]): { flags: TargetFlags; rest: readonly string[] } {
  const [first = '', second] = words;
  const [, flag = '', value] = /^(-[^=]*)(?:=(.*))?$/.exec(first) ?? [];
  const name = TARGET_FLAGS[flag];
  if (name === undefined) return { flags: {}, rest: words };
  return { flags: { [name]: value ?? second }, rest: words.slice(value === undefined ? 2 : 1) };
}

async function listCandidates(
  app: App,
  { verbs, nouns = [] }: Pick<CommandNoun, 'verbs' | 'nouns'>,
  precedingWords: readonly string[],
  isFlag: boolean,
): Promise<string[]> {
  const [word, ...rest] = precedingWords;
  if (word === undefined) return [...verbs, ...nouns].filter(({ isRare }) => !isRare).map(({ name }) => name);
  const noun = nouns.find(({ name }) => name === word);
  /**
   * Whether a flag follows the noun directly. A noun that has `load` is also a command by itself, such as `swarm ui`,
   * with its own flags.
   */
  const isOwnFlag = rest[0]?.startsWith('-') ?? isFlag;
  if (noun && !(noun.load && isOwnFlag)) return listCandidates(app, noun, rest, isFlag);
  const verb = noun ?? verbs.find(({ name, aliases = [] }) => name === word || aliases.includes(word));
  if (!verb?.load) return [];
  const command = new Command(verb.name);
  (await verb.load())(command, app);
  if (isFlag) return [...command.options.filter(({ hidden }) => !hidden).map(({ long }) => long ?? ''), '--help'];

  const takesValue = (flag: string | undefined): boolean =>
    command.options.some(({ short, long, required }) => required && flag !== undefined && [short, long].includes(flag));
  const last = rest.at(-1);
  if (last !== undefined && takesValue(last)) return suggestNames(app, last);
  const operands = rest.filter((token, index) => !token.startsWith('-') && !takesValue(rest[index - 1]));
  const declaredOperands = command.registeredArguments;
  const next =
    declaredOperands[operands.length] ?? (declaredOperands.at(-1)?.variadic ? declaredOperands.at(-1) : undefined);
  if (!next || verb.name === 'create') return []; // `create` takes a new name
  if (rest.includes('--stale')) return suggestNames(app, 'volume');
  return next.argChoices ?? suggestNames(app, next.name());
}

/**
 * Returns the object names that a flag or an operand accepts, or none if the swarm does not respond. The kind of object
 * is inferred from the parameter's name, such as `--network-add` or `service|task`.
 */
async function suggestNames(app: App, parameterName: string): Promise<string[]> {
  const kinds = OBJECT_KINDS.filter((kind) => new RegExp(`\\b${kind}\\b`).test(parameterName));
  const names = await Promise.all(kinds.map((kind) => listObjectNames(app, kind))).catch(ignoreSwarmError);
  return names?.flat().filter(isSafeSuggestion) ?? [];
}

/**
 * Labels and host names may be any text, but shells read one suggestion from each line, and a command would take a name
 * that begins with a dash for a flag.
 */
const isSafeSuggestion = (name: string): boolean => !/^-|^$|\p{Cc}/u.test(name);

async function listObjectNames(app: App, kind: ObjectKind): Promise<string[]> {
  if (kind === 'context') return [LOCAL_CONTEXT, ...new ContextStore(app.io.env).listNames()];
  const { cluster } = app;
  const fetchServiceSpecs = async (): Promise<ServiceSpec[]> =>
    (await cluster.listServices({}, COMPLETION_CALL_OPTIONS)).services.map(({ service }) => service.spec);
  switch (kind) {
    case 'service':
      return (await fetchServiceSpecs()).map(({ name }) => name);
    case 'stack':
      return (await fetchServiceSpecs()).flatMap(({ labels }) => labels[STACK_LABEL] ?? []);
    case 'task':
      return (await cluster.listTasks({}, COMPLETION_CALL_OPTIONS)).tasks.map(formatTaskName);
    case 'node':
      return (await cluster.listNodes({}, COMPLETION_CALL_OPTIONS)).nodes.map(getNodeName);
    case 'network':
      return toNames((await cluster.listNetworks({}, COMPLETION_CALL_OPTIONS)).networks);
    case 'secret':
      return toNames((await cluster.listSecrets({}, COMPLETION_CALL_OPTIONS)).secrets);
    case 'config':
      return toNames((await cluster.listConfigs({}, COMPLETION_CALL_OPTIONS)).configs);
    case 'volume':
      return (await cluster.listVolumes({}, COMPLETION_CALL_OPTIONS)).volumes.map(({ name }) => name);
    case 'copy': {
      const { volumes } = await cluster.listVolumes({}, COMPLETION_CALL_OPTIONS);
      const { nodes } = await cluster.listNodes({}, COMPLETION_CALL_OPTIONS);
      const names = new Map(nodes.map((node) => [node.id, getNodeName(node)]));
      return volumes.flatMap(listKnownCopies).map((copy) => formatCopyRef(copy, names));
    }
  }
}

const toNames = (objects: readonly { spec: { name: string } | null }[]): string[] =>
  objects.map(({ spec }) => spec?.name ?? '');
