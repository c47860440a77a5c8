/**
 * Adds "Did you mean …?" to the error for an unknown command. A verb is a command, such as `ls`, and a noun is a group
 * of commands, such as `service`.
 */
import { nearest } from '../lib/suggestion.js';
import { nouns } from './registry.js';
import type { Noun, Verb } from './verb.js';

/** All groups of commands, including nested groups. `name` is the full prefix, such as "volume target". */
const GROUPS: readonly Noun[] = nouns.flatMap((noun) => [
  noun,
  ...(noun.nouns ?? []).map((inner) => ({ ...inner, name: `${noun.name} ${inner.name}` })),
]);

/** Commands that people know from other tools, or expect, and our commands that do the same. */
export const SAID_HERE: ReadonlyMap<string, string> = new Map([
  ['drain', 'swarm node update --availability drain NODE'],
  ['pause', 'swarm node update --availability pause NODE'],
  ['cordon', 'swarm node update --availability pause NODE'],
  ['activate', 'swarm node update --availability active NODE'],
  ['uncordon', 'swarm node update --availability active NODE'],
  ['restart', 'swarm service update --force SERVICE'],
  ['compose', 'swarm stack deploy'],
  ['stack create', 'swarm stack deploy'],
  ['stack update', 'swarm stack deploy'],
  ['task ls', 'swarm service ps SERVICE'],
  ['task ps', 'swarm service ps SERVICE'],
]);

/** Docker commands for objects in a node's engine, which `swarm` has no equivalent for. */
const DOCKERS: Readonly<Record<string, readonly string[]>> = {
  image: ['build', 'history', 'inspect', 'load', 'ls', 'pull', 'rm', 'save', 'tag'],
  volume: ['create', 'prune'],
};

/**
 * If commander's error `message` is about an unknown command, adds the command that the user probably means. `group` is
 * the noun before that command, if any.
 */
export function withAdvice(refusal: string, group: string | undefined): string {
  const [, word] = /unknown command '([a-z-]+)'/.exec(refusal) ?? [];
  if (word === undefined) return refusal;
  const noun = GROUPS.find(({ name }) => name.split(' ').at(-1) === group);
  const said = SAID_HERE.get(`${group} ${word}`) ?? SAID_HERE.get(word);
  const advice = said !== undefined ? question([said]) : noun ? adviceIn(noun, word) : question(placesOf(word));
  // Drop commander's own suggestion, which is only a word that looks similar.
  return advice === '' ? refusal : `${refusal.split('\n')[0]}\n${advice}\n`;
}

/**
 * Suggests a command in the group that the user typed, or else the only command of that name in another group. If
 * several groups have the name, such as "rm", suggests none of them, since each would change something different.
 */
function adviceIn({ name: noun, verbs: ownVerbs, nouns: groups = [] }: Noun, word: string): string {
  const verbs = [...ownVerbs, ...groups];
  const own = verbs.filter((verb) => nearest(word, wordsFor(verb)).length > 0);
  if (own.length > 0) return question(own.map(({ name }) => `swarm ${noun} ${name}`));
  const [dockers] = (DOCKERS[noun] ?? []).filter((name) => nearest(word, wordsFor({ name })).length > 0);
  if (dockers !== undefined) return `Did you mean "docker ${noun} ${dockers}", on the ${noun}'s node?`;
  const places = placesOf(word);
  return places.length === 1
    ? question(places)
    : `"swarm ${noun}" has these commands: ${verbs.map(({ name }) => name).join(', ')}`;
}

/** Returns the full commands for a verb that was typed without its noun, such as `swarm ps`. */
function placesOf(word: string): string[] {
  return nouns.flatMap(({ name: noun, verbs }) =>
    verbs.filter((verb) => wordsFor(verb).includes(word)).map(({ name }) => `swarm ${noun} ${name}`),
  );
}

/** Returns all words by which people know a command. */
const wordsFor = ({ name, aliases = [] }: Pick<Verb, 'name' | 'aliases'>): string[] => [
  name,
  ...aliases,
  ...(name === 'rm' ? ['remove', 'delete'] : []),
];

const question = (commands: readonly string[]): string =>
  commands.length === 0 ? '' : `Did you mean ${commands.map((command) => `"${command}"`).join(' or ')}?`;
