import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { invalid } from '../../rules/validate/problem.js';
import { KINDS } from './kinds/table.js';
import type { ChannelSpec } from './types.js';

type Kind = ChannelSpec['kind'];

const NAMES = Object.keys(KINDS) as Kind[];
const refusal = (why: string): Error => swarmError('CHANNEL_URL_INVALID', { why });

/**
 * Parses the URL of an alert channel, and finds its kind: from `kindFlag`, from a prefix such as "ntfy+https://", or
 * from the URL itself. Throws CHANNEL_URL_INVALID and INVALID_FIELD.
 */
export function parseChannelUrl(given: string, named: string): Pick<ChannelSpec, 'kind' | 'url'> {
  if (Buffer.byteLength(given) > limits.channel_url_bytes_max)
    throw refusal(`it is longer than ${limits.channel_url_bytes_max} bytes`);
  const [, prefix = '', rest = ''] = /^(?:([a-z-]+)\+)?(.*)$/is.exec(given.trim()) ?? [];
  const url = parsed(rest);
  const [byFlag, byPrefix] = [kindNamed(named), kindNamed(prefix)];
  if (byFlag && byPrefix && byFlag !== byPrefix)
    throw refusal(`it begins with ${byPrefix}+, but the kind is ${byFlag}`);
  const kind = byFlag ?? byPrefix ?? NAMES.find((each) => KINDS[each].recognizes(url)) ?? 'webhook';
  const { protocols } = KINDS[kind];
  if (!protocols.includes(url.protocol))
    throw refusal(`for ${kind}, it must begin with ${protocols.map((each) => `${each}//`).join(' or ')}`);
  const problem = KINDS[kind].problem?.(url);
  if (problem !== undefined) throw refusal(problem);
  return { kind, url: url.href };
}

function parsed(text: string): URL {
  if (/\s/.test(text)) throw refusal('it contains a space or more than one line');
  if (text.includes('#')) throw refusal('it contains "#". In a password, write that as %23');
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (!url?.hostname)
    throw refusal('write it as https://HOST/PATH or smtp://HOST. In a password, write "/" as %2F and "?" as %3F');
  try {
    decodeURIComponent(`${url.username}:${url.password}`);
  } catch {
    throw refusal('in a user name or password, write "%" as %25');
  }
  return url;
}

function kindNamed(text: string): Kind | undefined {
  const word = text.trim().toLowerCase().replaceAll('-', ''); // "e-mail", "dead-man"
  if (word === '') return undefined;
  const kind = NAMES.find((each) => each === word);
  if (!kind) throw invalid('kind of an alert channel', text, `one of ${NAMES.join(', ')}`);
  return kind;
}
