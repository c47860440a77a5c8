/**
 * `swarm backup-target inspect`: prints backup targets, the places that store backups, as JSON or by a template. The
 * argument `false` below leaves out the option --pretty.
 */
import { renderInspect } from '../../render/inspect.js';
import { toRawOutput } from '../../render/escape.js';
import { addInspectOptions, runForEach, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  addInspectOptions(command.argument('<target...>'), false, '{{.Spec.Address}}').action(
    app.action<{ format?: string }>(async (refs, { format = '' }) => {
      const targets: object[] = [];
      const code = await runForEach(app, refs, async (ref) => {
        targets.push(await app.cluster.getBackupTarget({ ref }));
      });
      app.io.out(toRawOutput(renderInspect(targets, format)));
      return code;
    }),
  );
};
