/**
 * Adds "Did you mean …?" to the error for an unknown command. A verb is a command, such as `ls`, and a noun is a group
 * of commands, such as `service`.
 */
import { findNearestWords } from '../lib/suggestion.js';
import { nouns } from './registry.js';
import { type CommandNoun, type CommandVerb } from './verb.js';

/** All groups of commands, including nested groups. `name` is the full prefix, such as "stack env". */
const GROUPS: readonly CommandNoun[] = nouns.flatMap((noun) => [
  noun,
  ...(noun.nouns ?? []).map((inner) => ({ ...inner, name: `${noun.name} ${inner.name}` })),
]);

/** Commands that people know from other tools, or expect, and our commands that do the same. */
export const COMMAND_EQUIVALENTS: ReadonlyMap<string, string> = new Map([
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
  ['ui token', 'swarm access add NAME --ui'],
  ['ui ls', 'swarm access ls'],
  ['ui revoke', 'swarm access revoke NAME'],
  ['api cert', 'swarm access add NAME --role admin --out NAME'],
  ['volume target', 'swarm backup-target'],
]);

/** Docker commands for objects in a node's engine, which `swarm` has no equivalent for. */
const DOCKER_ONLY_COMMANDS: Readonly<Record<string, readonly string[]>> = {
  image: ['build', 'history', 'inspect', 'load', 'ls', 'pull', 'rm', 'save', 'tag'],
  volume: ['create', 'prune'],
};

/**
 * If commander's error `message` is about an unknown command, adds the command that the user probably means. `group` is
 * the noun before that command, if any.
 */
export function withCommandSuggestion(message: string, group: string | undefined): string {
  const [, word] = /unknown command '([a-z-]+)'/.exec(message) ?? [];
  if (word === undefined) return message;
  const noun = GROUPS.find(({ name }) => name.split(' ').at(-1) === group);
  const equivalent = COMMAND_EQUIVALENTS.get(`${group} ${word}`) ?? COMMAND_EQUIVALENTS.get(word);
  const advice =
    equivalent !== undefined
      ? formatDidYouMean([equivalent])
      : noun
        ? suggestInGroup(noun, word)
        : formatDidYouMean(findCommandsByVerb(word));
  // Drop commander's own suggestion, which is only a word that looks similar.
  return advice === '' ? message : `${message.split('\n')[0]}\n${advice}\n`;
}

/**
 * Suggests a command in the group that the user typed, or else the only command of that name in another group. If
 * several groups have the name, such as "rm", suggests none of them, since each would change something different.
 */
function suggestInGroup({ name: noun, verbs: ownVerbs, nouns: groups = [] }: CommandNoun, word: string): string {
  const verbs = [...ownVerbs, ...groups];
  const similar = verbs.filter((verb) => findNearestWords(word, listSpellings(verb)).length > 0);
  if (similar.length > 0) return formatDidYouMean(similar.map(({ name }) => `swarm ${noun} ${name}`));
  const [dockerCommand] = (DOCKER_ONLY_COMMANDS[noun] ?? []).filter(
    (name) => findNearestWords(word, listSpellings({ name })).length > 0,
  );
  if (dockerCommand !== undefined) return `Did you mean "docker ${noun} ${dockerCommand}", on the ${noun}'s node?`;
  const commands = findCommandsByVerb(word);
  if (commands.length === 1) return formatDidYouMean(commands);
  return verbs.length === 0
    ? `"swarm ${noun}" takes no command`
    : `"swarm ${noun}" has these commands: ${verbs.map(({ name }) => name).join(', ')}`;
}

/** Returns the full commands for a verb that was typed without its noun, such as `swarm ps`. */
function findCommandsByVerb(word: string): string[] {
  return nouns.flatMap(({ name: noun, verbs }) =>
    verbs.filter((verb) => listSpellings(verb).includes(word)).map(({ name }) => `swarm ${noun} ${name}`),
  );
}

/** Returns all words by which people know a command. */
const listSpellings = ({ name, aliases = [] }: Pick<CommandVerb, 'name' | 'aliases'>): string[] => [
  name,
  ...aliases,
  ...(name === 'rm' ? ['remove', 'delete'] : []),
];

const formatDidYouMean = (commands: readonly string[]): string =>
  commands.length === 0 ? '' : `Did you mean ${commands.map((command) => `"${command}"`).join(' or ')}?`;
