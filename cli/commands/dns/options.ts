/** The flags that `dns add` and `dns update` share. */
import { swarmError } from '../../../lib/errors.js';
import { normalHost } from '../../../model/route/syntax.js';
import type { DnsZoneSpec } from '../../../proto/types.js';
import type { Io } from '../../app.js';
import { bool, list, text, type Flag } from '../../flags/define.js';
import { parseDuration, parseWord } from '../../flags/units.js';

/** What the flags modify: the zone's specification, and where to read its credential from. */
export interface Draft {
  spec: DnsZoneSpec;
  io: Io;
  /** "-" means stdin. */
  credentialFile?: string;
}

export const ZONE_FLAGS: readonly Flag<Draft>[] = [
  text('--provider <string>', 'cloudflare, rfc2136 or webhook', ({ spec }, value, flag) => {
    spec.access.provider = parseWord(flag, value, ['cloudflare', 'rfc2136', 'webhook']);
  }),
  text('--server <string>', 'HOST[:PORT] of the name server, or the URL of the webhook', ({ spec }, value) => {
    spec.access.server = value;
  }),
  text('--credential-file <file>', 'File with the token or the TSIG key, or "-" for stdin', (draft, value) => {
    draft.credentialFile = value;
  }),
  text('--ca-file <file>', "CA certificate, if the webhook's certificate is from a private CA", (draft, value) => {
    draft.spec.access.ca_certificate = draft.io.readFile(value);
  }),
  text(
    '--keep <string>',
    'Which names to manage: routes (their hosts, and each --name), names (only each --name) or nothing',
    ({ spec }, value, flag) => {
      spec.keeps = parseWord(flag, value, ['routes', 'names', 'nothing']);
    },
  ),
  text('--ttl <duration>', 'How long resolvers may cache an address (default 60s)', ({ spec }, value, flag) => {
    const seconds = /^\d+$/.test(value) ? Number(value) : parseDuration(flag, value) / 1e9;
    if (!Number.isInteger(seconds) || seconds < 1 || seconds > 3_600)
      throw swarmError('INVALID_FIELD', { field: flag, value, expected: 'whole seconds, from 1s to 1h' });
    spec.ttl = seconds;
  }),
  bool('--proxied', "Put new names behind Cloudflare's proxy", ({ spec }, value) => {
    spec.proxied = value;
  }),
];

type List = 'names' | 'deploy_names';

export const adding = (written: string, says: string, field: List): Flag<Draft> =>
  list(written, says, ({ spec }, values) => spec[field].push(...values));

export const removing = (written: string, says: string, field: List): Flag<Draft> =>
  list(written, says, ({ spec }, values, flag) => {
    const gone = values.map(normalHost);
    const missing = gone.find((name) => !spec[field].includes(name));
    if (missing !== undefined) throw swarmError('USAGE', { why: `${flag}: the zone has no such name: ${missing}` });
    spec[field] = spec[field].filter((name) => !gone.includes(name));
  });

export async function readCredential({ io, spec, credentialFile = '-' }: Draft): Promise<string> {
  const what = spec.access.provider === 'rfc2136' ? 'TSIG key (ALGORITHM:NAME:BASE64)' : 'Token';
  const secret = credentialFile === '-' ? await io.readSecret(`${what}: `) : io.readFile(credentialFile);
  if (secret.trim() === '') throw swarmError('USAGE', { why: 'the credential is empty' });
  return secret;
}
