import { Contexts } from '../../endpoint/contexts.js';
import type { AddCommand } from '../shared.js';
import { addSettings, withSettings, type Settings } from './settings.js';

export const addCommand: AddCommand = (command, app) => {
  addSettings(command.argument('<context>'))
    .addHelpText('after', '\nAddresses replace all earlier ones. What is not given stays.')
    .action(
      app.direct<Settings>(async ([name = '', ...addresses], settings) => {
        const contexts = new Contexts(app.io.env);
        await contexts.replace(name, await withSettings(app.io, contexts.get(name), addresses, settings));
        app.io.out(`${name}\n`);
      }),
    );
};
