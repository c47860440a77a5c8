/** Detects the level of a log line, in the formats that common loggers write. */
import { LEVEL_KEYS } from './fields.js';

export type Level = 'error' | 'warn' | 'info' | 'debug';

const WORDS: Record<Level, string> = {
  error: 'error err erro eror fail fatal fata ftl panic crit critical alert emerg emergency severe e f',
  warn: 'warning warn wrn w',
  info: 'info inf information notice note log i',
  debug: 'debug debu dbug dbg trace trce trc verbose d',
};
const LEVELS = new Map(
  Object.entries(WORDS).flatMap(([level, words]) => words.split(' ').map((word) => [word, level as Level] as const)),
);
const WORD = [...LEVELS.keys()].filter((word) => word.length > 1).join('|');

/** Only this many characters are searched for a level. Further on, such a word is more likely part of the message. */
const HEAD_LENGTH = 120;

/** In each pattern, the first capture group is the level. The first pattern that matches decides. */
const FORMS = [
  /(?:^|\s)(?:level|lvl|severity)="?(\w+)/,
  /^([IWEF])\d{4} \d\d:/, // glog
  new RegExp(`^(${WORD}):`, 'i'),
  new RegExp(`(?:^|[\\s[(<|])(${WORD.toUpperCase()})(?:$|[\\s\\])>|:])`),
  new RegExp(`\\[(?:\\w*:)?(${WORD})\\]`, 'i'),
];
const CRASH = /^(Traceback \(most recent|Unhandled exception|Exception in thread|[\w.$]*(Error|Exception)(:|$))/;

export function levelOf(text: string): Level | undefined {
  if (text.startsWith('{')) return levelOfObject(text);
  const head = text.slice(0, HEAD_LENGTH);
  for (const form of FORMS) {
    const word = form.exec(head)?.[1];
    if (word !== undefined) return LEVELS.get(word.toLowerCase());
  }
  return CRASH.test(head) ? 'error' : undefined;
}

/** For a line of the proxy's access log. Uses only the HTTP status, since clients control the rest of the line. */
export function levelOfRequest(text: string): Level | undefined {
  const status = Number(text.split(' ')[3]);
  return status >= 500 ? 'error' : status >= 400 ? 'warn' : undefined;
}

function levelOfObject(text: string): Level | undefined {
  try {
    const object = JSON.parse(text) as Record<string, unknown>;
    const value = LEVEL_KEYS.map((key) => object[key]).find((each) => each !== undefined);
    if (typeof value === 'string') return LEVELS.get(value.toLowerCase());
    // The numeric levels of pino and bunyan. Lower numbers come from other loggers, which differ in whether low means
    // severe.
    if (typeof value !== 'number' || value < 10 || value > 60) return undefined;
    return value >= 50 ? 'error' : value >= 40 ? 'warn' : value >= 30 ? 'info' : 'debug';
  } catch {
    return undefined; // not JSON
  }
}
