/**
 * `swarm unlock`: prompts for the unlock key, and sends it to a manager that autolock has left locked after a restart.
 */
import { swarmError } from '../../../lib/errors.js';
import { parseUnlockKey } from '../../../proto/unlock-key.js';
import type { App } from '../../app.js';
import { callUnary } from '../../call.js';
import type { AddCommand } from '../shared.js';
import { resolveTargetMachine } from './machine.js';
import { JOIN_TIMEOUT_MS } from './options.js';

export const addCommand: AddCommand = (command, app) => {
  command.action(
    app.action(async () => {
      await resolveTargetMachine(app, 'unlock');
      const { state } = await callUnary(app.local, 'GetStatus', {});
      if (state === 'inactive') throw swarmError('NOT_IN_SWARM', {});
      if (state !== 'locked') throw swarmError('SWARM_NOT_LOCKED', {}); // fail before prompting for a key
      await promptAndUnlock(app);
    }),
  );
};

export async function promptAndUnlock({ io, local }: App): Promise<void> {
  const unlock_key = (await io.readSecret('Please enter unlock key: ')).trim();
  parseUnlockKey(unlock_key);
  await callUnary(local, 'Unlock', { unlock_key }, { timeoutMs: JOIN_TIMEOUT_MS });
}
