/**
 * Shell completion: suggests commands, flags, and the names of services, nodes and other objects. A command line is
 * `swarm [noun] verb`, such as `swarm service ls`.
 */
import { Command } from 'commander';
import { SwarmError } from '../lib/errors.js';
import type { ServiceSpec } from '../proto/gen/swarm/v1/ServiceSpec.js';
import { taskName } from '../model/task/name.js';
import type { App } from './app.js';
import { Contexts, LOCAL_CONTEXT } from './endpoint/contexts.js';
import type { TargetFlags } from './endpoint/target.js';
import { nodeName } from '../model/node/name.js';
import { STACK_LABEL } from '../model/labels.js';
import { copiesOf, copyRef } from '../model/volume/refs.js';
import type { Noun, Verb } from './verb.js';

const KINDS = ['context', 'service', 'task', 'node', 'stack', 'network', 'secret', 'config', 'volume', 'copy'] as const;
type Kind = (typeof KINDS)[number];

/** Users do not wait longer for a suggestion. */
const SOON = { timeoutMs: 2_000 };

export interface Commands {
  swarmVerbs: readonly Verb[];
  nouns: readonly Noun[];
}

/** Returns the completions of the last word, which may be empty. `words` is everything typed after `swarm`. */
export async function complete(app: App, commands: Commands, words: readonly string[]): Promise<string[]> {
  const typed = words.at(-1) ?? '';
  const { flags, rest } = withoutFlags(rejoined(words.slice(0, -1)));
  app.completeFor(flags);
  const all = { verbs: commands.swarmVerbs, nouns: commands.nouns };
  const possible = await (words.at(-2) === '--context'
    ? namesFor(app, 'context')
    : possibleAfter(app, all, rest, typed.startsWith('-')));
  return [...new Set(possible)].filter((word) => word.startsWith(typed)).sort();
}

/** Joins words that bash has split at "=", ":" and "@", such as an address. */
function rejoined(words: readonly string[]): string[] {
  const whole: string[] = [];
  for (const [at, word] of words.entries()) {
    if ([word, words[at - 1]].some((each) => each === ':' || each === '@')) whole.push(`${whole.pop() ?? ''}${word}`);
    else if (word !== '=') whole.push(word);
  }
  return whole;
}

const FLAGS: Readonly<Record<string, keyof TargetFlags>> = { '-H': 'host', '--host': 'host', '--context': 'context' };

function withoutFlags(words: readonly string[]): { flags: TargetFlags; rest: readonly string[] } {
  const [first = '', second] = words;
  const [, flag = '', value] = /^(-[^=]*)(?:=(.*))?$/.exec(first) ?? [];
  const name = FLAGS[flag];
  if (name === undefined) return { flags: {}, rest: words };
  return { flags: { [name]: value ?? second }, rest: words.slice(value === undefined ? 2 : 1) };
}

async function possibleAfter(
  app: App,
  { verbs, nouns = [] }: Pick<Noun, 'verbs' | 'nouns'>,
  before: readonly string[],
  isFlag: boolean,
): Promise<string[]> {
  const [word, ...rest] = before;
  if (word === undefined) return [...verbs, ...nouns].map(({ name }) => name);
  const noun = nouns.find(({ name }) => name === word);
  const isOwnFlag = rest[0]?.startsWith('-') ?? isFlag;
  if (noun && !(noun.load && isOwnFlag)) return possibleAfter(app, noun, rest, isFlag);
  const verb = noun ?? verbs.find(({ name, aliases = [] }) => name === word || aliases.includes(word));
  if (!verb?.load) return [];
  const command = new Command(verb.name);
  (await verb.load())(command, app);
  if (isFlag) return [...command.options.filter(({ hidden }) => !hidden).map(({ long }) => long ?? ''), '--help'];

  const takesValue = (flag: string | undefined): boolean =>
    command.options.some(({ short, long, required }) => required && flag !== undefined && [short, long].includes(flag));
  const last = rest.at(-1);
  if (last !== undefined && takesValue(last)) return namesFor(app, last);
  const operands = rest.filter((each, at) => !each.startsWith('-') && !takesValue(rest[at - 1]));
  const all = command.registeredArguments;
  const next = all[operands.length] ?? (all.at(-1)?.variadic ? all.at(-1) : undefined);
  if (!next || verb.name === 'create') return []; // `create` takes a new name
  if (rest.includes('--stale')) return namesFor(app, 'volume');
  return next.argChoices ?? namesFor(app, next.name());
}

/**
 * Returns the object names that a flag or an operand accepts, or none if the swarm does not respond. The kind of object
 * is inferred from the parameter's name, such as `--network-add` or `service|task`.
 */
async function namesFor(app: App, asked: string): Promise<string[]> {
  const kinds = KINDS.filter((kind) => new RegExp(`\\b${kind}\\b`).test(asked));
  try {
    return (await Promise.all(kinds.map((kind) => namesOf(app, kind)))).flat().filter(isOffered);
  } catch (error) {
    if (error instanceof SwarmError) return [];
    throw error;
  }
}

/**
 * Labels and host names may be any text, but shells read one suggestion from each line, and a command would take a name
 * that begins with a dash for a flag.
 */
const isOffered = (name: string): boolean => !/^-|^$|\p{Cc}/u.test(name);

async function namesOf(app: App, kind: Kind): Promise<string[]> {
  if (kind === 'context') return [LOCAL_CONTEXT, ...new Contexts(app.io.env).names()];
  const { cluster } = app;
  const services = async (): Promise<ServiceSpec[]> =>
    (await cluster.listServices({}, SOON)).services.map(({ service }) => service.spec);
  switch (kind) {
    case 'service':
      return (await services()).map(({ name }) => name);
    case 'stack':
      return (await services()).flatMap(({ labels }) => labels[STACK_LABEL] ?? []);
    case 'task':
      return (await cluster.listTasks({}, SOON)).tasks.map(taskName);
    case 'node':
      return (await cluster.listNodes({}, SOON)).nodes.map(nodeName);
    case 'network':
      return named((await cluster.listNetworks({}, SOON)).networks);
    case 'secret':
      return named((await cluster.listSecrets({}, SOON)).secrets);
    case 'config':
      return named((await cluster.listConfigs({}, SOON)).configs);
    case 'volume':
      return (await cluster.listVolumes({}, SOON)).volumes.map(({ name }) => name);
    case 'copy': {
      const { volumes } = await cluster.listVolumes({}, SOON);
      const { nodes } = await cluster.listNodes({}, SOON);
      const names = new Map(nodes.map((node) => [node.id, nodeName(node)]));
      return volumes.flatMap(copiesOf).map((copy) => copyRef(copy, names));
    }
  }
}

const named = (objects: readonly { spec: { name: string } | null }[]): string[] =>
  objects.map(({ spec }) => spec?.name ?? '');
