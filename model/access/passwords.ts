/**
 * Masks what looks like a password in human-readable output, because such output may end up in CI logs and on shared
 * screens. The masking relies on names and patterns, so it only guards against accidents. Access control, which hides
 * values from users whose role may not see them, is in hiding.ts.
 */
import { HIDDEN } from '../../lib/hidden.js';
import { joinPatterns } from '../../lib/programs.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { TimelineEntry } from '../timeline/types.js';
import { hideSpecValues } from './hiding.js';
import { canSeeValue, type KeyChange } from './visible-keys.js';

const SENSITIVE_NAME =
  /passw|passphrase|secret|token|credential|(api|access|app|private|master|crypt(ion|o)?|cipher|sign(ing)?|jwt|hmac|session|auth|admin|licen[sc]e|ssh|gpg)key|webhook|basicauth|((?<!by|com)pass|masterauth|cookie)$|(^|[^a-z])(pass|pwd?|keys?|salts?|dsn|auth|authorization|pepper)($|[^a-z])/i;
const HARMLESS_NAME = /[_.-](file|path|dir|method|enabled|ttl|length|seconds|minutes|days)$/i;
const HARMLESS_VALUE = /^\\?["']?(|true|false|\$\{stored:[^}]+\}|\$\{?[A-Z_]+\}?|\(hidden( \d+)?\))\\?["']?$/;

export const isPasswordName = (name: string): boolean =>
  SENSITIVE_NAME.test(name.replace(/([a-z])([A-Z])/g, '$1_$2')) && !HARMLESS_NAME.test(name);

const maskUnlessHarmless = (value: string): string => (HARMLESS_VALUE.test(value) ? value : HIDDEN);

/** Matches the value that follows a `VALUE_PREFIX`: a quoted string, or one word. */
const VALUE = /\\"(?:(?!\\").)*\\"|"(?:[^"\\]|\\.)*"|'[^']*'|(?:(?!, |\]$)[^\s"'])+/y;
/** What comes before a value: `NAME=`, `"name": `, `--name `, or SQL's `PASSWORD '`. */
const VALUE_PREFIX =
  /(?<![\w.-])(?:([\w.-]+)(?:=|\\?": ?|: (?:Bearer |Basic )?)|(--[\w-]+),? +(?!-)|(password|identified by) +(?=\\?['"]))/gi;
/** A password in a URL. Also matches Go's `user:password@tcp(host)`, and a token in place of the user name. */
const URL_PASSWORD =
  /(:\/\/[^\s:/$]{0,200}(?:\$\{[^}]{0,500}\})?:|^"?\w+:(?=\S{1,500}@tcp\()|https?:\/\/(?=[\w-]+@))([^\s"]{1,500})(?=@)/g;
/** Anyone who knows a webhook's path can post to it. Matches Slack, Discord, Teams, Mattermost and Telegram. */
const WEBHOOK_PATH =
  /(https?:\/\/(?:hooks\.[\w.-]{1,200}\/|[\w.:-]{1,200}\/(?:api\/(?:v\d+\/)?)?(?:web)?hook(?:s|b2)?\/|api\.telegram\.org\/bot))((?:(?!, |\]$)[^\s"'\\])+)/gi;
/** The password flags of common clients: `mysql -p`, `redis-cli -a` and `curl -u`. */
const CLIENT_PASSWORD_FLAG = new RegExp(
  String.raw`((?<![\w-])(?:${joinPatterns('passwordFlag')}|curl\b.{0,200}? (?:-u|--user),? ))((?:(?!, |\]$)\S)+)`,
  'g',
);

/** Masks the passwords in a URL, a command line or a connection string. */
export function maskPasswords(input: string): string {
  const hide = (_: string, before: string, value: string): string => before + maskUnlessHarmless(value);
  const text = input.replace(WEBHOOK_PATH, hide).replace(URL_PASSWORD, hide).replace(CLIENT_PASSWORD_FLAG, hide);
  let [masked, offset] = ['', 0];
  for (const { 0: before, 1: key, 2: flag, 3: sql, index } of text.matchAll(VALUE_PREFIX)) {
    if (index < offset || !(sql ?? isPasswordName(key ?? flag ?? ''))) continue;
    const start = (VALUE.lastIndex = index + before.length);
    const [value = ''] = VALUE.exec(text) ?? [];
    masked += text.slice(offset, start) + maskUnlessHarmless(value);
    offset = start + value.length;
  }
  return masked + text.slice(offset);
}

/**
 * Masks the whole value if its key looks like the name of a password, and otherwise only the passwords within it.
 * Values that even the lowest role (`view`) may see are returned unchanged. `key`: a stack file key, or the name of a
 * variable or label.
 */
export function maskValue(key: string, value: string): string {
  if (canSeeValue('view', key)) return value;
  const name = /\[([^\]]*)\]$/.exec(key)?.[1] ?? key.replace(/^volumes\[[^\]]*\]/, '');
  return isPasswordName(name) ? maskUnlessHarmless(value) : maskPasswords(value);
}

export const maskDifferences = <Difference extends KeyChange>(differences: readonly Difference[]): Difference[] =>
  differences.map((difference) => ({
    ...difference,
    ...(typeof difference.old === 'string' && { old: maskValue(difference.key, difference.old) }),
    ...(typeof difference.new === 'string' && { new: maskValue(difference.key, difference.new) }),
  }));

/** Masks a value of the Engine API's JSON. `name` is its field, such as `TaskTemplate.ContainerSpec.Env[KEY]`. */
export function maskJsonValue(name: string, value: unknown): unknown {
  if (typeof value === 'string') {
    const key = /\[([^\]]*)\]$/.exec(name)?.[1] ?? name.split('.').at(-1) ?? '';
    return isPasswordName(key) && !REFERENCE_FIELD.test(name) ? maskUnlessHarmless(value) : maskPasswords(value);
  }
  if (Array.isArray(value))
    return value.every((item) => typeof item === 'string')
      ? maskWords(value)
      : value.map((item) => maskJsonValue('', item));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, maskJsonValue(key, item)]));
}

/** These name a secret, and do not contain it. */
const REFERENCE_FIELD = /(^|\.)Secret(Name|ID)$/;

/** Keeps a word of a command only if the masked command still has it, since a flag may make it a password. */
function maskWords(words: readonly string[]): string[] {
  const command = maskPasswords(words.join(' '));
  return words.map(maskPasswords).map((word) => (command.includes(word) ? word : HIDDEN));
}

/**
 * Masks the passwords in an entry of the event history: in the command that a user has run, and in the changed values.
 */
export function maskTimelineEntry<Entry extends TimelineEntry>(entry: Entry): Entry {
  const { command } = entry.facts;
  return {
    ...entry,
    facts: { ...entry.facts, ...(command !== undefined && { command: maskPasswords(command) }) },
    differences: maskDifferences(entry.differences),
  };
}

/** Masks the passwords in a spec. `hideSpecValues` only walks the spec here, and passes its values to `maskValue`. */
export const maskSpec = (spec: ServiceSpec): ServiceSpec => hideSpecValues(spec, maskValue);
