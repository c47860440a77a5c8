import { Argument, Option } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { ROUTE_RULES_LEVEL } from '../../../model/features/table.js';
import { checkLevel } from '../../../model/route/available.js';
import { maintenancePage } from '../../../model/route/maintenance.js';
import { normalHost } from '../../../model/route/syntax.js';
import type { App } from '../../app.js';
import { closedNotes, proxyNotes } from '../../render/route.js';
import { asLines } from '../../render/visible.js';
import type { AddCommand } from '../shared.js';

interface Flags {
  message?: string;
  page?: string;
}

const HELP = `
Every route of these hosts answers with the page and status 503. The tasks keep running, and no alert or rollback follows.
Deploys and restarts do not end it: only "off" does.

Examples:
  swarm route maintenance on shop.example.com --message "Back at 14:00"
  swarm route maintenance off shop.example.com`;

export const addCommand: AddCommand = (command, app) => {
  const most = `${limits.maintenance_page_bytes_max / 1024} KB`;
  command
    .addArgument(new Argument('<state>', 'on or off').choices(['on', 'off']))
    .argument('<host...>', 'as "swarm route ls" shows them')
    .addOption(new Option('--message <text>', 'What the page says').conflicts('page'))
    .option('--page <file>', `Your own page: one file of HTML with up to ${most}, or - for stdin`)
    .addHelpText('after', HELP)
    .action(
      app.action<Flags>(async ([state, ...written], flags) => {
        const [on, hosts] = [state === 'on', [...new Set(written.map(hostIn))]];
        const page = on ? await pageOf(app, flags) : '';
        checkLevel(await app.cluster.getCluster({}), { name: 'maintenance pages', level: ROUTE_RULES_LEVEL });
        await app.cluster.setMaintenance({ hosts, on, page });
        app.io.out(asLines(hosts.map((host) => `${host} is ${on ? 'in' : 'not in'} maintenance`)));
        const { routes, proxies } = await app.cluster.listRoutes({});
        const services = new Set(routes.filter(({ route }) => hosts.includes(route.host)).map((one) => one.service_id));
        const notes = [...closedNotes(routes.filter((one) => services.has(one.service_id))), ...proxyNotes(proxies)];
        if (notes.length > 0) app.io.err(asLines(notes));
      }),
    );
};

/** Accepts a host name, or a site's URL as a browser shows it. */
function hostIn(text: string): string {
  const host = text.trim().replace(/^https?:\/\/|\/$/gi, '');
  if (!/[:/]/.test(host)) return normalHost(host);
  throw swarmError('INVALID_FIELD', { field: 'host', value: text, expected: 'a whole host, without a port or a path' });
}

async function pageOf({ io }: App, { message, page: path }: Flags): Promise<string> {
  if (path === undefined) return message?.trim() ? maintenancePage(message) : '';
  const page = path === '-' ? await io.readStdin() : io.readFile(path);
  if (page.trim() === '') throw swarmError('INVALID_FIELD', { field: '--page', value: path, expected: 'it is empty' });
  return page;
}
