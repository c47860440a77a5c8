/**
 * `swarm context create`: saves the addresses of a swarm's managers, and optionally credentials, under a name. Like a
 * Docker or kubectl context, it selects the swarm that later commands talk to.
 */
import { ContextStore } from '../../endpoint/contexts.js';
import type { AddCommand } from '../shared.js';
import { addContextOptions, applyContextFlags, type ContextFlags } from './settings.js';

export const addCommand: AddCommand = (command, app) => {
  addContextOptions(command.argument('<name>'))
    .addHelpText(
      'after',
      `
Without an address, it takes the managers that the credentials name. It keeps a copy of the credentials.

Examples:
  swarm context create prod ssh://root@10.0.0.1 ssh://root@10.0.0.2 ssh://root@10.0.0.3
  swarm context create prod --credentials ana.txt`,
    )
    .action(
      app.direct<ContextFlags>(async ([name = '', ...addresses], settings) => {
        const { io } = app;
        const context = await applyContextFlags(io, { description: '', hosts: [] }, addresses, settings);
        await new ContextStore(io.env).create(name, context);
        io.out(`${name}\n`);
        io.err(`Use it with "swarm --context ${name} …", or for all commands with "swarm context use ${name}".\n`);
      }),
    );
};
