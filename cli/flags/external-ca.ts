/**
 * The flag --external-ca of `swarm ca` and `swarm update`: a CFSSL server that signs the nodes' certificates instead of
 * the managers.
 */
import { swarmError } from '../../lib/errors.js';
import type { ClusterSpec } from '../../proto/types.js';
import { parseCsv } from './csv.js';

type ExternalCa = ClusterSpec['external_cas'][number];

export const EXTERNAL_CA = [
  '--external-ca <external-ca>',
  'Server that signs the node certificates (format: "protocol=cfssl,url=https://…[,cacert=<file>]")',
] as const;

/**
 * Parses Docker's syntax: protocol=cfssl,url=URL[,cacert=FILE][,NAME=VALUE…]. `root` is the root certificate that the
 * server signs with, unless `cacert` names a file.
 */
export function parseExternalCa(
  line: string,
  { root, readFile }: { root: Buffer; readFile: (path: string) => string },
): ExternalCa {
  const invalid = (expected: string) => swarmError('INVALID_FIELD', { field: '--external-ca', value: line, expected });
  const parsed: ExternalCa = { protocol: 'cfssl', url: '', options: {}, ca_cert: root };
  let protocol = '';
  for (const field of parseCsv('--external-ca', line)) {
    const [, key = '', value = ''] = /^([^=]+)=(.*)$/.exec(field) ?? [];
    if (key === '') throw invalid('fields as in NAME=VALUE');
    if (key.toLowerCase() === 'protocol') protocol = value.toLowerCase();
    else if (key.toLowerCase() === 'url') parsed.url = value;
    else if (key.toLowerCase() === 'cacert') parsed.ca_cert = Buffer.from(readFile(value));
    else parsed.options[key] = value;
  }
  if (protocol !== 'cfssl') throw invalid('protocol=cfssl');
  if (parsed.url === '') throw invalid('url=URL');
  return parsed;
}
