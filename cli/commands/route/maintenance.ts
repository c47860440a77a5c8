/**
 * `swarm route maintenance on|off`: has the cluster's reverse proxy answer all requests for some host names with a
 * maintenance page. Afterwards it prints the problems of the proxies.
 */
import { Argument, Option } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { renderMaintenancePage } from '../../../model/route/maintenance.js';
import { normalizeHost } from '../../../model/route/syntax.js';
import type { App } from '../../app.js';
import { listProxyNotes } from '../../render/route.js';
import { joinLines } from '../../render/escape.js';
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
  const maxPageSize = `${limits.maintenance_page_bytes_max / 1024} KB`;
  command
    .addArgument(new Argument('<state>', 'on or off').choices(['on', 'off']))
    .argument('<host...>', 'as "swarm route ls" shows them')
    .addOption(new Option('--message <text>', 'What the page says').conflicts('page'))
    .option('--page <file>', `Your own page: one file of HTML with up to ${maxPageSize}, or - for stdin`)
    .addHelpText('after', HELP)
    .action(
      app.action<Flags>(async ([state, ...operands], flags) => {
        const [on, hosts] = [state === 'on', [...new Set(operands.map(parseHost))]];
        const page = on ? await loadMaintenancePage(app, flags) : '';
        await app.cluster.setMaintenance({ hosts, on, page });
        app.io.out(joinLines(hosts.map((host) => `${host} is ${on ? 'in' : 'not in'} maintenance`)));
        const notes = listProxyNotes((await app.cluster.listRoutes({})).proxies);
        if (notes.length > 0) app.io.err(joinLines(notes));
      }),
    );
};

/** Accepts a host name, or a site's URL as a browser shows it. */
function parseHost(text: string): string {
  const host = text.trim().replace(/^https?:\/\/|\/$/gi, '');
  if (!/[:/]/.test(host)) return normalizeHost(host);
  throw swarmError('INVALID_FIELD', { field: 'host', value: text, expected: 'a whole host, without a port or a path' });
}

/** Returns the HTML of the page, or "" for the default page. */
async function loadMaintenancePage({ io }: App, { message, page: path }: Flags): Promise<string> {
  if (path === undefined) return message?.trim() ? renderMaintenancePage(message) : '';
  const page = path === '-' ? await io.readStdin() : io.readFile(path);
  if (page.trim() === '') throw swarmError('INVALID_FIELD', { field: '--page', value: path, expected: 'it is empty' });
  return page;
}
