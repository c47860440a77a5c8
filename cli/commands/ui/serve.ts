/** `swarm ui`: serves the web UI on this machine's loopback address. */
import { swarmError } from '../../../lib/errors.js';
import { LOCAL_WEB_UI_PORT } from '../../../model/node/listeners.js';
import { parseCount, parseChoice } from '../../flags/units.js';
import type { AddCommand } from '../shared.js';

const PORT_MAX = 65_535;

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--port <port>', `Port on 127.0.0.1, or 0 for any free one (default: ${LOCAL_WEB_UI_PORT} if it is free)`)
    .option('--role <role>', 'What its links allow: "view" or "admin"', 'admin')
    .allowExcessArguments()
    .addHelpText(
      'after',
      `
Serves the web UI on this machine's loopback address until you press Ctrl-C, and prints a link.
The link signs in one browser, within 10 minutes. Enter prints another. It also works without a majority.
For the web UI that the managers serve to a team, with "swarmd --ui", see "swarm access add --ui".

Example:
  swarm ui --role view`,
    )
    .action(
      app.action<{ port?: string; role: string }>(async ([unknownCommand], { port, role }) => {
        if (unknownCommand !== undefined) command.error(`error: unknown command '${unknownCommand}'`);
        const ports = port === undefined ? [LOCAL_WEB_UI_PORT, 0] : [parsePort(port)];
        const settings = {
          ports,
          role: parseChoice('--role', role, ['view', 'admin'] as const),
        };
        // Imported lazily, because shell completion loads this file too.
        await (await import('./local-server.js')).serveLocally(app, settings);
      }),
    );
};

function parsePort(text: string): number {
  const port = parseCount('--port', text);
  if (port <= PORT_MAX) return port;
  throw swarmError('INVALID_FIELD', { field: '--port', value: text, expected: `0 to ${PORT_MAX}` });
}
