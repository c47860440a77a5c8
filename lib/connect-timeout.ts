import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';
import { limits } from './limits.js';

/**
 * Raises the time that Node.js waits for one address of a host before it tries the next, since the default is too short
 * for distant hosts. Applies to all connections of the process, including those of `fetch` and of libraries. Each
 * program calls this first.
 */
export const raiseConnectAttemptTimeout = (): void =>
  setDefaultAutoSelectFamilyAttemptTimeout(limits.address_attempt_ms);
