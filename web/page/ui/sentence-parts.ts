/** Finds the commands and flags in a message of the cluster, which is written for the command line. Pure. */

export type SentencePart = { text: string } | { command: string } | { flag: string };

/** A command is in quotes, or ends the message after a colon. */
const COMMAND_OR_FLAG =
  /"((?:swarm|swarmd|docker) [^"]+)"|(?<=: )(swarm stack [\w .-]*\w)(?=\.?$)|(?<![^ ])(--[a-z][a-z-]*)/g;

/** The parts at even positions are text. */
export function splitSentence(sentence: string): SentencePart[] {
  const parts: SentencePart[] = [];
  let start = 0;
  for (const { 0: match, 1: quoted, 2: last = '', 3: flag, index } of sentence.matchAll(COMMAND_OR_FLAG)) {
    parts.push({ text: sentence.slice(start, index) }, flag ? { flag } : { command: quoted ?? last });
    start = index + match.length;
  }
  return [...parts, { text: sentence.slice(start) }];
}

/** Rewords the text before a button or a checkbox. */
export const leadToControl = (text: string): string =>
  text
    .replace(/\b(run|use|add) $/, 'click ')
    .replace(/\b(Run|Use|Add) $/, 'Click ')
    .replace(/\buntil $/, 'until you click ');
