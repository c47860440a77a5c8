/**
 * Masks what looks like a password in text for people, which ends up in CI logs and on shared screens. The masking
 * relies on names and patterns, so it only guards against accidents. Access control by role is in hiding.ts.
 */
import type { ServiceSpec } from '../../proto/types.js';
import type { TimelineEntry } from '../timeline/types.js';
import { hiddenSpec } from './hiding.js';
import { HIDDEN, maySee, type OldAndNew } from './open-keys.js';

const SENSITIVE =
  /passw|passphrase|secret|token|credential|(api|access|app|private|master|crypt(ion|o)?|cipher|sign(ing)?|jwt|hmac|session|auth|admin|licen[sc]e|ssh|gpg)key|webhook|basicauth|((?<!by|com)pass|masterauth|cookie)$|(^|[^a-z])(pass|pwd?|keys?|salts?|dsn|auth|authorization|pepper)($|[^a-z])/i;
const HARMLESS_NAME = /[_.-](file|path|dir|method|enabled|ttl|length|seconds|minutes|days)$/i;
const HARMLESS_VALUE = /^\\?["']?(|true|false|\$\{stored:[^}]+\}|\$\{?[A-Z_]+\}?|\(hidden( \d+)?\))\\?["']?$/;

export const isPasswordName = (name: string): boolean =>
  SENSITIVE.test(name.replace(/([a-z])([A-Z])/g, '$1_$2')) && !HARMLESS_NAME.test(name);

const hiddenValue = (value: string): string => (HARMLESS_VALUE.test(value) ? value : HIDDEN);

const VALUE = /\\"(?:(?!\\").)*\\"|"(?:[^"\\]|\\.)*"|'[^']*'|(?:(?!, |\]$)[^\s"'])+/y;
/** What comes before a value: `NAME=`, `"name": `, `--name `, or SQL's `PASSWORD '`. */
const NAMED =
  /(?<![\w.-])(?:([\w.-]+)(?:=|\\?": ?|: (?:Bearer |Basic )?)|(--[\w-]+),? +(?!-)|(password|identified by) +(?=\\?['"]))/gi;
/** A password in a URL. Also matches Go's `user:password@tcp(host)`, and a token in place of the user name. */
const IN_URL =
  /(:\/\/[^\s:/$]{0,200}(?:\$\{[^}]{0,500}\})?:|^"?\w+:(?=\S{1,500}@tcp\()|https?:\/\/(?=[\w-]+@))([^\s"]{1,500})(?=@)/g;
/** Anyone who knows a webhook's path can post to it. Matches Slack, Discord, Teams, Mattermost and Telegram. */
const OF_WEBHOOK =
  /(https?:\/\/(?:hooks\.[\w.-]{1,200}\/|[\w.:-]{1,200}\/(?:api\/(?:v\d+\/)?)?(?:web)?hook(?:s|b2)?\/|api\.telegram\.org\/bot))((?:(?!, |\]$)[^\s"'\\])+)/gi;
/** The password flags of common clients: `mysql -p`, `redis-cli -a` and `curl -u`. */
const OF_CLIENT =
  /((?<![\w-])(?:(?:mysql|mariadb)[\w-]{0,20}(?![\w-]).{0,200}? "?-p|(?:redis|valkey)-cli\b.{0,200}? -a,? |curl\b.{0,200}? (?:-u|--user),? ))((?:(?!, |\]$)\S)+)/g;

/** Hides the passwords in a URL, a command line or a connection string. */
export function withoutPasswords(whole: string): string {
  const hide = (_: string, before: string, value: string): string => before + hiddenValue(value);
  const text = whole.replace(OF_WEBHOOK, hide).replace(IN_URL, hide).replace(OF_CLIENT, hide);
  let [shown, from] = ['', 0];
  for (const { 0: before, 1: key, 2: flag, 3: sql, index } of text.matchAll(NAMED)) {
    if (index < from || !(sql ?? isPasswordName(key ?? flag ?? ''))) continue;
    const start = (VALUE.lastIndex = index + before.length);
    const [value = ''] = VALUE.exec(text) ?? [];
    shown += text.slice(from, start) + hiddenValue(value);
    from = start + value.length;
  }
  return shown + text.slice(from);
}

/** Masks a value, or the passwords within it. `key`: a stack file key, or the name of a variable or label. */
export function maskedValue(key: string, value: string): string {
  if (maySee('view', key)) return value;
  const name = /\[([^\]]*)\]$/.exec(key)?.[1] ?? key.replace(/^volumes\[[^\]]*\]/, '');
  return isPasswordName(name) ? hiddenValue(value) : withoutPasswords(value);
}

export const maskedDifferences = <Difference extends OldAndNew>(all: readonly Difference[]): Difference[] =>
  all.map((one) => ({
    ...one,
    ...(typeof one.old === 'string' && { old: maskedValue(one.key, one.old) }),
    ...(typeof one.new === 'string' && { new: maskedValue(one.key, one.new) }),
  }));

export function maskedEntry<Entry extends TimelineEntry>(entry: Entry): Entry {
  const { command } = entry.facts;
  return {
    ...entry,
    facts: { ...entry.facts, ...(command !== undefined && { command: withoutPasswords(command) }) },
    differences: maskedDifferences(entry.differences),
  };
}

export const maskedSpec = (spec: ServiceSpec): ServiceSpec => hiddenSpec(spec, maskedValue);
