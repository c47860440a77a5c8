import { unary } from '../../call.js';
import { addResultFormat } from '../../flags/scripting.js';
import type { AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  addResultFormat(command, app).action(
    app.action(async () => {
      const { io, result } = app;
      result.add({ client: io.version });
      if (!result.isAsked) io.out(`Client:\n Version:  ${io.version}\n`);
      const { version } = await unary(app.local, 'GetStatus', {});
      result.add({ server: version });
      if (!result.isAsked) io.out(`\nServer:\n Version:  ${version}\n`);
    }),
  );
};
