/**
 * `swarm version`: prints the versions of this client and of the daemon. `result` collects the same values for JSON
 * output.
 */
import { callUnary } from '../../call.js';
import { addResultFormat } from '../../flags/scripting.js';
import type { AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  addResultFormat(command, app).action(
    app.action(async () => {
      const { io, result } = app;
      result.add({ client: io.version });
      if (!result.isJsonRequested) io.out(`Client:\n Version:  ${io.version}\n`);
      const { version } = await callUnary(app.local, 'GetStatus', {});
      result.add({ server: version });
      if (!result.isJsonRequested) io.out(`\nServer:\n Version:  ${version}\n`);
    }),
  );
};
