/**
 * The flags of `swarm update` for the reverse proxy that each node runs, and for the TLS certificates that it orders by
 * ACME. An empty value restores the default.
 */
import { swarmError } from '../../lib/errors.js';
import { getAddressBits, formatBlock, parseIpAddress, parseBlock } from '../../lib/ip.js';
import { DEFAULT_PROXY_IMAGE } from '../../model/route/settings.js';
import { makeAcmeSettings, makeProxySettings } from '../../proto/blank.js';
import type { ClusterSpec } from '../../proto/types.js';
import { withHelpGroup, listFlag, textFlag, type FlagDefinition } from './define.js';

export interface RouteSettingsDraft {
  spec: ClusterSpec;
  /** Throws FILE_UNREADABLE. */
  readFile: (path: string) => string;
}

const ensureProxySettings = ({ spec }: RouteSettingsDraft) => (spec.proxy ??= makeProxySettings());
const ensureAcmeSettings = ({ spec }: RouteSettingsDraft) => (spec.acme ??= makeAcmeSettings());

export const routeSettingFlags: readonly FlagDefinition<RouteSettingsDraft>[] = withHelpGroup<RouteSettingsDraft>(
  'Options for routes (an empty value returns to the default):',
  [
    textFlag(
      '--proxy-image <image>',
      `Image of HAProxy that serves routes, in place of ${DEFAULT_PROXY_IMAGE}`,
      (draft, value) => {
        ensureProxySettings(draft).image = value;
      },
    ),
    listFlag(
      '--proxy-trusted <networks>',
      'All networks of trusted load balancers, whose X-Forwarded-For is passed on, such as 10.1.0.0/16',
      (draft, values, flag) => {
        const networks = values.flatMap((value) => value.split(/[\s,]+/)).filter(Boolean);
        ensureProxySettings(draft).trusted_networks = [
          ...new Set(networks.map((network) => parseNetwork(flag, network))),
        ];
      },
    ),
    textFlag('--acme-directory <url>', "Where certificates are ordered, in place of Let's Encrypt", (draft, value) => {
      ensureAcmeSettings(draft).directory = value.trim();
    }),
    textFlag('--acme-ca <file>', 'Certificates (PEM) to trust at that address', (draft, path, flag) => {
      ensureAcmeSettings(draft).ca_certificate = path && readNonEmptyFile(draft, path, flag);
    }),
    textFlag('--acme-email <address>', 'E-mail address of the ACME account', (draft, value) => {
      ensureAcmeSettings(draft).email = value.trim();
    }),
    textFlag(
      '--acme-profile <name>',
      'Profile of the certificates, such as tlsserver or shortlived',
      (draft, value) => {
        ensureAcmeSettings(draft).profile = value.trim();
      },
    ),
    textFlag(
      '--acme-eab-id <id>',
      'Key id for External Account Binding (EAB), if the CA requires it',
      (draft, value) => {
        ensureAcmeSettings(draft).eab_id = value.trim();
      },
    ),
    textFlag('--acme-eab-key <file>', 'File with the key of that account, or - for stdin', (draft, path, flag) => {
      ensureAcmeSettings(draft).eab_key = path && readNonEmptyFile(draft, path, flag);
    }),
  ],
);

/** An empty file must not count as a request to remove the setting. */
function readNonEmptyFile({ readFile }: RouteSettingsDraft, path: string, flag: string): string {
  const content = readFile(path).trim();
  if (content === '') throw swarmError('INVALID_FIELD', { field: flag, value: path, expected: 'it is empty' });
  return content;
}

/** Parses a network in CIDR notation. A bare address means a network with only that address. */
function parseNetwork(flag: string, value: string): string {
  const address = parseIpAddress(value);
  const block = parseBlock(address ? `${value}/${getAddressBits(address.family)}` : value);
  if (block) return formatBlock(block);
  throw swarmError('INVALID_FIELD', { field: flag, value, expected: 'an address, or a network such as 10.1.0.0/16' });
}
