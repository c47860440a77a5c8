/**
 * Parses the URL of an alert channel: a destination to which the cluster sends its alerts, such as a webhook, a chat or
 * an e-mail server.
 */
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { fieldError } from '../../rules/validate/errors.js';
import { CHANNEL_KINDS } from './kinds/table.js';
import type { AlertChannelSpec } from './types.js';

type Kind = AlertChannelSpec['kind'];

const KIND_NAMES = Object.keys(CHANNEL_KINDS) as Kind[];
const createUrlError = (why: string): Error => swarmError('CHANNEL_URL_INVALID', { why });

/**
 * Parses the URL of an alert channel, and finds its kind: from `kindFlag`, from a prefix such as "ntfy+https://", or
 * from the URL itself. Throws CHANNEL_URL_INVALID and INVALID_FIELD.
 */
export function parseChannelUrl(input: string, kindFlag: string): Pick<AlertChannelSpec, 'kind' | 'url'> {
  if (Buffer.byteLength(input) > limits.channel_url_bytes_max)
    throw createUrlError(`it is longer than ${limits.channel_url_bytes_max} bytes`);
  const [, prefix = '', urlText = ''] = /^(?:([a-z-]+)\+)?(.*)$/is.exec(input.trim()) ?? [];
  const url = parseUrl(urlText);
  const [byFlag, byPrefix] = [parseKind(kindFlag), parseKind(prefix)];
  if (byFlag && byPrefix && byFlag !== byPrefix)
    throw createUrlError(`it begins with ${byPrefix}+, but the kind is ${byFlag}`);
  const kind = byFlag ?? byPrefix ?? KIND_NAMES.find((each) => CHANNEL_KINDS[each].recognizes(url)) ?? 'webhook';
  const { protocols } = CHANNEL_KINDS[kind];
  if (!protocols.includes(url.protocol))
    throw createUrlError(`for ${kind}, it must begin with ${protocols.map((each) => `${each}//`).join(' or ')}`);
  const problem = CHANNEL_KINDS[kind].findUrlProblem?.(url);
  if (problem !== undefined) throw createUrlError(problem);
  return { kind, url: url.href };
}

function parseUrl(text: string): URL {
  if (/\s/.test(text)) throw createUrlError('it contains a space or more than one line');
  if (text.includes('#')) throw createUrlError('it contains "#". In a password, write that as %23');
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (!url?.hostname)
    throw createUrlError(
      'write it as https://HOST/PATH or smtp://HOST. In a password, write "/" as %2F and "?" as %3F',
    );
  try {
    decodeURIComponent(`${url.username}:${url.password}`);
  } catch {
    throw createUrlError('in a user name or password, write "%" as %25');
  }
  return url;
}

function parseKind(text: string): Kind | undefined {
  const word = text.trim().toLowerCase().replaceAll('-', ''); // accepts spellings such as "e-mail"
  if (word === '') return undefined;
  const kind = KIND_NAMES.find((each) => each === word);
  if (!kind) throw fieldError('kind of an alert channel', text, `one of ${KIND_NAMES.join(', ')}`);
  return kind;
}
