import { nouns, swarmVerbs } from './registry.js';
import type { CommandNoun, CommandVerb } from './verb.js';

function listReplaced(entries: readonly (CommandVerb | CommandNoun)[], parent: string): [string, string][] {
  return entries.flatMap((entry): [string, string][] => {
    const name = `${parent} ${entry.name}`;
    if (entry.hidden?.reason === 'replaced') return [[name, `swarm ${entry.hidden.successor}`]];
    return 'verbs' in entry ? listReplaced([...entry.verbs, ...(entry.nouns ?? [])], name) : [];
  });
}

/** The successor of each earlier spelling, by full names such as "swarm backup". */
export const SUCCESSORS: ReadonlyMap<string, string> = new Map(listReplaced([...swarmVerbs, ...nouns], 'swarm'));
