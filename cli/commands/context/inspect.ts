/**
 * `swarm context inspect`: prints contexts, which are named connections to a swarm, as in kubectl. The `false` passed
 * to `addInspectOptions` leaves out the --pretty flag.
 */
import { ContextStore } from '../../endpoint/contexts.js';
import { renderApiObjects } from '../../render/inspect.js';
import { toRawOutput } from '../../render/escape.js';
import { addInspectOptions, runForEach, type AddCommand } from '../shared.js';
import { findActiveContextName, getContextSummary, type ContextSummary } from './summary.js';

export const addCommand: AddCommand = (command, app) => {
  addInspectOptions(command.argument('[context...]', 'default: the current one'), false, '{{.Hosts}}').action(
    app.direct<{ format?: string }>(async (operands, { format = '' }) => {
      const names =
        operands.length > 0 ? operands : [findActiveContextName(app) ?? new ContextStore(app.io.env).getCurrentName()];
      const contexts: ContextSummary[] = [];
      const code = await runForEach(app, names, (name) =>
        Promise.resolve(void contexts.push(getContextSummary(app, name))),
      );
      app.io.out(toRawOutput(renderApiObjects(contexts, format)));
      return code;
    }),
  );
};
