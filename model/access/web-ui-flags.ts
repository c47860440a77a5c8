/** The flags that make swarmd serve the web UI. `swarm init`, `join` and `restore` validate them and pass them on. */
import { isIP } from 'node:net';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { parseListenAddr, parseServerNames, type HostPort } from '../../proto/rpc/address.js';
import { isWildcardHost } from '../node/served-at.js';

const DEFAULT_PORT = 2443;
const HTTPS_PORT = 443;
export const DEFAULT_WEB_UI_FLAG = `--ui 0.0.0.0:${DEFAULT_PORT}`;

/** Keyed by the option names of the commander package. `says` is the help text. */
export const WEB_UI_FLAGS = {
  ui: {
    flag: '--ui',
    value: 'addr',
    says: `serve the web UI for a team at this address, such as 0.0.0.0:${DEFAULT_PORT}, with sign-ins from "swarm access add --ui"`,
  },
  uiName: {
    flag: '--ui-name',
    value: 'list',
    says: "names and addresses that browsers use for the web UI, separated by commas. Sign-in links use the first. The host's own are always included",
  },
  uiCert: {
    flag: '--ui-cert',
    value: 'file',
    says: "certificate for the web UI, in PEM, instead of one from the swarm's root. It is read again when it changes",
  },
  uiKey: { flag: '--ui-key', value: 'file', says: 'key of --ui-cert, in PEM' },
  uiProxy: {
    flag: '--ui-proxy',
    value: 'list',
    says: 'serve the web UI without TLS, and only to a proxy with one of these addresses or subnets, separated by commas',
  },
} as const;

export type WebUiFlags = Partial<Record<keyof typeof WEB_UI_FLAGS, string>>;

export interface TrustedProxySubnet {
  address: string;
  prefix: number;
}

export interface WebUiSettings {
  /** The listen address. */
  at: HostPort;
  /** The names that browsers use, in addition to the host's own names. */
  names: readonly string[];
  /** Where TLS comes from: a certificate of the swarm's root CA, the user's files, or a reverse proxy. */
  tls:
    | { by: 'swarm' }
    | { by: 'files'; cert: string; key: string }
    | { by: 'proxy'; subnets: readonly TrustedProxySubnet[] };
}

/** Returns the flags that are set, with their values. */
export const listSetWebUiFlags = (flags: WebUiFlags): [flag: string, value: string][] =>
  Object.entries(WEB_UI_FLAGS).flatMap(([key, { flag }]) => {
    const value = flags[key as keyof WebUiFlags];
    return value === undefined ? [] : [[flag, value]];
  });

/** Returns undefined if the web UI is not served. Throws INVALID_FIELD. */
export function parseWebUiFlags(flags: WebUiFlags): WebUiSettings | undefined {
  const { ui, uiName } = flags;
  if (ui !== undefined) {
    const names = uiName === undefined ? [] : parseServerNames(uiName, '--ui-name');
    return { at: parseListenAddr(ui, '--ui', DEFAULT_PORT), names, tls: parseTlsFlags(flags) };
  }
  const [unused] = listSetWebUiFlags(flags);
  if (unused) throw invalidFieldError(...unused, 'it has no effect without --ui');
  return undefined;
}

/** Returns the address at which browsers reach the web UI. A host of "" means the manager's advertised address. */
export function getWebUiPublicAddress({ at, names: [name], tls }: WebUiSettings): HostPort {
  return { host: name ?? (isWildcardHost(at.host) ? '' : at.host), port: tls.by === 'proxy' ? HTTPS_PORT : at.port };
}

function parseTlsFlags({ uiName, uiCert: cert, uiKey: key, uiProxy: proxy }: WebUiFlags): WebUiSettings['tls'] {
  if (proxy !== undefined) {
    if ((cert ?? key) !== undefined)
      throw invalidFieldError(
        '--ui-proxy',
        proxy,
        'the proxy has the certificate, so leave out --ui-cert and --ui-key',
      );
    if (uiName === undefined) throw invalidFieldError('--ui-proxy', proxy, "it needs --ui-name, with the proxy's name");
    return { by: 'proxy', subnets: proxy.split(',').map((text) => parseSubnet(text.trim())) };
  }
  if (cert !== undefined && key !== undefined) return { by: 'files', cert, key };
  if (cert !== undefined) throw invalidFieldError('--ui-cert', cert, 'it needs --ui-key');
  if (key !== undefined) throw invalidFieldError('--ui-key', key, 'it needs --ui-cert');
  return { by: 'swarm' };
}

function parseSubnet(text: string): TrustedProxySubnet {
  const [, address = '', length] = /^([^/%]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const bits = isIP(address) === 4 ? 32 : 128;
  const prefix = Number(length ?? bits);
  if (isIP(address) !== 0 && prefix > 0 && prefix <= bits) return { address, prefix };
  throw invalidFieldError('--ui-proxy', text, 'an IP address or a subnet, such as 10.0.0.5 or 172.18.0.0/16');
}

const invalidFieldError = (field: string, value: string, expected: string): SwarmError =>
  swarmError('INVALID_FIELD', { field, value, expected });
