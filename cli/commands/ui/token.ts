import { millisToNanos } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { linkTo, pageOrigins } from '../../../model/access/page-address.js';
import { USUAL_PAGE_FLAG } from '../../../model/access/page-flags.js';
import type { App } from '../../app.js';
import { unary } from '../../call.js';
import { howToAddFlag } from '../../daemon.js';
import { parseSpan } from '../../flags/units.js';
import { qrCode } from '../../render/qr-code.js';
import { exact } from '../../render/visible.js';
import { inWords, isRoot, rightsOf, ROLE_HELP, withStackFlags, type RightsOptions } from '../access/rights.js';
import type { AddCommand } from '../shared.js';
import { SHOWN_BY } from './ls.js';

interface Options extends RightsOptions {
  expires: string;
  url?: string;
}

export const addCommand: AddCommand = (command, app) => {
  withStackFlags(command)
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
        const rights = rightsOf(options);
        const lifetime = millisToNanos(parseSpan('--expires', options.expires));
        const origin = options.url === undefined ? await servedOrigin(app) : parseOrigin(options.url);
        const { token } = await cluster.addGrant({ name, ...rights, lifetime }, SHOWN_BY);
        const link = linkTo(origin, token);
        if (io.hasColours) io.err(exact(`${qrCode(link)}\n`));
        io.out(`${link}\n`);
        io.err(
          `This link works once, within 10 minutes. It signs in ${name} for ${options.expires}, with ${inWords(rights)}.\n` +
            (isRoot(rights) ? 'That role is root on every node: send the link to nobody else.\n' : ''),
        );
      }),
    );
};

/** Returns an origin at which a manager serves the web UI, preferring the connected manager. Throws PAGE_NOT_SERVED. */
async function servedOrigin({ cluster, local, io, host }: App): Promise<string> {
  const { nodes } = await cluster.listNodes({});
  const { node_id: here } = await unary(local, 'GetStatus', {});
  const [origin] = pageOrigins(nodes, here);
  if (origin === undefined) throw swarmError('PAGE_NOT_SERVED', { remedy: howToAddFlag(io, host, USUAL_PAGE_FLAG) });
  return origin;
}

function parseOrigin(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol === 'https:' && url.href === `${url.origin}/`) return url.origin;
  const expected = 'an address with https and without a path, such as https://swarm.example.com';
  throw swarmError('INVALID_FIELD', { field: '--url', value: text, expected });
}
