/**
 * `swarm ui token`: prints a one-time link that signs a browser in to the web UI that the managers serve. The managers
 * record the user's name, rights (a role, and the stacks that it may change) and expiry as a "grant".
 */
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
import {
  describeRights,
  isAdmin,
  parseRights,
  ROLE_HELP,
  addStackFlags,
  type RightsOptions,
} from '../access/rights.js';
import type { AddCommand } from '../shared.js';
import { UI_CALL_OPTIONS } from './ls.js';

interface Options extends RightsOptions {
  expires: string;
  url?: string;
}

export const addCommand: AddCommand = (command, app) => {
  addStackFlags(command)
    .argument('<name>', 'who signs in with it, such as "ana". The timeline shows this name')
    .requiredOption('--role <role>', ROLE_HELP)
    .option('--expires <duration>', 'How long the sign-in lasts, such as 12h or 7d, and 90d at most', '30d')
    .option('--url <url>', 'Where the browser reaches the web UI (default: where a manager serves it)')
    .addHelpText(
      'after',
      `
The link signs in one browser, within 10 minutes. Each browser needs a link of its own.
Managers serve the web UI when their swarmd runs with --ui. Each of them accepts the sign-in.

Example:
  swarm ui token ana --role view`,
    )
    .action(
      app.action<Options>(async ([name = ''], options) => {
        const { io, cluster } = app;
        const rights = parseRights(options);
        const lifetime = millisToNanos(parseLongDuration('--expires', options.expires));
        const origin = options.url === undefined ? await findWebUiOrigin(app) : parseOrigin(options.url);
        const { token } = await cluster.addGrant({ name, ...rights, lifetime }, UI_CALL_OPTIONS);
        const link = buildSignInLink(origin, token);
        if (io.hasColours) io.err(toRawOutput(`${renderQrCode(link)}\n`));
        io.out(`${link}\n`);
        io.err(
          `This link works once, within 10 minutes. It signs in ${name} for ${options.expires}, with ${describeRights(rights)}.\n` +
            (isAdmin(rights) ? 'That role is root on every node: send the link to nobody else.\n' : ''),
        );
      }),
    );
};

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
