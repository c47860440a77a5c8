/** `swarm node ps`: lists the tasks on the given nodes, by default on this node ("self"). */
import { addPsOptions, printTasks, type PsOptions } from '../service/ps.js';
import { runForEach, buildListRequest, listTasks, type AddCommand } from '../shared.js';
import { findNode } from './self.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('[node...]', '"self", host names, ids or beginnings of ids');
  addPsOptions(command).action(
    app.action<PsOptions>(async (refs, options) => {
      const ids: string[] = [];
      const code = await runForEach(app, refs.length > 0 ? refs : ['self'], async (ref) => {
        ids.push((await findNode(app, ref)).id);
      });
      if (ids.length > 0)
        await printTasks(app, await listTasks(app, buildListRequest(options, { node: ids })), options);
      return code;
    }),
  );
};
