/**
 * `swarm node inspect`: prints nodes as JSON, by a Go template, or as text with --pretty. The arguments of
 * `addInspectOptions` enable --pretty, and give an example template for the help.
 */
import type { Node } from '../../../proto/types.js';
import { renderInspect } from '../../render/inspect.js';
import { renderNodePretty } from '../../render/node.js';
import { toRawOutput } from '../../render/escape.js';
import { addInspectOptions, runForEach, type AddCommand } from '../shared.js';
import { findNode } from './self.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<node...>', '"self", host names, ids or beginnings of ids');
  addInspectOptions(command, true, '{{.Description.Hostname}}').action(
    app.action<{ format?: string; pretty?: boolean }>(async (refs, { format, pretty }) => {
      const nodes: Node[] = [];
      const code = await runForEach(app, refs, async (ref) => {
        nodes.push(await findNode(app, ref));
      });
      app.io.out(pretty ? nodes.map(renderNodePretty).join('\n') : toRawOutput(renderInspect(nodes, format ?? '')));
      return code;
    }),
  );
};
