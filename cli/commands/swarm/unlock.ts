import { swarmError } from '../../../lib/errors.js';
import { parseUnlockKey } from '../../../proto/unlock-key.js';
import type { App } from '../../app.js';
import { unary } from '../../call.js';
import type { AddCommand } from '../shared.js';
import { machineFor } from './machine.js';
import { ENTER_TIMEOUT_MS } from './options.js';

export const addCommand: AddCommand = (command, app) => {
  command.action(
    app.action(async () => {
      await machineFor(app, 'unlock');
      const { state } = await unary(app.local, 'GetStatus', {});
      if (state === 'inactive') throw swarmError('NOT_IN_SWARM', {});
      if (state !== 'locked') throw swarmError('SWARM_NOT_LOCKED', {}); // fail before prompting for a key
      await unlock(app);
    }),
  );
};

export async function unlock({ io, local }: App): Promise<void> {
  const unlock_key = (await io.readSecret('Please enter unlock key: ')).trim();
  parseUnlockKey(unlock_key);
  await unary(local, 'Unlock', { unlock_key }, { timeoutMs: ENTER_TIMEOUT_MS });
}
