/**
 * Regular expressions whose time is proportional to the text. The browser's own can take years for a pattern such as
 * `(a+)+$`, which a link may contain, and the page's security policy allows no worker to run them in.
 */

/** Of characters in a text: from `start`, up to but without `end`. */
export type Range = [start: number, end: number];

/** `next` and `other` are relative, so that a piece of a program can be repeated. */
type Step =
  | { is: 'character'; fits: (code: number) => boolean }
  | { is: 'place'; holds: (text: string, index: number) => boolean }
  | { is: 'jump'; by: number[] };

const STEPS_MAX = 250;
const TOKEN =
  /\\(?:x\p{AHex}{2}|u\p{AHex}{4}|.)|\[(?:\\.|[^\]\\])*\]|\(\?(?::|<\w+>|<?[=!])|(?:[*+?]|\{\d+(?:,\d*)?\})\??|./gsu;
const COUNT = /^(?:([*+?])|\{(\d+)(,?)(\d*)\})\??$/;

const isWord = (text: string, index: number): boolean => /\w/.test(text.charAt(index));
const PLACES = new Map<string, (text: string, index: number) => boolean>([
  ['^', (_, index) => index === 0],
  ['$', (text, index) => index === text.length],
  ['\\b', (text, index) => isWord(text, index - 1) !== isWord(text, index)],
  ['\\B', (text, index) => isWord(text, index - 1) === isWord(text, index)],
]);

export class Pattern {
  readonly #steps: Step[];

  /** Ignores the case of letters. Throws a SyntaxError with a message for the user. */
  constructor(source: string) {
    try {
      RegExp(source);
    } catch {
      throw new SyntaxError('This is not a complete regular expression');
    }
    this.#steps = alternatives(source.match(TOKEN) ?? []);
  }

  test(text: string): boolean {
    return this.#run(text, () => true);
  }

  /** Returns all that is part of a match, in order. */
  ranges(text: string): Range[] {
    const found: Range[] = [];
    this.#run(text, (start, end) => {
      let from = start;
      for (let last = found.at(-1); last && last[1] >= from; last = found.at(-1))
        from = Math.min(from, found.pop()?.[0] ?? from);
      if (from < end) found.push([from, end]);
      return false;
    });
    return found;
  }

  /** Follows all ways through the program at once, each with its earliest start. Stops when `onMatch` returns true. */
  #run(text: string, onMatch: (start: number, end: number) => boolean): boolean {
    const steps = this.#steps;
    const reachedAt = new Int32Array(steps.length + 1).fill(-1);
    // Pairs of a step that waits for a character, and the start of its way.
    let [ways, next] = [new Int32Array(2 * steps.length), new Int32Array(2 * steps.length)];
    let length = 0;
    const enter = (number: number, start: number, index: number): boolean => {
      if (reachedAt[number] === index) return false;
      reachedAt[number] = index;
      const step = steps[number];
      if (!step) return onMatch(start, index);
      if (step.is === 'jump') return step.by.some((by) => enter(number + by, start, index));
      if (step.is === 'place') return step.holds(text, index) && enter(number + 1, start, index);
      next[length++] = number;
      next[length++] = start;
      return false;
    };
    for (let index = 0; !enter(0, index, index); index++) {
      if (index === text.length) return false;
      const [count, code, done] = [length, text.charCodeAt(index), ways];
      ways = next;
      next = done;
      length = 0;
      for (let way = 0; way < count; way += 2) {
        const number = ways[way] ?? 0;
        const step = steps[number];
        if (step?.is === 'character' && step.fits(code) && enter(number + 1, ways[way + 1] ?? 0, index + 1))
          return true;
      }
    }
    return true;
  }
}

const jump = (...by: number[]): Step => ({ is: 'jump', by });

/** Takes tokens up to the end of their group. */
function alternatives(tokens: string[]): Step[] {
  const steps: Step[] = [];
  for (let token = tokens.shift(); token !== undefined && token !== ')'; token = tokens.shift()) {
    if (token === '|') {
      const others = alternatives(tokens);
      return bounded([jump(1, steps.length + 2), ...steps, jump(others.length + 1), ...others]);
    }
    const piece = pieceOf(token, tokens);
    const count = COUNT.exec(tokens[0] ?? '');
    if (count) tokens.shift();
    steps.push(...(count ? repeated(piece, count) : piece));
    bounded(steps);
  }
  return steps;
}

function pieceOf(token: string, rest: string[]): Step[] {
  if (/^(\(\?<?[=!]|\\[1-9k])$/.test(token)) throw new SyntaxError('Lookarounds and back references are not supported');
  if (token.startsWith('(')) return alternatives(rest);
  const holds = PLACES.get(token);
  if (holds) return [{ is: 'place', holds }];
  return (/^[\\[]/.test(token) ? [token] : token.split('')).map(characterStep);
}

/** The browser's engine decides what one character fits. */
function characterStep(source: string): Step {
  const native = new RegExp(`^${source}$`, 'i');
  const known: boolean[] = [];
  return { is: 'character', fits: (code) => (known[code] ??= native.test(String.fromCharCode(code))) };
}

function repeated(piece: Step[], [, sign, from, comma, to]: RegExpExecArray): Step[] {
  const least = sign ? Number(sign === '+') : Number(from);
  const most = sign === '?' ? 1 : sign || (comma && !to) ? Infinity : Number(to || from);
  const times = (count: number, steps: Step[]): Step[] =>
    bounded(Array.from({ length: Math.min(count, STEPS_MAX + 1) }, () => steps).flat());
  const rest =
    most === Infinity
      ? [jump(1, piece.length + 2), ...piece, jump(-piece.length - 1)]
      : times(most - least, [jump(1, piece.length + 1), ...piece]);
  return [...times(least, piece), ...rest];
}

function bounded(steps: Step[]): Step[] {
  if (steps.length > STEPS_MAX) throw new SyntaxError('This regular expression is too large');
  return steps;
}
