/** Redacts the daemon's log by an allowlist, so that a field which is added later stays hidden until it is listed. */
import { HIDDEN } from '../../model/access/open-keys.js';
import { gistOf } from './redact.js';

type Fields = Record<string, unknown>;

const LEVELS = ['', 'trace', 'debug', 'info', 'warn', 'error', 'fatal'];
/** Fields that contain only names, ids, addresses, paths, times and fixed words. */
const OPEN = new Set(
  `action addr address allow before by call change channel code component container digest dir engine folder from
  gateway host id image images interface key kind leader learners loop manager members method name network networks
  next node nodes not_after now owner path peer protocol retry_at role service signal stack state stateDir step
  target task tasks to user version volume voters zone`.split(/\s+/),
);
const ERRORS = new Set(['err', 'reason', 'why', 'problem', 'result']);
/** Matches only stack frames in our own code, since an error may also quote the stack trace of a task. */
const FRAME = /^ +at (?:(?:async |new )?([\w.#$<>]+) )?.*\/dist\/bundle\/([\w./-]+:\d+:\d+)\)?$/gm;

export function redactedLine(line: string): string {
  const { time, level, msg, ...fields } = fieldsIn(line);
  // Not every line is JSON: Node.js, systemd and a failed start write plain text, and a full disk truncates lines.
  if (typeof time !== 'string' || typeof level !== 'number' || typeof msg !== 'string')
    return framesIn(line)[0] ?? gistOf(line.replace(/^swarmd: /, ''));
  // A rejected request is logged with its error code and message, and that message may quote the request.
  const words = 'code' in fields && !('err' in fields) ? gistOf(msg) : msg;
  return [time, LEVELS[level / 10] ?? level, words, ...pairsOf(fields)].join(' ');
}

const pairsOf = (fields: Fields): string[] =>
  Object.entries(fields).map(([name, value]) => `${name}=${shown(name, value)}`);

function shown(name: string, value: unknown): string {
  if (value === null || typeof value === 'number' || typeof value === 'boolean') return String(value);
  if (ERRORS.has(name)) return `"${typeof value === 'string' ? gistOf(value) : errorText(value as Fields)}"`;
  if (!OPEN.has(name)) return HIDDEN;
  if (Array.isArray(value)) return `[${value.map((item) => shown(name, item)).join()}]`;
  return typeof value === 'string' ? value : `{${pairsOf(value as Fields).join(' ')}}`;
}

function errorText({ type, code, message, stack }: Fields): string {
  const kinds = [type, code].filter((word) => typeof word === 'string' && /^\w+$/.test(word));
  return [...kinds, gistOf(String(message)), ...framesIn(String(stack))].join(' ');
}

const framesIn = (trace: string): string[] =>
  [...trace.matchAll(FRAME)].map(([, name, place]) => (name ? `at ${name} (${place})` : `at ${place}`));

function fieldsIn(line: string): Fields {
  try {
    return line.startsWith('{') ? (JSON.parse(line) as Fields) : {};
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    throw error;
  }
}
