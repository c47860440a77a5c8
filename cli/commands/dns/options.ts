/**
 * The flags that `dns add` and `dns update` share. They configure a DNS zone, in which the leader maintains address
 * records through the API of the zone's provider.
 */
import { swarmError } from '../../../lib/errors.js';
import { normalizeHost } from '../../../model/route/syntax.js';
import type { DnsZoneSpec } from '../../../proto/types.js';
import type { Io } from '../../app.js';
import { boolFlag, listFlag, textFlag, type FlagDefinition } from '../../flags/define.js';
import { parseDuration, parseChoice } from '../../flags/units.js';

/** What the flags modify: the zone's specification, and where to read its credential from. */
export interface DnsZoneDraft {
  spec: DnsZoneSpec;
  io: Io;
  /** "-" means stdin. */
  credentialFile?: string;
}

export const ZONE_FLAGS: readonly FlagDefinition<DnsZoneDraft>[] = [
  textFlag('--provider <string>', 'cloudflare, rfc2136 or webhook', ({ spec }, value, flag) => {
    spec.access.provider = parseChoice(flag, value, ['cloudflare', 'rfc2136', 'webhook']);
  }),
  textFlag('--server <string>', 'HOST[:PORT] of the name server, or the URL of the webhook', ({ spec }, value) => {
    spec.access.server = value;
  }),
  textFlag('--credential-file <file>', 'File with the token or the TSIG key, or "-" for stdin', (draft, value) => {
    draft.credentialFile = value;
  }),
  textFlag('--ca-file <file>', "CA certificate, if the webhook's certificate is from a private CA", (draft, value) => {
    draft.spec.access.ca_certificate = draft.io.readFile(value);
  }),
  textFlag(
    '--keep <string>',
    'Which names to manage: routes (their hosts, and each --name), names (only each --name) or nothing',
    ({ spec }, value, flag) => {
      spec.keeps = parseChoice(flag, value, ['routes', 'names', 'nothing']);
    },
  ),
  textFlag('--ttl <duration>', 'How long resolvers may cache an address (default 60s)', ({ spec }, value, flag) => {
    const seconds = /^\d+$/.test(value) ? Number(value) : parseDuration(flag, value) / 1e9;
    if (!Number.isInteger(seconds) || seconds < 1 || seconds > 3_600)
      throw swarmError('INVALID_FIELD', { field: flag, value, expected: 'whole seconds, from 1s to 1h' });
    spec.ttl = seconds;
  }),
  boolFlag('--proxied', "Put new names behind Cloudflare's proxy", ({ spec }, value) => {
    spec.proxied = value;
  }),
];

/**
 * The zone's lists of DNS names. `names`: the leader maintains their address records, even if no HTTP route of a
 * service uses them. `deploy_names`: users with the restricted role "deploy" may use them for their services.
 */
type NameListField = 'names' | 'deploy_names';

export const defineAddFlag = (
  syntax: string,
  description: string,
  field: NameListField,
): FlagDefinition<DnsZoneDraft> => listFlag(syntax, description, ({ spec }, values) => spec[field].push(...values));

export const defineRemoveFlag = (
  syntax: string,
  description: string,
  field: NameListField,
): FlagDefinition<DnsZoneDraft> =>
  listFlag(syntax, description, ({ spec }, values, flag) => {
    const removed = values.map(normalizeHost);
    const missing = removed.find((name) => !spec[field].includes(name));
    if (missing !== undefined) throw swarmError('USAGE', { why: `${flag}: the zone has no such name: ${missing}` });
    spec[field] = spec[field].filter((name) => !removed.includes(name));
  });

export async function readCredential({ io, spec, credentialFile = '-' }: DnsZoneDraft): Promise<string> {
  const label = spec.access.provider === 'rfc2136' ? 'TSIG key (ALGORITHM:NAME:BASE64)' : 'Token';
  const secret = credentialFile === '-' ? await io.readSecret(`${label}: `) : io.readFile(credentialFile);
  if (secret.trim() === '') throw swarmError('USAGE', { why: 'the credential is empty' });
  return secret;
}
