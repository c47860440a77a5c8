/**
 * `swarm context update`: changes a context, which is a named set of manager addresses and credentials on this machine.
 */
import { ContextStore } from '../../endpoint/contexts.js';
import type { AddCommand } from '../shared.js';
import { addContextOptions, applyContextFlags, type ContextFlags } from './settings.js';

export const addCommand: AddCommand = (command, app) => {
  addContextOptions(command.argument('<context>'))
    .addHelpText('after', '\nAddresses replace all earlier ones. What is not given stays.')
    .action(
      app.direct<ContextFlags>(async ([name = '', ...addresses], settings) => {
        const contexts = new ContextStore(app.io.env);
        await contexts.replace(name, await applyContextFlags(app.io, contexts.get(name), addresses, settings));
        app.io.out(`${name}\n`);
      }),
    );
};
