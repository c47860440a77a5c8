/**
 * `swarm task inspect`: prints tasks with their network attachments, as JSON or by a template. The command has no
 * --pretty option, which is what the argument `false` of `addInspectOptions` means.
 */
import type { Task } from '../../../proto/types.js';
import { renderInspect } from '../../render/inspect.js';
import { withAttachments } from '../../../model/json/task.js';
import { toRawOutput } from '../../render/escape.js';
import { addInspectOptions, runForEach, listNetworks, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<task...>', 'names, ids or beginnings of ids');
  addInspectOptions(command, false, '{{.Status.State}}').action(
    app.action<{ format?: string }>(async (refs, { format }) => {
      const tasks: Task[] = [];
      const code = await runForEach(app, refs, async (ref) => {
        tasks.push(await app.cluster.getTask({ ref }));
      });
      const networks = tasks.some((task) => task.networks.length > 0) ? await listNetworks(app) : [];
      app.io.out(
        toRawOutput(
          renderInspect(
            tasks.map((task) => withAttachments(task, networks)),
            format ?? '',
          ),
        ),
      );
      return code;
    }),
  );
};
