import { Contexts } from '../../endpoint/contexts.js';
import { renderApiObjects } from '../../render/inspect.js';
import { exact } from '../../render/visible.js';
import { addInspectOptions, forEach, type AddCommand } from '../shared.js';
import { contextInUse, shown, type Shown } from './shown.js';

export const addCommand: AddCommand = (command, app) => {
  addInspectOptions(command.argument('[context...]', 'default: the current one'), false, '{{.Hosts}}').action(
    app.direct<{ format?: string }>(async (given, { format = '' }) => {
      const names = given.length > 0 ? given : [contextInUse(app) ?? new Contexts(app.io.env).current()];
      const found: Shown[] = [];
      const code = await forEach(app, names, (name) => Promise.resolve(void found.push(shown(app, name))));
      app.io.out(exact(renderApiObjects(found, format)));
      return code;
    }),
  );
};
