import { unary } from '../../call.js';
import { restartDaemon } from '../../daemon.js';
import { exitCodes } from '../../exit-codes.js';
import { swarmThere } from '../../remote/swarm-there.js';
import type { AddCommand } from '../shared.js';
import { machineFor } from './machine.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .addHelpText('after', '\nContainers keep running. Use it after you have installed another version of swarm-ts.')
    .action(
      app.action(async () => {
        const { io, local } = app;
        const { socket, ssh } = await machineFor(app, 'restart-daemon');
        if (ssh) return swarmThere(io, ssh, socket, ['restart-daemon']);
        await restartDaemon(io, socket);
        const { version, state, error } = await unary(local, 'GetStatus', {});
        io.out(`swarmd ${version} runs.\n`);
        if (state === 'locked') io.err('Warning: its manager is locked: run "swarm unlock".\n');
        if (state === 'error') io.err(`Warning: ${error}\n`);
        return exitCodes.done;
      }),
    );
};
