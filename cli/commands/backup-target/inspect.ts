import { renderInspect } from '../../render/inspect.js';
import { exact } from '../../render/visible.js';
import { addInspectOptions, forEach, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  addInspectOptions(command.argument('<target...>'), false, '{{.Spec.Address}}').action(
    app.action<{ format?: string }>(async (refs, { format = '' }) => {
      const found: object[] = [];
      const code = await forEach(app, refs, async (ref) => {
        found.push(await app.cluster.getBackupTarget({ ref }));
      });
      app.io.out(exact(renderInspect(found, format)));
      return code;
    }),
  );
};
