/** Prints a one-time link that signs a browser in to the web UI that the managers serve. */
import { Option } from 'commander';
import { millisToNanos } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { buildSignInLink, listWebUiOrigins } from '../../../model/access/web-ui-address.js';
import { DEFAULT_WEB_UI_FLAG } from '../../../model/access/web-ui-flags.js';
import type { App } from '../../app.js';
import { callUnary } from '../../call.js';
import { explainHowToAddFlag } from '../../daemon.js';
import { parseLongDuration } from '../../flags/units.js';
import { renderQrCode } from '../../render/qr-code.js';
import { toRawOutput } from '../../render/escape.js';
import { ACCESS_CALL_OPTIONS } from './ls.js';
import { describeRights, isAdmin, parseRights, type RightsOptions } from './rights.js';

export const DEFAULT_SIGN_IN_LIFETIME = '30d';

export interface SignInOptions extends RightsOptions {
  expires: string;
  url?: string;
}

export const createUrlOption = (): Option =>
  new Option('--url <url>', 'Where the browser reaches the web UI (default: where a manager serves it)');

export async function printSignInLink(app: App, name: string, options: SignInOptions): Promise<void> {
  const { io, cluster } = app;
  const rights = parseRights(options);
  const lifetime = millisToNanos(parseLongDuration('--expires', options.expires));
  const origin = options.url === undefined ? await findWebUiOrigin(app) : parseOrigin(options.url);
  const { token } = await cluster.addGrant({ name, ...rights, lifetime }, ACCESS_CALL_OPTIONS);
  const link = buildSignInLink(origin, token);
  if (io.hasColours) io.err(toRawOutput(`${renderQrCode(link)}\n`));
  io.out(`${link}\n`);
  io.err(
    `This link works once, within 10 minutes. It signs in ${name} for ${options.expires}, with ${describeRights(rights)}.\n` +
      (isAdmin(rights) ? 'That role is root on every node: send the link to nobody else.\n' : ''),
  );
}

/**
 * Returns an origin at which a manager serves the web UI, preferring the connected manager. Throws PAGE_NOT_SERVED if
 * no manager serves it.
 */
async function findWebUiOrigin({ cluster, local, io, host }: App): Promise<string> {
  const { nodes } = await cluster.listNodes({});
  const { node_id: connectedNodeId } = await callUnary(local, 'GetStatus', {});
  const [origin] = listWebUiOrigins(nodes, connectedNodeId);
  if (origin === undefined)
    throw swarmError('PAGE_NOT_SERVED', { remedy: explainHowToAddFlag(io, host, DEFAULT_WEB_UI_FLAG) });
  return origin;
}

function parseOrigin(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol === 'https:' && url.href === `${url.origin}/`) return url.origin;
  const expected = 'an address with https and without a path, such as https://swarm.example.com';
  throw swarmError('INVALID_FIELD', { field: '--url', value: text, expected });
}
