/** Lets a command wait for a scheduled backup that is in its way, since one may run every few minutes. */
import { sleep, type Millis } from '../lib/clock.js';
import { getErrorMessage, hasCode } from '../lib/errors.js';
import { callUnary } from './call.js';
import { getClientContext } from './clients.js';

/** Far below `backup_gap_ms`, so that the request arrives before the next backup begins. */
const RETRY_DELAY: Millis = 1_000;

/** Repeats a request that a scheduled backup has refused. The backup's own timeout limits the wait. */
export const callAfterScheduledBackup: typeof callUnary = async (client, method, request, options) => {
  const { clock, err } = getClientContext(client);
  for (let announced = ''; ; await sleep(clock, RETRY_DELAY)) {
    try {
      return await callUnary(client, method, request, options);
    } catch (error) {
      if (!hasCode(error, 'SCHEDULED_BACKUP_RUNNING')) throw error;
      const reason = getErrorMessage(error);
      if (reason !== announced) err(`Waiting: ${reason}\n`);
      announced = reason;
    }
  }
};
