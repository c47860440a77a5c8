/** The method `postgres` on the leader. */
import { swarmError } from '../../../lib/errors.js';
import type { MethodDriver } from '../driver.js';

export const postgres: MethodDriver = {
  step: 'storing the base backup',
  source({ volume: { name } }) {
    throw swarmError('BACKUP_IMPOSSIBLE', { name, why: 'the archive of its log has not begun' });
  },
};
