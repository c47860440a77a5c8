/** Detects the level of a log line, in the formats that common loggers write. */
import { LEVEL_KEYS } from './fields.js';

export type LogLineLevel = 'error' | 'warn' | 'info' | 'debug';

const LEVEL_NAMES: Record<LogLineLevel, string> = {
  error: 'error err erro eror fail fatal fata ftl panic crit critical alert emerg emergency severe e f',
  warn: 'warning warn wrn w',
  info: 'info inf information notice note log i',
  debug: 'debug debu dbug dbg trace trce trc verbose d',
};
const LEVEL_BY_NAME = new Map(
  Object.entries(LEVEL_NAMES).flatMap(([level, words]) =>
    words.split(' ').map((word) => [word, level as LogLineLevel] as const),
  ),
);
const LEVEL_PATTERN = [...LEVEL_BY_NAME.keys()].filter((word) => word.length > 1).join('|');

/** Only this many characters are searched for a level. Further on, such a word is more likely part of the message. */
const SEARCHED_PREFIX_LENGTH = 120;

/** In each pattern, the first capture group is the level. The first pattern that matches decides. */
const LEVEL_FORMATS = [
  /(?:^|\s)(?:level|lvl|severity)="?(\w+)/,
  /^([IWEF])\d{4} \d\d:/, // glog
  new RegExp(`^(${LEVEL_PATTERN}):`, 'i'),
  new RegExp(`(?:^|[\\s[(<|])(${LEVEL_PATTERN.toUpperCase()})(?:$|[\\s\\])>|:])`),
  new RegExp(`\\[(?:\\w*:)?(${LEVEL_PATTERN})\\]`, 'i'),
];
const CRASH_PATTERN =
  /^(Traceback \(most recent|Unhandled exception|Exception in thread|[\w.$]*(Error|Exception)(:|$))/;

export function detectLevel(text: string): LogLineLevel | undefined {
  if (text.startsWith('{')) return detectJsonLevel(text);
  const head = text.slice(0, SEARCHED_PREFIX_LENGTH);
  for (const format of LEVEL_FORMATS) {
    const word = format.exec(head)?.[1];
    if (word !== undefined) return LEVEL_BY_NAME.get(word.toLowerCase());
  }
  return CRASH_PATTERN.test(head) ? 'error' : undefined;
}

/**
 * For a line of the reverse proxy's access log. Uses only the HTTP status, since clients control the rest of the line.
 */
export function detectRequestLevel(text: string): LogLineLevel | undefined {
  const status = Number(text.split(' ')[3]);
  return status >= 500 ? 'error' : status >= 400 ? 'warn' : undefined;
}

function detectJsonLevel(text: string): LogLineLevel | undefined {
  try {
    const object = JSON.parse(text) as Record<string, unknown>;
    const value = LEVEL_KEYS.map((key) => object[key]).find((each) => each !== undefined);
    if (typeof value === 'string') return LEVEL_BY_NAME.get(value.toLowerCase());
    // The numeric levels of pino and bunyan. Lower numbers come from other loggers, which differ in whether low means
    // severe.
    if (typeof value !== 'number' || value < 10 || value > 60) return undefined;
    return value >= 50 ? 'error' : value >= 40 ? 'warn' : value >= 30 ? 'info' : 'debug';
  } catch {
    return undefined; // not JSON
  }
}
