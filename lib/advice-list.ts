/**
 * Splits advice (the text of an alert or error that tells the user what to do) into sentences and steps, so that long
 * advice can be shown as a list. Alerts and JSON output keep it as one string.
 */

export interface AdviceSentence {
  /** The sentence with its full stop, or with a colon if steps follow. Empty if the steps have no introduction. */
  text: string;
  /** The steps in order. Each step is a list of alternatives, of which the user takes one. */
  steps: string[][];
}

/** With this many alternatives, or sentences with commands, a single line is hard to read. */
const MIN_LIST_ITEMS = 3;
const CONDITION_PATTERN = /^(If|To) /;

/** Returns the sentences of the advice, or undefined if it is simple enough for one line. */
export function splitAdvice(advice: string): AdviceSentence[] | undefined {
  const sentences = splitOutsideQuotes(advice, ['. ']);
  const list = sentences.map(splitSentence);
  const isLong = list.some(({ steps }) => steps.length > 0) || sentences.filter(hasCommand).length >= MIN_LIST_ITEMS;
  return isLong ? list : undefined;
}

/**
 * Splits "If X, run A, or run B, then run C" into the introduction "If X:" and its steps. Only a sentence with a
 * command, and with several steps or many alternatives, is split.
 */
function splitSentence(sentence: string): AdviceSentence {
  const [firstClause = '', ...otherClauses] = splitOutsideQuotes(sentence, [', ']);
  const condition = CONDITION_PATTERN.test(firstClause) && otherClauses.length > 0 ? firstClause : '';
  const steps = splitOutsideQuotes(condition ? otherClauses.join(', ') : sentence, [', then ', ', and then ']).map(
    (step) => splitOutsideQuotes(step, [', or ']),
  );
  const isList = hasCommand(sentence) && (steps.length > 1 || steps.flat().length >= MIN_LIST_ITEMS);
  return isList ? { text: condition && `${condition}:`, steps } : { text: `${sentence}.`, steps: [] };
}

const hasCommand = (text: string): boolean => text.includes('"swarm ');

/** Never splits inside quoted commands or parentheses. */
function splitOutsideQuotes(text: string, separators: readonly string[]): string[] {
  const parts: string[] = [];
  let [start, depth, isQuoted] = [0, 0, false];
  for (let index = 0; index < text.length; index++) {
    const char = text[index];
    if (char === '"') isQuoted = !isQuoted;
    if (isQuoted) continue;
    if (char === '(') depth++;
    if (char === ')' && depth > 0) depth--;
    const separator = depth === 0 ? separators.find((candidate) => text.startsWith(candidate, index)) : undefined;
    if (separator === undefined) continue;
    parts.push(text.slice(start, index));
    start = index + separator.length;
    index = start - 1;
  }
  return [...parts, text.slice(start)];
}
