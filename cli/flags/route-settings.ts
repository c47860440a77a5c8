/** The flags of `swarm update` for proxies and certificates. An empty value restores the default. */
import { swarmError } from '../../lib/errors.js';
import { bitsOf, formatBlock, parseAddress, parseBlock } from '../../lib/ip.js';
import { PROXY_IMAGE } from '../../model/route/settings.js';
import { makeAcmeSettings, makeProxySettings } from '../../proto/blank.js';
import type { ClusterSpec } from '../../proto/types.js';
import { grouped, list, text, type Flag } from './define.js';

export interface SettingsDraft {
  spec: ClusterSpec;
  /** Throws FILE_UNREADABLE. */
  readFile: (path: string) => string;
}

const proxy = ({ spec }: SettingsDraft) => (spec.proxy ??= makeProxySettings());
const acme = ({ spec }: SettingsDraft) => (spec.acme ??= makeAcmeSettings());

export const routeSettingFlags: readonly Flag<SettingsDraft>[] = grouped<SettingsDraft>(
  'Options for routes (an empty value returns to the default):',
  [
    text('--proxy-image <image>', `Image of HAProxy that serves routes, in place of ${PROXY_IMAGE}`, (draft, value) => {
      proxy(draft).image = value;
    }),
    list(
      '--proxy-trusted <networks>',
      'All networks of trusted load balancers, whose X-Forwarded-For is passed on, such as 10.1.0.0/16',
      (draft, values, flag) => {
        const networks = values.flatMap((value) => value.split(/[\s,]+/)).filter(Boolean);
        proxy(draft).trusted_networks = [...new Set(networks.map((network) => parseNetwork(flag, network)))];
      },
    ),
    text('--acme-directory <url>', "Where certificates are ordered, in place of Let's Encrypt", (draft, value) => {
      acme(draft).directory = value.trim();
    }),
    text('--acme-ca <file>', 'Certificates (PEM) to trust at that address', (draft, path, flag) => {
      acme(draft).ca_certificate = path && contentOf(draft, path, flag);
    }),
    text('--acme-email <address>', 'E-mail address of the ACME account', (draft, value) => {
      acme(draft).email = value.trim();
    }),
    text('--acme-profile <name>', 'Profile of the certificates, such as tlsserver or shortlived', (draft, value) => {
      acme(draft).profile = value.trim();
    }),
    text('--acme-eab-id <id>', 'Key id for External Account Binding (EAB), if the CA requires it', (draft, value) => {
      acme(draft).eab_id = value.trim();
    }),
    text('--acme-eab-key <file>', 'File with the key of that account, or - for stdin', (draft, path, flag) => {
      acme(draft).eab_key = path && contentOf(draft, path, flag);
    }),
  ],
);

/** An empty file must not count as a request to remove the setting. */
function contentOf({ readFile }: SettingsDraft, path: string, flag: string): string {
  const content = readFile(path).trim();
  if (content === '') throw swarmError('INVALID_FIELD', { field: flag, value: path, expected: 'it is empty' });
  return content;
}

/** Parses a network in CIDR notation. A bare address means a network with only that address. */
function parseNetwork(flag: string, value: string): string {
  const address = parseAddress(value);
  const block = parseBlock(address ? `${value}/${bitsOf(address.family)}` : value);
  if (block) return formatBlock(block);
  throw swarmError('INVALID_FIELD', { field: flag, value, expected: 'an address, or a network such as 10.1.0.0/16' });
}
